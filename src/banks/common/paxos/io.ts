import type { Body, EventFields } from '../../../hosts/node-api/message.js';
import type { NodeContext, Timer } from '../../../hosts/node-api/program.js';
import type { WalRecord, WriteAheadLog } from './write-ahead-log.js';

/**
 * All side effects of the Paxos modules. They react to messages and timers, and every message, disk write and local
 * event that they produce goes through this interface.
 */
export interface PaxosIo {
  readonly id: string;
  /** The nodes of the cluster, this one included. */
  readonly members: readonly string[];
  /** Sends immediately. A message to this node itself is handled before the call returns. */
  send(to: string, body: Body): void;
  write(record: WalRecord): void;
  /** Runs `action` once all writes so far are durable. It never runs if the node crashes first. */
  whenDurable(action: () => void): void;
  after(ms: number, action: () => void): Timer;
  /** Returns a random number in [0, 1). */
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
