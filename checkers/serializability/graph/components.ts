import { TX_OUTCOME } from '../../../src/history/transactions/model.js';
import { type SearchBudget, spendSteps } from '../../core/search-budget.js';
import type { TopologicalSort } from '../known-order/sort-transactions.js';
import { sortByInvocation } from '../known-order/timeline.js';
import type { VersionIndex } from '../known-order/version-index.js';
import { buildDependencyGraph, type DependencyGraph, EDGE_TYPE, matchesEdgeMask } from './dependency-graph.js';

/** The part of a graph in which cycles are, with vertices of its own; those of transactions come first. */
export interface CyclicCore {
  readonly graph: DependencyGraph;
  /** By vertex: which vertex of the whole graph it is; helpers of real time are in none: -1. */
  readonly origin: Int32Array;
  /** Sets of vertices that all reach each other, of at least two transactions; the smaller ones first. */
  readonly components: readonly Int32Array[];
  /** By vertex, all 0 between uses. */
  readonly scratch: Int32Array;
}

/**
 * What sorting left over, with the edges that count; real time becomes edges, by a chain of one helper a completion.
 *
 *     a -> b <-> c -> d     sorting leaves b, c and d; b and c are a component
 *     b had ended before c  b -rt-> helper -> c
 */
export function buildCyclicCore(
  graph: DependencyGraph,
  mask: number,
  index: VersionIndex,
  sorted: TopologicalSort,
  budget: SearchBudget,
): CyclicCore {
  const { size, transactions, first, to, type } = graph;
  const isUnsorted = (a: number) => sorted.done[a] === 0 && (a >= transactions || index.committed[a] === 1);
  const vertexOf = new Int32Array(size).fill(-1);
  let unsortedCount = 0;
  let unsortedTransactions = 0;
  for (let a = 0; a < size; a++) {
    if (!isUnsorted(a)) continue;
    vertexOf[a] = unsortedCount++;
    if (a < transactions) unsortedTransactions++;
  }
  spendSteps(budget, to.length + size, 'looking for cycles');
  const withTime = (mask & EDGE_TYPE.rt) !== 0;
  const byCompletion: number[] = [];
  for (let t = 0; t < transactions && withTime; t++) {
    if (isUnsorted(t) && index.transactions.outcome[t] === TX_OUTCOME.ok && index.transactions.completed[t]! >= 0)
      byCompletion.push(t);
  }
  const byInvocation = withTime ? sortByInvocation(index).filter(isUnsorted) : new Int32Array(0);
  const core = buildDependencyGraph(unsortedCount + byCompletion.length, unsortedTransactions, (edge) => {
    for (let a = 0; a < size; a++) {
      const from = vertexOf[a]!;
      if (from < 0) continue;
      for (let e = first[a]!; e < first[a + 1]!; e++) {
        if (matchesEdgeMask(type[e]!, mask) && vertexOf[to[e]!]! >= 0) edge(from, vertexOf[to[e]!]!, type[e]!);
      }
    }
    for (const [i, t] of byCompletion.entries()) {
      edge(vertexOf[t]!, unsortedCount + i, EDGE_TYPE.rt);
      if (i > 0) edge(unsortedCount + i - 1, unsortedCount + i, EDGE_TYPE.help);
    }
    let last = -1;
    for (const t of byInvocation) {
      const { completed, invoked } = index.transactions;
      while (last + 1 < byCompletion.length && completed[byCompletion[last + 1]!]! < invoked[t]!) last++;
      if (last >= 0) edge(unsortedCount + last, vertexOf[t]!, EDGE_TYPE.help);
    }
  });
  const origin = new Int32Array(core.size).fill(-1);
  for (let a = 0; a < size; a++) if (vertexOf[a]! >= 0) origin[vertexOf[a]!] = a;
  return {
    graph: core,
    origin,
    components: findStronglyConnected(core, TYPE_ALL, budget),
    scratch: new Int32Array(core.size),
  };
}

const TYPE_ALL = EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw | EDGE_TYPE.so | EDGE_TYPE.rt | EDGE_TYPE.sw;

/**
 * Strongly connected components of at least two transactions, the smaller ones first (Tarjan, "Depth-First Search and
 * Linear Graph Algorithms", SIAM J. Comput. 1972, with a stack of its own in place of recursion).
 */
export function findStronglyConnected(graph: DependencyGraph, mask: number, budget: SearchBudget): Int32Array[] {
  const { size, transactions, first, to, type } = graph;
  spendSteps(budget, to.length + size, 'looking for cycles');
  /** 0: not seen; else the number, from 1, at which it was; in `low`, the lowest number it leads back to. */
  const seen = new Int32Array(size);
  const low = new Int32Array(size);
  const isOnStack = new Uint8Array(size);
  const next = new Int32Array(size);
  const path: number[] = [];
  const stack: number[] = [];
  const components: Int32Array[] = [];
  let clock = 0;
  const enter = (a: number) => {
    seen[a] = low[a] = ++clock;
    next[a] = first[a]!;
    isOnStack[a] = 1;
    stack.push(a);
    path.push(a);
  };
  for (let root = 0; root < size; root++) {
    if (seen[root] !== 0) continue;
    enter(root);
    while (path.length > 0) {
      const a = path[path.length - 1]!;
      if (next[a]! < first[a + 1]!) {
        const e = next[a]!++;
        const b = to[e]!;
        if (!matchesEdgeMask(type[e]!, mask)) continue;
        if (seen[b] === 0) enter(b);
        else if (isOnStack[b] === 1 && seen[b]! < low[a]!) low[a] = seen[b]!;
        continue;
      }
      path.pop();
      if (path.length > 0) {
        const parent = path[path.length - 1]!;
        if (low[a]! < low[parent]!) low[parent] = low[a]!;
      }
      if (low[a] !== seen[a]) continue;
      const at = stack.lastIndexOf(a);
      const members = Int32Array.from(stack.splice(at));
      for (const b of members) isOnStack[b] = 0;
      if (members.length > 1 && members.filter((b) => b < transactions).length > 1) components.push(members.sort());
    }
  }
  return components.sort((a, b) => a.length - b.length || a[0]! - b[0]!);
}
