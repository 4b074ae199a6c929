import type { Body } from '../../hosts/node-api/message.js';
import type { NodeContext } from '../../hosts/node-api/program.js';
import { type BranchWrite, branchWriteId } from './replica.js';

/** Maximum number of writes retransmitted to one peer at a time, oldest first. */
const MAX_RETRANSMIT_BATCH = 4;

/** The writes that a branch has propagated and that are not acknowledged yet. */
export interface BranchOutbox {
  /** Sends a write and retransmits it until it is acknowledged. */
  send(peer: string, write: Pick<BranchWrite, 'by' | 'seq'>, body: Body): void;
  onAck(peer: string, write: Pick<BranchWrite, 'by' | 'seq'>): void;
}

interface Entry {
  body: Body;
  /**
   * Whether the timer has fired since the write was sent. At the next firing it has waited at least a full interval.
   */
  isDue: boolean;
}

/** All writes share one timer, which runs while any write is unacknowledged. */
export function createBranchOutbox(
  node: NodeContext,
  retransmitMs: number,
  send: (peer: string, body: Body) => void,
): BranchOutbox {
  const unacknowledged = new Map<string, Map<string, Entry>>();
  let isTimerSet = false;

  function startTimer(): void {
    if (isTimerSet) return;
    isTimerSet = true;
    node.after(retransmitMs, () => {
      isTimerSet = false;
      for (const [peer, entries] of unacknowledged) retransmitOldest(peer, entries);
      if ([...unacknowledged.values()].some((entries) => entries.size > 0)) startTimer();
    });
  }

  function retransmitOldest(peer: string, entries: Map<string, Entry>): void {
    for (const entry of [...entries.values()].slice(0, MAX_RETRANSMIT_BATCH)) {
      if (entry.isDue) send(peer, entry.body);
      entry.isDue = true;
    }
  }

  return {
    send(peer, write, body) {
      send(peer, body);
      if (!unacknowledged.has(peer)) unacknowledged.set(peer, new Map());
      unacknowledged.get(peer)!.set(String(branchWriteId(write)), { body, isDue: false });
      startTimer();
    },
    onAck(peer, write) {
      unacknowledged.get(peer)?.delete(String(branchWriteId(write)));
    },
  };
}
