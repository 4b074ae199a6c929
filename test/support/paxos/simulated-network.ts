import { createSimulator, type Simulator } from '../../../src/runtime/hosts/sim/simulator.js';
import { decodeEvent, decodeMessage } from '../../../src/runtime/node-api/envelope.js';
import type { Body, EventFields, Message } from '../../../src/runtime/node-api/message.js';
import type { NodeProgram } from '../../../src/runtime/node-api/program.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/runtime/node-api/random.js';

/** The nodes of each cluster, by cluster name. */
export type TrialClusters = Readonly<Record<string, readonly string[]>>;
export type TrialProgram = NodeProgram<{ clusters: TrialClusters }>;

/** Simulated nodes, connected by unreliable links. */
export interface TrialNetwork {
  readonly nodes: readonly string[];
  readonly simulator: Simulator;
  /** Returns a random number in [0, 1). */
  random(): number;
  pick<Item>(items: readonly Item[]): Item;
  /** Runs an action after `ns` nanoseconds of virtual time. */
  schedule(ns: number, action: () => void): void;
  /** Sends a message, which the network may lose, duplicate or delay. */
  post(message: Message): void;
  /** The links that drop all messages, written as "n1>n2". */
  cutLinks: ReadonlySet<string>;
  readonly areAllUp: boolean;
  /** Once true, nodes no longer crash and links no longer lose messages. */
  isHealed: boolean;
  /** Whether a node should crash instead of sending a message of this type. */
  shouldCrash(node: string, type: string): boolean;
  kill(node: string, how: 'kill' | 'kill soon'): void;
  pause(node: string, ns: number): void;
  count(name: string): void;
  readonly counts: Record<string, number>;
}

export interface TrialNetworkListener {
  /** Called for each message that a node sends. */
  onSend(message: Message): void;
  onLocalEvent(node: string, incarnation: number, event: EventFields): void;
  /** Called when a message reaches a client or the harness. */
  onClientMessage(message: Message): void;
}

export function createTrialNetwork(
  seed: number,
  clusters: TrialClusters,
  program: TrialProgram,
  listener: TrialNetworkListener,
): TrialNetwork {
  const random = randomSequence(keyedRandom(seed, 'world', 'all'));
  const nodes = Object.values(clusters).flat();
  const incarnations = new Map(nodes.map((id) => [id, { number: 0, delivery: 0, isUp: false, msgId: 0 }]));
  const programs = Object.fromEntries(nodes.map((id) => [id, program as NodeProgram<never>]));
  const counts: Record<string, number> = {};
  const delay = () => (random() < 0.1 ? random() * 20e6 : random() * 1e6);

  const simulator = createSimulator(
    { seed, inbox: 200_000, programs },
    {
      started(id, incarnation) {
        const init = {
          type: 'init',
          node_id: id,
          node_ids: nodes,
          config: { clusters },
          seed: seed * 64 + incarnation,
        };
        deliver('harness', id, init);
      },
      published(src, incarnation, _to, payload) {
        const message = decodeMessage(payload);
        if (!network.isHealed && network.shouldCrash(src, message.body.type))
          return simulator.end(src, incarnation, 'kill');
        network.count(message.body.type);
        listener.onSend(message);
        network.post(message);
      },
      reported: (id, incarnation, payload) => listener.onLocalEvent(id, incarnation, decodeEvent(payload)),
      exited(id, _incarnation, { planned, stderrTail }) {
        if (!planned) throw new Error(`${id} threw an exception with seed ${seed}: ${stderrTail}`);
        incarnations.get(id)!.isUp = false;
        network.schedule(network.isHealed ? 0 : random() * network.pick([20e6, 300e6]), () => start(id));
      },
      broken(problem) {
        throw new Error(problem);
      },
    },
  );

  function start(id: string): void {
    const incarnation = incarnations.get(id)!;
    Object.assign(incarnation, { number: incarnation.number + 1, delivery: 0, isUp: true });
    simulator.start(id, incarnation.number);
  }

  function deliver(src: string, dest: string, body: Body): void {
    const incarnation = incarnations.get(dest);
    if (incarnation === undefined) return listener.onClientMessage({ src, dest, body });
    if (!incarnation.isUp || (incarnation.delivery === 0 && body.type !== 'init')) return;
    const message = { src, dest, body: { msg_id: ++incarnation.msgId, ...body } };
    simulator.deliver(dest, incarnation.number, ++incarnation.delivery, Buffer.from(JSON.stringify(message)));
  }

  const network: TrialNetwork = {
    nodes,
    simulator,
    random,
    pick: (items) => items[integerIn(random(), 0, items.length - 1)]!,
    schedule: (ns, action) => void simulator.schedule(simulator.now() + ns, action),
    post({ src, dest, body }) {
      const copies = network.isHealed || random() > 0.08 ? 1 : network.pick([0, 0, 2]);
      for (let copy = 0; copy < copies; copy++)
        network.schedule(delay(), () => {
          if (!network.cutLinks.has(`${src}>${dest}`)) deliver(src, dest, body);
        });
    },
    cutLinks: new Set(),
    get areAllUp() {
      return [...incarnations.values()].every(({ isUp }) => isUp);
    },
    isHealed: false,
    shouldCrash: () => false,
    kill: (id, how) => simulator.end(id, incarnations.get(id)!.number, how),
    pause(id, ns) {
      const { number } = incarnations.get(id)!;
      simulator.pause(id, number, true);
      network.schedule(ns, () => simulator.pause(id, number, false));
    },
    count(name) {
      counts[name] = (counts[name] ?? 0) + 1;
    },
    counts,
  };
  for (const id of nodes) start(id);
  return network;
}
