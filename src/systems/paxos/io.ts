import type { Body, EventFields } from '../../node-api/message.js';
import type { NodeContext, Timer } from '../../node-api/program.js';
import type { WalRecord, WriteAheadLog } from './write-ahead-log.js';

/**
 * The only way out of the parts of a replicated log: they take in messages and timers, and what they do leaves here as
 * messages and writes.
 */
export interface PaxosIo {
  readonly id: string;
  /** The nodes of the cluster, this one included. */
  readonly members: readonly string[];
  /** Sends at once. What a node sends to itself is taken in before this returns. */
  send(to: string, body: Body): void;
  write(record: WalRecord): void;
  /** Does something when all that was written until now is safe, which is never if the node falls before. */
  whenDurable(action: () => void): void;
  after(ms: number, action: () => void): Timer;
  /** A number in [0, 1). */
  random(): number;
  record(kind: string, fields: EventFields): void;
}

export function createPaxosIo(
  node: NodeContext,
  members: readonly string[],
  wal: WriteAheadLog,
  deliverLocally: (src: string, body: Body) => void,
): PaxosIo {
  return {
    id: node.id,
    members,
    send(to, body) {
      if (to === node.id) deliverLocally(to, body);
      else node.send(to, body);
    },
    write: wal.append,
    whenDurable: wal.whenDurable,
    after: node.after,
    random: node.random,
    record: node.record,
  };
}
