import type { History } from '../../../src/history/history.js';
import { sum } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { type FinalDump, finalReadsOf } from '../replicas/final-reads.js';
import { reportedPostingsOf } from './postings.js';
import { balanceChangeOf, rejectedAt, transferRequestsOf } from './transfer-requests.js';

/** Whether a transfer was applied (`done`), according to its client's result and the nodes' final `outcome` replies. */
export type TransferOutcome = 'done' | 'never' | 'unknown';

/**
 * Maps each transaction id to its outcome. The client's result takes precedence; if only nodes answer and they
 * disagree, it is unknown.
 */
export const transferOutcomesOf: (history: History) => ReadonlyMap<string, TransferOutcome> = oncePerHistory(
  (history) => {
    const outcomes = new Map<string, TransferOutcome>();
    for (const { tx, outcome } of finalReadsOf(history).outcomes) {
      const reported = outcome === 'applied' ? 'done' : outcome;
      if (reported !== 'unknown') outcomes.set(tx, (outcomes.get(tx) ?? reported) === reported ? reported : 'unknown');
    }
    for (const request of transferRequestsOf(history).values()) {
      if (request.applied !== undefined) outcomes.set(request.tx, 'done');
      else if (rejectedAt(request) !== undefined) outcomes.set(request.tx, 'never');
      else outcomes.getOrInsertComputed(request.tx, () => 'unknown');
    }
    return outcomes;
  },
);

/**
 * Sums the changes to an account that a node still holds for transfers known to be applied. They count as part of the
 * balance. Excluded are changes that the node has already posted, and changes that match no client request.
 */
export function committedHeldAmount(history: History, { node, held }: FinalDump, account: string): number {
  const isPosted = (tx: string) =>
    reportedPostingsOf(history).all.some(
      (posting) => posting.tx === tx && posting.node === node && posting.account === account,
    );
  const committed = held.filter(({ tx, account: name, change }) => {
    const request = transferRequestsOf(history).get(tx);
    const isDone =
      request !== undefined &&
      transferOutcomesOf(history).get(tx) === 'done' &&
      balanceChangeOf(request, account) === change;
    return name === account && isDone && !isPosted(tx);
  });
  return sum(committed.map(({ change }) => change));
}
