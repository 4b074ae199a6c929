/**
 * Under snapshot isolation, a transaction t has two points: its begin 2t and its commit 2t + 1. `at` gives a point's index in the
 * current order. Two writers of a key overlap if each begins before the other commits, which the level forbids. The edge a -sw-> b
 * rules that out, because it requires that a commits before b begins.
 */

import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { buildDependencyGraph, type DependencyGraph, EDGE_TYPE } from '../../graph/dependency-graph.js';
import { findUnorderedRuns } from '../dependencies.js';
import { sortByInvocation } from '../real-time-gate.js';
import { createPointSuccessors, type PointSuccessors, sortPoints } from '../sort-points.js';
import type { VersionIndex } from '../version-index.js';

/** Each round sorts the points again, after separating the writers that overlapped. */
const MAX_ROUNDS = 40;
/** The step limit for one reachability query. */
const MAX_REACHABILITY_STEPS = 200_000;

/**
 * Orders begins and commits under snapshot isolation when several transactions made unread final writes to a key. Any
 * order of them is valid as long as no two overlap. When two overlap, an edge puts one first, and the points are sorted
 * again. A result of undefined proves nothing.
 *
 *     a and b wrote x, neither write was read, and they overlap in the current order
 *     add a -sw-> b (or b -sw-> a, if b must come first) and sort again
 */
export function orderUnreadWrites(
  graph: DependencyGraph,
  mask: number,
  index: VersionIndex,
  budget: SearchBudget,
): Int32Array | undefined {
  const { first, author } = findUnorderedRuns(index);
  const extra: [number, number][] = [];
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const extended = extra.length === 0 ? graph : withEdges(graph, extra);
    const { order, isComplete } = sortPoints(extended, 'snapshot-isolation', mask, index, budget);
    if (!isComplete) return undefined;
    const at = new Int32Array(2 * graph.size);
    for (let i = 0; i < order.length; i++) at[order[i]!] = i;
    const overlaps: [number, number][] = [];
    for (let k = 0; k < index.transactions.keys; k++) {
      if (first[k + 1]! - first[k]! < 2) continue;
      const writers = author.slice(first[k]!, first[k + 1]!).sort((a, b) => at[2 * a + 1]! - at[2 * b + 1]!);
      for (let i = 1; i < writers.length; i++) {
        if (at[2 * writers[i]!]! < at[2 * writers[i - 1]! + 1]!) overlaps.push([writers[i - 1]!, writers[i]!]);
      }
    }
    if (overlaps.length === 0) return order;
    // Only one overlap per region of the order is resolved in a round, because each new edge may resolve others.
    const comesBefore = createReachability(
      createPointSuccessors(extended, 'snapshot-isolation', mask),
      at,
      mask,
      index,
      budget,
    );
    let until = -1;
    for (const [a, b] of overlaps.sort((one, other) => at[2 * one[1]]! - at[2 * other[1]]!)) {
      if (at[2 * b]! < until) continue;
      until = at[2 * a + 1]!;
      extra.push(comesBefore(2 * b, 2 * a + 1) ? [b, a] : [a, b]);
    }
  }
  return undefined;
}

function withEdges(
  { size, transactions, first, to, type }: DependencyGraph,
  extra: readonly [number, number][],
): DependencyGraph {
  return buildDependencyGraph(size, transactions, (edge) => {
    for (let a = 0; a < size; a++) for (let e = first[a]!; e < first[a + 1]!; e++) edge(a, to[e]!, type[e]!);
    for (const [a, b] of extra) edge(a, b, EDGE_TYPE.sw);
  });
}

/** Returns a test of whether one point must precede another. It searches only the points between them in the order. */
function createReachability(
  successors: PointSuccessors,
  at: Int32Array,
  mask: number,
  index: VersionIndex,
  budget: SearchBudget,
) {
  const { completed, invoked, outcome, count } = index.transactions;
  const seenIn = new Int32Array(at.length);
  const byInvocation = (mask & EDGE_TYPE.rt) !== 0 ? sortByInvocation(index) : new Int32Array(0);
  let round = 0;

  /** The first index in `byInvocation` of a transaction that was invoked after the given event. */
  function firstAfter(row: number): number {
    let low = 0;
    let high = byInvocation.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (invoked[byInvocation[middle]!]! < row) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  const endOf = (t: number) => (outcome[t] === TX_OUTCOME.ok && completed[t]! >= 0 ? completed[t]! : Infinity);

  return (from: number, target: number): boolean => {
    round++;
    const stack = [from];
    let steps = 0;
    // A transaction invoked after the target completed cannot reach it. `visited` also prevents repeated visits.
    let visited = firstAfter(endOf(target >> 1));
    seenIn[from] = round;
    const visit = (next: number) => {
      steps++;
      if (seenIn[next] === round || at[next]! > at[target]!) return;
      seenIn[next] = round;
      stack.push(next);
    };
    const visitLater = (t: number) => {
      const first = firstAfter(endOf(t));
      for (let i = first; i < visited; i++) visit(2 * byInvocation[i]!);
      if (first < visited) visited = first;
    };
    for (let vertex = stack.pop(); vertex !== undefined && steps < MAX_REACHABILITY_STEPS; vertex = stack.pop()) {
      if (vertex === target) return true;
      successors(vertex >> 1, (vertex & 1) === 1, visit);
      if ((vertex & 1) === 1 && vertex >> 1 < count) visitLater(vertex >> 1);
    }
    spendSteps(budget, steps, 'ordering unread writes');
    return false;
  };
}
