import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { type DependencyGraph, EDGE_TYPE, matchesEdgeMask } from '../graph/dependency-graph.js';
import { createRealTimeGate } from './real-time-gate.js';
import type { VersionIndex } from './version-index.js';

/** A topological order, which is incomplete if the graph has a cycle. */
export interface TopologicalSort {
  /** The sorted vertices. Vertices that are on a cycle or reachable from one are missing. */
  readonly order: Int32Array;
  readonly isComplete: boolean;
  /** For each vertex, 1 if it is in the order. */
  readonly done: Uint8Array;
}

/**
 * Sorts the committed transactions and the helpers (Kahn, "Topological Sorting of Large Networks", CACM 1962).
 * Real-time order, if `mask` includes it, needs no edges: a transaction is held back until every transaction that
 * completed before its invocation is in the order.
 *
 *     a -> b, a -> c, c -> b     a, c, b
 *     a -> b, b -> c, c -> b     only a, because b and c form a cycle
 */
export function sortTransactions(
  graph: DependencyGraph,
  mask: number,
  index: VersionIndex,
  budget: SearchBudget,
): TopologicalSort {
  const { size, transactions, first, to, type } = graph;
  const { committed } = index;
  spendSteps(budget, to.length + size, 'sorting the transactions');
  const indegree = new Int32Array(size);
  for (let e = 0; e < to.length; e++) if (matchesEdgeMask(type[e]!, mask)) indegree[to[e]!]!++;
  const order = new Int32Array(size);
  const done = new Uint8Array(size);
  let length = 0;
  const release = (a: number) => {
    if (--indegree[a]! === 0) order[length++] = a;
  };
  const gate = (mask & EDGE_TYPE.rt) !== 0 ? createRealTimeGate(index) : undefined;
  if (gate !== undefined) for (let t = 0; t < transactions; t++) indegree[t]!++;

  let total = size;
  for (let a = 0; a < size; a++) {
    if (a < transactions && committed[a] === 0) total--;
    else if (indegree[a] === 0) order[length++] = a;
  }
  gate?.begin(release);
  for (let i = 0; i < length; i++) {
    const a = order[i]!;
    done[a] = 1;
    for (let e = first[a]!; e < first[a + 1]!; e++) if (matchesEdgeMask(type[e]!, mask)) release(to[e]!);
    if (a < transactions) gate?.end(a, release);
  }
  return { order: order.subarray(0, length), isComplete: length === total, done };
}
