import type { LinkCommand } from '../lockstep/environment.js';
import { encodeFrame, type Frame, integerArgument, stepWords } from '../lockstep/frames.js';
import type { InputWords } from '../lockstep/hosted/link-api.js';
import type { LinkContext } from '../lockstep/link-kind.js';
import { NAME_SERVER } from '../network/name-server.js';
import {
  INTERRUPT_INTERVAL,
  isLocalhost,
  type SocketAddress,
  type SocketInput,
  type SocketOutput,
} from '../network/packets.js';
import { createNodeBroker, type NodeBroker } from './node-broker.js';
import { refuseNatively } from './refusals.js';
import { formatSocketFrame, parseSocketFrame } from './socket-frames.js';

type Step = (words: InputWords, payload?: Uint8Array) => void;

/** Connects one incarnation under the native link to the simulated network. The simulator detaches it. */
export interface MachineSockets {
  /** Present if the node uses NATS. */
  broker: NodeBroker | undefined;
  attach(step: Step): void;
  /** Ignores a frame that is not about the network. Throws NotSimulableError. */
  apply(frame: Frame): void;
  /** Answers `ask port` and `ask acknowledged`. */
  answer(question: Frame): Uint8Array;
  /** Refuses a node that has connected to a port of localhost on which it has never listened. */
  refuseMissingService(): void;
}

/** A program may try its own port for this many ns before another of its threads or processes listens there. */
const LISTEN_TIMEOUT = 5e9;

export function createMachineSockets(command: LinkCommand, context: LinkContext): MachineSockets {
  const { node, network } = context;
  const isIsolated = !Object.hasOwn(network.layout.addresses, node);
  const triedPorts = new Map<number, SocketAddress>();
  const refuse = ({ host, port }: SocketAddress) =>
    refuseNatively(command, 'outside-address', host === NAME_SERVER ? 'a name server' : `port ${port} of ${host}`);
  const broker = command.transport === 'nats' ? createNodeBroker(context, receive) : undefined;
  const arrived: Buffer[] = [];
  let step: Step;

  function receive(input: SocketInput): void {
    const { word, rest, payload } = formatSocketFrame(input);
    if (arrived.push(encodeFrame([word, ...rest].join(' '), payload)) > 1) return;
    context.after(INTERRUPT_INTERVAL - (context.now() % INTERRUPT_INTERVAL), () =>
      step(stepWords('packets', context.clock, context.now()), Buffer.concat(arrived.splice(0))),
    );
  }

  /** Outside the simulator the node might reach that address, so a failure here would not be its fault. */
  function checkIsolation(output: SocketOutput): void {
    if ('to' in output && !isLocalhost(output.to)) throw refuse(output.to);
    if (output.kind === 'listen') triedPorts.delete(output.at.port);
    if (output.kind !== 'connect') return;
    const { to } = output;
    if (triedPorts.has(to.port) || network.listListeners(node, 'tcp').some(({ port }) => port === to.port)) return;
    triedPorts.set(to.port, to);
    context.after(LISTEN_TIMEOUT, () => triedPorts.has(to.port) && context.fail(refuse(to)));
  }

  return {
    broker,
    attach(given) {
      step = given;
      network.attach(node, receive);
    },
    apply(frame) {
      const output = parseSocketFrame(frame);
      if (output === undefined || broker?.accept(output) || !context.allowCall()) return;
      if (isIsolated) checkIsolation(output);
      network.send(node, output);
    },
    answer(question) {
      if (question.words[1] === 'acknowledged')
        return Buffer.from(`${network.countAcknowledgedBytes(node, integerArgument(question, 2)) ?? ''}`);
      const holders = network.listTimeWait(node, integerArgument(question, 2));
      return Buffer.from([...new Set(holders.map(({ at, reuse }) => `${at.host} ${reuse}\n`))].join(''));
    },
    refuseMissingService() {
      for (const address of triedPorts.values()) context.fail(refuse(address));
    },
  };
}
