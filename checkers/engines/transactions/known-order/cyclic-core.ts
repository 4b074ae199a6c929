import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { findStronglyConnected } from '../graph/components.js';
import {
  ALL_EDGE_TYPES,
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  matchesEdgeMask,
} from '../graph/dependency-graph.js';
import { sortByInvocation } from './real-time-gate.js';
import type { TopologicalSort } from './sort-transactions.js';
import type { VersionIndex } from './version-index.js';

/** The part of a graph that contains all its cycles. Vertices are renumbered, with transactions first. */
export interface CyclicCore {
  readonly graph: DependencyGraph;
  /** For each vertex, the vertex in the whole graph, or -1 for a real-time helper. */
  readonly origin: Int32Array;
  /** The strongly connected components with at least two transactions, smallest first. */
  readonly components: readonly Int32Array[];
  /** Scratch space by vertex. Users must reset it to 0. */
  readonly scratch: Int32Array;
}

/**
 * Builds the subgraph of the vertices that the topological sort left over, with the edges in `mask`. Real-time order
 * becomes explicit edges, through a chain with one helper per completion.
 *
 *     a -> b <-> c -> d               the sort leaves b, c and d; b and c are a component
 *     b completed before c began      b -rt-> helper -> c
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
    components: findStronglyConnected(core, ALL_EDGE_TYPES, budget),
    scratch: new Int32Array(core.size),
  };
}
