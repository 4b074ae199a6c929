import { type SearchBudget, spendSteps } from '../../core/search-budget.js';
import { type DependencyGraph, EDGE_TYPE, matchesEdgeMask } from '../graph/dependency-graph.js';
import { createRealTimeGate } from './timeline.js';
import type { VersionIndex } from './version-index.js';

/** An order of vertices in which every edge that counts leads forward, as far as there is one. */
export interface TopologicalSort {
  /** Vertices in this order; those of cycles, and all behind them, are not in it. */
  readonly order: Int32Array;
  readonly isComplete: boolean;
  /** By vertex: 1 if it is in the order. */
  readonly done: Uint8Array;
}

/**
 * Sorts the transactions that took effect, and the helpers (Kahn, "Topological Sorting of Large Networks", CACM 1962).
 * Real time, where `mask` has it, needs no edges: a transaction is held back until all that had ended before it began
 * are in the order.
 *
 *     a -> b, a -> c, c -> b     a, c, b
 *     a -> b, b -> c, c -> b     a, and no more: the others are on a cycle or behind one
 */
export function sortTransactions(
  graph: DependencyGraph,
  mask: number,
  index: VersionIndex,
  budget: SearchBudget,
): TopologicalSort {
  const { size, transactions, first, to, type } = graph;
  const { committed } = index;
  spendSteps(budget, to.length + size, 'putting the transactions in order');
  const indegree = new Int32Array(size);
  for (let e = 0; e < to.length; e++) if (matchesEdgeMask(type[e]!, mask)) indegree[to[e]!]!++;
  const order = new Int32Array(size);
  const done = new Uint8Array(size);
  let length = 0;
  const release = (a: number) => {
    if (--indegree[a]! === 0) order[length++] = a;
  };
  const timeline = (mask & EDGE_TYPE.rt) !== 0 ? createRealTimeGate(index) : undefined;
  if (timeline !== undefined) for (let t = 0; t < transactions; t++) indegree[t]!++;

  let total = size;
  for (let a = 0; a < size; a++) {
    if (a < transactions && committed[a] === 0) total--;
    else if (indegree[a] === 0) order[length++] = a;
  }
  timeline?.begin(release);
  for (let i = 0; i < length; i++) {
    const a = order[i]!;
    done[a] = 1;
    for (let e = first[a]!; e < first[a + 1]!; e++) if (matchesEdgeMask(type[e]!, mask)) release(to[e]!);
    if (a < transactions) timeline?.end(a, release);
  }
  return { order: order.subarray(0, length), isComplete: length === total, done };
}
