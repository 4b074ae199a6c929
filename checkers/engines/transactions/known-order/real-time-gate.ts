import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import type { VersionIndex } from './version-index.js';

/** Holds each transaction back until all transactions that completed before its invocation have been sorted. */
export interface RealTimeGate {
  /** Releases the transactions that have no real-time predecessor. */
  begin(release: (transaction: number) => void): void;
  /** Records that a transaction is sorted, and releases those that were waiting only for it. */
  end(transaction: number, release: (transaction: number) => void): void;
}

/**
 * A transaction is released once it was invoked before the earliest completion among the unsorted transactions. This
 * takes one pass over two sorted lists.
 *
 *     a spans events 0 to 3, b 1 to 2, and c 4 to 5
 *     a and b are released at once, and c when both are sorted
 */
export function createRealTimeGate({ transactions, committed }: VersionIndex): RealTimeGate {
  const { count, completed, invoked } = transactions;
  const byInvocation = sortByInvocation({ transactions, committed });
  const hasEnded = new Uint8Array(count);
  let next = 0;
  let oldest = 0;

  function releaseAll(release: (transaction: number) => void): void {
    while (oldest < count && (hasEnded[oldest] === 1 || !hasKnownCompletion(oldest))) oldest++;
    const until = completed[oldest] ?? Infinity;
    while (next < byInvocation.length && invoked[byInvocation[next]!]! < until) release(byInvocation[next++]!);
  }

  /** Whether t certainly took effect before its completion event. Transactions are numbered in order of completion. */
  function hasKnownCompletion(t: number): boolean {
    return committed[t] === 1 && transactions.outcome[t] === TX_OUTCOME.ok && completed[t]! >= 0;
  }

  return {
    begin: releaseAll,
    end(transaction, release) {
      hasEnded[transaction] = 1;
      if (transaction === oldest) releaseAll(release);
    },
  };
}

/** Returns the committed transactions in order of invocation. */
export function sortByInvocation({
  transactions,
  committed,
}: Pick<VersionIndex, 'transactions' | 'committed'>): Int32Array {
  const { count, invoked } = transactions;
  let length = 0;
  let last = -1;
  for (let t = 0; t < count; t++) last = Math.max(last, invoked[t]!);
  const at = new Int32Array(last + 1).fill(-1);
  for (let t = 0; t < count; t++) if (committed[t] === 1) at[invoked[t]!] = t;
  for (let row = 0; row <= last; row++) if (at[row]! >= 0) at[length++] = at[row]!;
  return at.subarray(0, length);
}
