/**
 * A cycle of dependencies proves an anomaly, and the shortest is the easiest to read. This file runs a breadth-first search from each
 * transaction, and limits each search to cycles that are shorter than the best so far.
 *
 * An edge's type is a set of bits. ww, wr and rw are Adya's dependencies, `so` is session order, and rt is real-time order. An `sw`
 * edge counts as ww, but only under snapshot isolation. A helper is a vertex that stands for several transactions, so that one edge
 * into it replaces an edge to each. Helpers are numbered after the transactions, and the edges out of them have the type `help`.
 *
 * The edges out of vertex a are those from `first[a]` up to `first[a + 1]`. Edge e leads to `to[e]`.
 */

import { type SearchBudget, spendSteps } from '../../../base/search-budget.js';
import { findStronglyConnected } from './components.js';
import {
  ALL_EDGE_TYPES,
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  matchesEdgeMask,
} from './dependency-graph.js';

/** A cycle, as the start vertex and the type of each step. Helper vertices are left out. */
export interface GraphCycle {
  vertices: number[];
  types: number[];
  /** If the graph is labeled: the labels of all edges on the cycle, including `help` edges. */
  labels?: number[];
}

/** The shape of cycle to search for. `mask` gives the allowed edge types. */
export interface CyclePattern {
  mask: number;
  /** The first edge is rw, and no other is. */
  isSingleRw?: boolean;
  /**
   * `snapshot`: no two rw edges are adjacent. `prefix`: an rw edge may only follow a wr, `so` or rt edge. See
   * splitByRwState.
   */
  alternates?: 'snapshot' | 'prefix';
}

export interface CycleSearchLimits {
  budget: SearchBudget;
  /** Accept the first cycle found, even if it is not the shortest. */
  acceptFirst?: boolean;
  maxLength?: number;
  /** Vertices that probably lie on a short cycle. They are tried first. */
  preferredStarts?: readonly number[];
}

/** The search for a shorter cycle in one component gets MIN_STEPS, and for the component's edges up to MAX_STEPS more. */
const MIN_STEPS = 1e6;
const STEPS_PER_EDGE = 20;
const MAX_STEPS = 1e8;

/**
 * Returns the shortest cycle that matches the pattern, or undefined if there is none. If the step limit is reached, it
 * returns the shortest found so far. With `acceptFirst`, it returns the shortest through the first vertex tried.
 *
 *     a -rw-> b -rt-> helper -> helper -> a     length 2, because edges out of helpers are free
 *     a -rw-> b -wr-> c -rt-> helper -> a       length 3, searched for only until a shorter cycle is found
 */
export function findShortestCycle(
  graph: DependencyGraph,
  pattern: CyclePattern,
  limits: CycleSearchLimits,
): GraphCycle | undefined {
  const { mask, isSingleRw, alternates } = pattern;
  if (alternates !== undefined) {
    // Vertex a becomes 2a and 2a + 1, so the result's vertices are halved.
    const preferredStarts = limits.preferredStarts?.map((vertex) => 2 * vertex);
    const best = shortestIn(splitByRwState(graph, pattern), ALL_EDGE_TYPES, {
      ...limits,
      ...(preferredStarts && { preferredStarts }),
    });
    return best && { ...best, vertices: best.vertices.map((vertex) => vertex >> 1) };
  }
  if (isSingleRw !== true) return shortestIn(graph, mask, limits);
  // The search starts from every vertex, leaves it by an rw edge, and must return without another.
  const all = Int32Array.from({ length: graph.size }, (_, a) => a);
  return shortestAmong(createSearch(graph), all, EDGE_TYPE.rw, mask & ~EDGE_TYPE.rw, undefined, limits);
}

/** Every cycle lies within one strongly connected component. None has fewer than two steps. */
function shortestIn(graph: DependencyGraph, mask: number, limits: CycleSearchLimits): GraphCycle | undefined {
  const search = createSearch(graph);
  let best: GraphCycle | undefined;
  for (const component of findStronglyConnected(graph, mask, limits.budget)) {
    best = shortestAmong(search, component, mask, mask, best, limits);
    if (best?.vertices.length === 2 || (limits.acceptFirst === true && best !== undefined)) break;
  }
  return best;
}

/**
 * Returns a graph whose cycles are those that match `alternates`. Whether an rw edge may come next depends on the previous edge, so
 * each vertex a is split in two that remember it: an rw edge may leave 2a, but not 2a + 1.
 *
 *     a -wr-> b     becomes     2a -> 2b,  2a + 1 -> 2b          the same for `so` and rt, and under `snapshot` for ww and sw
 *     a -rw-> b     becomes     2a -> 2b + 1
 *     a -ww-> b     becomes     2a -> 2b + 1,  2a + 1 -> 2b + 1  under `prefix`
 *
 * So a -rw-> b -rw-> a, which is write skew, is no longer a cycle: it reaches 2b + 1 and cannot leave.
 */
function splitByRwState(
  { size, transactions, first, to, type }: DependencyGraph,
  { mask, alternates }: CyclePattern,
): DependencyGraph {
  const typesBeforeRw =
    EDGE_TYPE.wr | EDGE_TYPE.so | EDGE_TYPE.rt | (alternates === 'snapshot' ? EDGE_TYPE.ww | EDGE_TYPE.sw : 0);
  return buildDependencyGraph(2 * size, 2 * transactions, (edge) => {
    for (let a = 0; a < size; a++) {
      for (let e = first[a]!; e < first[a + 1]!; e++) {
        const b = to[e]!;
        const kind = type[e]!;
        if (!matchesEdgeMask(kind, mask)) continue;
        // An edge out of a helper continues the previous edge, so it changes nothing about what may follow.
        if (kind === EDGE_TYPE.help) {
          edge(2 * a, 2 * b, kind);
          edge(2 * a + 1, 2 * b + 1, kind);
          continue;
        }
        // An edge may have several types, and each gets its own copies.
        const allowingKinds = kind & mask & typesBeforeRw;
        const forbidsRwNext = alternates === 'prefix' && (kind & EDGE_TYPE.ww) !== 0;
        for (const from of [2 * a, 2 * a + 1]) {
          if (allowingKinds !== 0) edge(from, 2 * b, allowingKinds);
          if (forbidsRwNext) edge(from, 2 * b + 1, EDGE_TYPE.ww);
        }
        if ((kind & mask & EDGE_TYPE.rw) !== 0) edge(2 * a, 2 * b + 1, EDGE_TYPE.rw);
      }
    }
  });
}

/**
 * Returns the shortest cycle within `component` if it is shorter than `best`. The first edge must match `firstMask`.
 */
function shortestAmong(
  search: Search,
  component: Int32Array,
  firstMask: number,
  restMask: number,
  best: GraphCycle | undefined,
  { budget, acceptFirst = false, maxLength = Infinity, preferredStarts = [] }: CycleSearchLimits,
): GraphCycle | undefined {
  let found = best;
  const edges = search.restrictTo(component);
  let stepsLeft = acceptFirst ? 0 : MIN_STEPS + Math.min(STEPS_PER_EDGE * edges, MAX_STEPS);
  for (const starts of [preferredStarts, component]) {
    for (const start of starts) {
      const isHelper = start >= search.transactions;
      if (isHelper) continue;
      const shorterThan = Math.min(found?.vertices.length ?? Infinity, maxLength + 1);
      const steps = search.from(start, firstMask, restMask, shorterThan);
      spendSteps(budget, steps, 'looking for the shortest cycle');
      stepsLeft -= steps;
      found = search.found() ?? found;
      if (found?.vertices.length === 2 || stepsLeft < 0) return found;
    }
  }
  return found;
}

type Search = ReturnType<typeof createSearch>;

/**
 * A breadth-first search for a path back to the start vertex. An edge out of a helper is free: it continues the
 * previous edge.
 */
function createSearch({ size, transactions, first, to, type, label }: DependencyGraph) {
  const componentOf = new Int32Array(size);
  /** For each vertex, the last search (`round`) that reached it. That saves clearing the array between searches. */
  const seenIn = new Int32Array(size);
  /** For each vertex, the edge and the vertex from which the search reached it. */
  const parentEdge = new Int32Array(size);
  const parent = new Int32Array(size);
  let componentId = 0;
  let round = 0;
  let cycle: GraphCycle | undefined;

  function traceCycle(start: number, last: number, closing: number, firstMask: number, restMask: number): GraphCycle {
    const edges = [closing];
    for (let a = last; a !== start; a = parent[a]!) edges.push(parentEdge[a]!);
    const vertices: number[] = [];
    const types: number[] = [];
    let at = start;
    for (const e of edges.reverse()) {
      if (type[e] !== EDGE_TYPE.help) {
        types.push(type[e]! & (vertices.length === 0 ? firstMask : restMask));
        vertices.push(at);
      }
      at = to[e]!;
    }
    return { vertices, types, ...(label && { labels: edges.map((e) => label[e]!) }) };
  }

  return {
    transactions,
    found: (): GraphCycle | undefined => cycle,
    /** Limits later searches to these vertices. Returns the number of edges that leave them. */
    restrictTo(vertices: Int32Array): number {
      componentId++;
      let edges = 0;
      for (const a of vertices) {
        componentOf[a] = componentId;
        edges += first[a + 1]! - first[a]!;
      }
      return edges;
    },
    /**
     * Searches for a cycle through `start` with fewer than `shorterThan` steps. Returns the number of edges examined.
     */
    from(start: number, firstMask: number, restMask: number, shorterThan: number): number {
      cycle = undefined;
      if (componentOf[start] !== componentId) return 0;
      round++;
      let steps = 0;
      let level = [start];
      seenIn[start] = round;
      for (let depth = 0; level.length > 0 && depth < shorterThan; depth++) {
        const next: number[] = [];
        // Vertices reached by free edges belong to the current level, so they are added first.
        if (expand(level, level, EDGE_TYPE.help)) return steps;
        if (depth + 1 < shorterThan && expand(level, next, depth === 0 ? firstMask : restMask)) return steps;
        level = next;
      }
      return steps;

      /** Adds the unvisited targets of the edges in `mask` to `reached`. Returns true if an edge closes the cycle. */
      function expand(vertices: readonly number[], reached: number[], mask: number): boolean {
        for (let i = 0; i < vertices.length; i++) {
          const a = vertices[i]!;
          steps += first[a + 1]! - first[a]!;
          for (let e = first[a]!; e < first[a + 1]!; e++) {
            const b = to[e]!;
            // `help` is 0, so no test of bits can match it.
            const isWanted = mask === EDGE_TYPE.help ? type[e] === EDGE_TYPE.help : (type[e]! & mask) !== 0;
            if (!isWanted || componentOf[b] !== componentId) continue;
            if (b === start) {
              cycle = traceCycle(start, a, e, firstMask, restMask);
              return true;
            }
            if (seenIn[b] === round) continue;
            seenIn[b] = round;
            parentEdge[b] = e;
            parent[b] = a;
            reached.push(b);
          }
        }
        return false;
      }
    },
  };
}
