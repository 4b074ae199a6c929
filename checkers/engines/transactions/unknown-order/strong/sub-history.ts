import type { Transactions } from '../../../../../src/history/transactions/model.js';
import { extractSubLog } from '../../../../../src/history/transactions/sub-log.js';
import type { DependencyEdge, IsolationAnomaly } from '../../result.js';

/** A subset of a log's transactions as a log of its own (see extractSubLog). */
export interface SubHistory {
  readonly log: Transactions;
  /**
   * For each transaction of the subset, its index in the whole log, and the index there of its first micro-operation.
   */
  readonly transactions: readonly number[];
  readonly first: readonly number[];
}

/** `members` must be committed transactions in ascending order. */
export function createSubHistory(whole: Transactions, members: readonly number[]): SubHistory {
  const log = extractSubLog(whole, members);
  return { log, transactions: members, first: members.map((t) => whole.first[t]!) };
}

/** Renumbers an anomaly of the subset for the whole log. The edges of a cycle are modified in place. */
export function toOriginalIds({ log, transactions, first }: SubHistory, anomaly: IsolationAnomaly): IsolationAnomaly {
  if ('cycle' in anomaly) {
    renumber(anomaly.cycle);
    return anomaly;
  }
  if ('operations' in anomaly) return { ...anomaly, operations: anomaly.operations.map(originalOperation) };
  return { ...anomaly, transactions: anomaly.transactions.map((t) => transactions[t]!) };

  function renumber(edges: readonly DependencyEdge[]): void {
    const reached = new Set(edges);
    for (const edge of reached) {
      edge.from = transactions[edge.from]!;
      edge.to = transactions[edge.to]!;
      if (edge.by !== undefined) edge.by = [originalOperation(edge.by[0]), originalOperation(edge.by[1])];
      if (edge.shownBy !== undefined) edge.shownBy = originalOperation(edge.shownBy);
      for (const reason of edge.because ?? []) reached.add(reason);
    }
  }

  function originalOperation(op: number): number {
    let t = 0;
    for (let high = log.count; high - t > 1;) {
      const middle = (t + high) >>> 1;
      if (log.first[middle]! <= op) t = middle;
      else high = middle;
    }
    return first[t]! + op - log.first[t]!;
  }
}
