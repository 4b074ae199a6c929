/**
 * The full dependency graph links only adjacent versions of a key, so its cycles pass through writers that add nothing to a proof.
 * This file adds shortcuts to one strongly connected component of it. A helper is a vertex that stands for several transactions,
 * and an edge out of it adds no length to a cycle.
 *
 * A position is an index into the version order. A run is a sequence of a key's versions whose order is known. The key's first run
 * is its ordered prefix, and the others follow that in an unknown order (version-index.ts).
 */

import { MICRO_OP } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import { firstAbove } from '../../../../src/support/numbers.js';
import {
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  type EdgeEnumerator,
  withTransitiveSessions,
} from '../graph/dependency-graph.js';
import type { KnownOrderAnalysis } from './analysis.js';
import type { CyclicCore } from './cyclic-core.js';
import { createPerKeyScratch } from './per-key.js';

/**
 * Builds the graph in which to search one component for short cycles. It adds helpers so that every later version of a
 * key, and every later transaction of a session, is one step away. Vertex i is the component's i-th vertex, and the new
 * helpers follow.
 *
 *     a, b and c wrote x = 1, 2 and 3     a -ww-> B,  b -ww-> C,  B -> b,  B -> C,  C -> c
 *     d read x = 1                        d -rw-> B, which reaches b and c at no extra cost
 */
export function buildComponentGraph(
  core: CyclicCore,
  component: Int32Array,
  analysis: KnownOrderAnalysis,
): DependencyGraph {
  const { graph, scratch } = core;
  const { first, to, type } = graph;
  const positions = positionsWritten(core, component, analysis);
  for (const [i, a] of component.entries()) scratch[a] = i + 1;
  const transactions = component.filter((a) => a < graph.transactions).length;
  const subgraph = buildDependencyGraph(component.length + positions.length, transactions, (edge) => {
    for (const [i, a] of component.entries()) {
      for (let e = first[a]!; e < first[a + 1]!; e++) if (scratch[to[e]!]! > 0) edge(i, scratch[to[e]!]! - 1, type[e]!);
    }
    visitVersions(core, component, analysis, positions, edge);
  });
  for (const a of component) scratch[a] = 0;
  return withTransitiveSessions(subgraph);
}

/** The sorted positions, in the version order, of the versions that the component's transactions wrote. */
function positionsWritten({ origin }: CyclicCore, component: Int32Array, { index }: KnownOrderAnalysis): Int32Array {
  const { transactions, author, version, position } = index;
  const { first, micro, count } = transactions;
  const positions: number[] = [];
  for (const a of component) {
    const t = origin[a]!;
    if (t < 0 || t >= count) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const v = micro[op] === MICRO_OP.write ? version[op]! : -1;
      if (v >= 0 && author[v] === t && position[v]! >= 0) positions.push(position[v]!);
    }
  }
  return Int32Array.from(new Set(positions)).sort();
}

/**
 * Adds the version chains. Helper i stands for the writers of all versions from positions[i] to the end of that run. A
 * transaction gets no edge into a chain that contains its own later write, because the edge from that write is enough.
 */
function visitVersions(
  { origin }: CyclicCore,
  component: Int32Array,
  { index, unordered }: KnownOrderAnalysis,
  positions: Int32Array,
  edge: Parameters<EdgeEnumerator>[0],
): void {
  const { transactions, author, source, version, order, run, orderedEnd, position, first: firstPosition } = index;
  const { first, key, keys, keyOf, micro, count } = transactions;
  const helper = component.length;
  const vertexOf = new Map<number, number>();
  for (const [i, a] of component.entries()) if (origin[a]! >= 0) vertexOf.set(origin[a]!, i);
  for (const [i, at] of positions.entries()) {
    edge(helper + i, vertexOf.get(author[order[at]!]!)!, EDGE_TYPE.help);
    if (run[positions[i + 1] ?? -1] === run[at]) edge(helper + i, helper + i + 1, EDGE_TYPE.help);
    else {
      const k = keyOf[order[at]!] ?? -1;
      const others = at < orderedEnd[k]! ? vertexOf.get(unorderedRunsVertex(k)) : undefined;
      if (others !== undefined) edge(helper + i, others, EDGE_TYPE.help);
    }
  }
  /** For each key, the position of the last version that the current transaction wrote. */
  const last = createPerKeyScratch(keys);
  for (const [i, a] of component.entries()) {
    const t = origin[a]!;
    if (t < 0 || t >= count) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++)
      if (micro[op] === MICRO_OP.write)
        last.set(key[op]!, t, Math.max(last.get(key[op]!, t), positionOf(version[op]!)));
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      const isWrite = micro[op] === MICRO_OP.write;
      if (!isWrite && source[op] === NO_EXTERNAL_READ) continue;
      const v = isWrite ? version[op]! : source[op]!;
      const at = v >= 0 ? positionOf(v) : isWrite ? AFTER_ALL : firstPosition[k]! - 1;
      const next = firstAbove(positions, at);
      const follows = positions[next]! < firstPosition[k + 1]! && (v < 0 || run[positions[next]!] === run[at]);
      if (follows && last.get(k, t) <= at) edge(i, helper + next, isWrite ? EDGE_TYPE.ww : EDGE_TYPE.rw);
    }
  }

  /** A version without a position has no known successor. */
  function positionOf(v: number): number {
    return v >= 0 && position[v]! >= 0 ? position[v]! : AFTER_ALL;
  }

  /** The vertex that stands for all unordered runs of a key, or -1 if it has none. */
  function unorderedRunsVertex(k: number): number {
    if (unordered.first[k] === unordered.first[k + 1]) return -1;
    return unordered.helper[k]! >= 0 ? unordered.helper[k]! : unordered.author[unordered.first[k]!]!;
  }
}

const AFTER_ALL = 2 ** 31 - 1;
