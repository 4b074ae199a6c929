import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { type DependencyGraph, EDGE_TYPE } from './dependency-graph.js';

/**
 * The vertices of transactions that must come before one that had ended when they began: with real time that is a cycle of
 * two steps. Linear, where a search from every vertex is not.
 *
 *     a reads x = 0, -rw-> b, which wrote x = 1 and had ended: a is one of them
 *
 * `transactionOf`: which transaction a vertex is.
 */
export function findRealTimeConflicts(
  { size, transactions, first, to, type }: DependencyGraph,
  { invoked, completed, outcome }: Transactions,
  transactionOf: (vertex: number) => number,
): number[] {
  /** By vertex: the earliest end among those it stands for. */
  const earliestCompletion = new Float64Array(size).fill(Infinity);
  for (let a = 0; a < transactions; a++) {
    const t = transactionOf(a);
    if (outcome[t] === TX_OUTCOME.ok && completed[t]! >= 0) earliestCompletion[a] = completed[t]!;
  }
  // Helpers of a key lead to the next one, or to the one before.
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
