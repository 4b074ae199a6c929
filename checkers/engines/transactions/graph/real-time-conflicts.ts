import { type Transactions, TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { type DependencyGraph, EDGE_TYPE } from './dependency-graph.js';

/**
 * Returns the vertices of transactions that must precede a transaction that completed before they were invoked. Each
 * lies on a cycle of length two. This takes linear time, unlike a search from every vertex.
 *
 *     b wrote x = 1 and completed, then a read x = 0     a -rw-> b -rt-> a, so a is returned
 *
 * `transactionOf` maps a vertex to its transaction.
 */
export function findRealTimeConflicts(
  { size, transactions, first, to, type }: DependencyGraph,
  { invoked, completed, outcome }: Transactions,
  transactionOf: (vertex: number) => number,
): number[] {
  /** For each vertex, the earliest completion among the transactions that it stands for. */
  const earliestCompletion = new Float64Array(size).fill(Infinity);
  for (let a = 0; a < transactions; a++) {
    const t = transactionOf(a);
    if (outcome[t] === TX_OUTCOME.ok && completed[t]! >= 0) earliestCompletion[a] = completed[t]!;
  }
  // A chain of helpers runs either forward or backward, so propagate in both directions.
  for (let a = transactions; a < size; a++) propagate(a);
  for (let a = size - 1; a >= transactions; a--) propagate(a);

  const found: number[] = [];
  for (let a = 0; a < transactions; a++) {
    const invokedAt = invoked[transactionOf(a)]!;
    let e = first[a]!;
    while (e < first[a + 1]! && !(isDataDependency(type[e]!) && earliestCompletion[to[e]!]! < invokedAt)) e++;
    if (e < first[a + 1]!) found.push(a);
  }
  return found;

  function propagate(a: number): void {
    for (let e = first[a]!; e < first[a + 1]!; e++)
      if (earliestCompletion[to[e]!]! < earliestCompletion[a]!) earliestCompletion[a] = earliestCompletion[to[e]!]!;
  }
}

function isDataDependency(type: number): boolean {
  return (type & (EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw | EDGE_TYPE.sw)) !== 0;
}
