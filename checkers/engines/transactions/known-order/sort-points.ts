import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { type DependencyGraph, EDGE_TYPE, matchesEdgeMask } from '../graph/dependency-graph.js';
import { createRealTimeGate } from './real-time-gate.js';
import type { TopologicalSort } from './sort-transactions.js';
import type { VersionIndex } from './version-index.js';

/** Calls `point` for each direct successor of the begin or the commit of vertex a. */
export type PointSuccessors = (a: number, isCommit: boolean, point: (vertex: number) => void) => void;

/** An implicit graph of begins (vertex 2t) and commits (2t + 1), without real-time edges. */
export function createPointSuccessors(
  { transactions, first, to, type }: DependencyGraph,
  family: 'prefix' | 'snapshot-isolation',
  mask: number,
): PointSuccessors {
  const toBegin =
    (mask & (EDGE_TYPE.wr | EDGE_TYPE.so)) | (family === 'snapshot-isolation' ? EDGE_TYPE.ww | EDGE_TYPE.sw : 0);
  return (a, isCommit, point) => {
    if (!isCommit && a < transactions) point(2 * a + 1);
    for (let e = first[a]!; e < first[a + 1]!; e++) {
      const kind = type[e]!;
      const b = 2 * to[e]!;
      if (kind === EDGE_TYPE.help) point(isCommit ? b + 1 : b);
      else if (!isCommit) {
        if ((kind & EDGE_TYPE.rw) !== 0) point(b + 1);
      } else if ((kind & toBegin) !== 0) point(b);
      else if ((kind & EDGE_TYPE.ww) !== 0 && matchesEdgeMask(kind, mask)) point(b + 1);
    }
  };
}

/**
 * Sorts the begins (vertex 2t) and commits (2t + 1) of all transactions, as snapshot isolation or prefix consistency
 * requires (levels.ts). This graph has a cycle exactly when (ww + wr + so);rw? has one. It needs only two vertices per
 * transaction, whereas the composed relation of Cerone and Gotsman 2016 can have far more edges. The sort continues
 * from the most recent point where it can, so that few transactions overlap.
 *
 *     a -rw-> b -rw-> a     a begins, b begins, a commits, b commits: write skew is allowed
 *     a -ww-> b -rw-> a     b must begin both after and before a commits: there is no order
 */
export function sortPoints(
  graph: DependencyGraph,
  family: 'prefix' | 'snapshot-isolation',
  mask: number,
  index: VersionIndex,
  budget: SearchBudget,
): TopologicalSort {
  const { size, transactions } = graph;
  const { committed } = index;
  spendSteps(budget, 2 * (graph.to.length + size), 'ordering begins and commits');
  const successors = createPointSuccessors(graph, family, mask);
  const indegree = new Int32Array(2 * size);
  const order = new Int32Array(2 * size);
  const ready = new Int32Array(2 * size);
  const done = new Uint8Array(2 * size);
  let readyCount = 0;
  let length = 0;

  const countEdge = (vertex: number) => {
    indegree[vertex]!++;
  };
  const release = (vertex: number) => {
    if (--indegree[vertex]! === 0) ready[readyCount++] = vertex;
  };
  let total = 0;
  for (let a = 0; a < size; a++) {
    if (a < transactions && committed[a] === 0) continue;
    total += 2;
    successors(a, false, countEdge);
    successors(a, true, countEdge);
  }
  const gate = (mask & EDGE_TYPE.rt) !== 0 ? createRealTimeGate(index) : undefined;
  if (gate !== undefined) for (let t = 0; t < transactions; t++) if (committed[t] === 1) indegree[2 * t]!++;
  for (let a = size - 1; a >= 0; a--) {
    if (a < transactions && committed[a] === 0) continue;
    for (const vertex of [2 * a + 1, 2 * a]) if (indegree[vertex] === 0) ready[readyCount++] = vertex;
  }
  const begin = (t: number) => release(2 * t);
  gate?.begin(begin);
  while (readyCount > 0) {
    const vertex = ready[--readyCount]!;
    order[length++] = vertex;
    done[vertex] = 1;
    const a = vertex >> 1;
    const isCommit = (vertex & 1) === 1;
    successors(a, isCommit, release);
    if (isCommit && a < transactions) gate?.end(a, begin);
  }
  return { order: order.subarray(0, length), isComplete: length === total, done };
}
