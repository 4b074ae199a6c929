import type { Message } from '../../hosts/node-api/message.js';
import type { NodeContext } from '../../hosts/node-api/program.js';

/** Maps each node to the number of its latest known event. A missing entry means 0. */
export type VectorTimestamp = Readonly<Record<string, number>>;

/** One node's vector clock (Fidge 1988, Mattern 1989). It advances on every local event and every send. */
export interface NodeVectorClock {
  /** Advances the clock and returns the timestamp for the event or message. */
  tick(): VectorTimestamp;
  /** Merges the timestamp of a received message. */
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

/** Clocks are optional, so a missing or malformed timestamp counts as empty. */
function parseTimestamp(vclock: unknown): VectorTimestamp {
  const entries = typeof vclock === 'object' && vclock !== null ? Object.entries(vclock) : [];
  return Object.fromEntries(entries.filter(([, count]) => Number.isSafeInteger(count)));
}
