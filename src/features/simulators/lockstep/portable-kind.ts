import { BROKER_FACTS } from '../simulated-broker.js';
import { incarnationVariables } from './environment.js';
import type { LinkedNode, LinkKind } from './link-kind.js';
import { refuseBusyGoroutine, refuseUnlinkedProgram, refuseUnsupported, refuseWrapper } from './refusal.js';
import { createFrameTransport, createStdioTransport } from './transports.js';

/** A node under the link of its language: Python, Node.js, WASI or one that the user has written. */
export function createPortableKind(node: LinkedNode): LinkKind {
  const { command, context, output } = node;
  /** Otherwise the simulator itself has chosen the program that loads the link. */
  const mayHaveWrapper = !command.wasi && !command.typescript;
  return {
    transport: command.transport === 'stdio' ? createStdioTransport(node) : createFrameTransport(node),
    stallsThreads: false,
    boot(seed, stalls, dataFolder) {
      const env = incarnationVariables(command.transport, context.node, dataFolder);
      const broker = command.transport === 'nats' ? BROKER_FACTS : undefined;
      return Buffer.from(JSON.stringify({ seed, env, stalls, broker }));
    },
    refuse: (frame) => refuseUnsupported(command, output.decode(frame), frame.words.slice(1)),
    refuseUnlinked: (end) => refuseUnlinkedProgram(command, end, output.collectTail()),
    refuseEnd: ({ hang }) =>
      hang !== undefined && command.wasi?.hasGoroutines
        ? refuseBusyGoroutine(command, hang, output.collectTail())
        : undefined,
    explainExit(code, frame) {
      const refusal =
        code === 0 && context.incarnation === 1 && !output.hasPublished() && mayHaveWrapper && refuseWrapper(command);
      if (refusal) throw refusal;
      return output.decode(frame);
    },
  };
}
