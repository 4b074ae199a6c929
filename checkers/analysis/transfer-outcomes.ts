import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { type FinalDump, finalReadsOf } from './final-reads.js';
import { sum } from './numbers.js';
import { oncePerHistory } from './once-per-history.js';
import { reportedPostingsOf } from './postings.js';
import { balanceChangeOf, rejectedAt, transferRequestsOf } from './transfer-requests.js';

/** What became of an order, by what its client was told and what nodes answer at the end. */
export type TransferOutcome = 'done' | 'never' | 'unknown';

/** By transaction id, of all orders. Where clients or nodes contradict each other, it is unknown. */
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
      else getOrCreate(outcomes, request.tx, () => 'unknown');
    }
    return outcomes;
  },
);

/**
 * What a node holds back of an account for transactions that are done elsewhere: it is as good as booked. A change that it
 * has posted is in its balance already, and one that nobody asked for belongs in none, whatever the node says that it holds.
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
