import type { Message } from '../../node-api/message.js';
import type { NodeContext } from '../../node-api/program.js';

/** Of each node the number of its last event that is known; one that is absent is 0. */
export type VectorTimestamp = Readonly<Record<string, number>>;

/** The vector clock of one node (Fidge 1988, Mattern 1989): it moves at each own event and at each message sent. */
export interface NodeVectorClock {
  /** Moves on, and gives the stamp of the event or message. */
  tick(): VectorTimestamp;
  /** Takes in what the sender of a message knew. */
  merge(message: Message): void;
}

export function createNodeVectorClock(node: NodeContext): NodeVectorClock {
  const clock: Record<string, number> = { [node.id]: 0 };
  return {
    tick() {
      clock[node.id]! += 1;
      return { ...clock };
    },
    merge({ body }) {
      for (const [other, count] of Object.entries(parseTimestamp(body.vclock))) {
        clock[other] = Math.max(clock[other] ?? 0, count);
      }
    },
  };
}

/** A node may do without clocks. */
function parseTimestamp(vclock: unknown): VectorTimestamp {
  const entries = typeof vclock === 'object' && vclock !== null ? Object.entries(vclock) : [];
  return Object.fromEntries(entries.filter(([, count]) => Number.isSafeInteger(count)));
}
