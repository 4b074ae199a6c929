import { type SearchBudget, spendSteps } from '../../core/search-budget.js';
import { findStronglyConnected } from './components.js';
import { buildDependencyGraph, type DependencyGraph, EDGE_TYPE, matchesEdgeMask } from './dependency-graph.js';

/** A cycle: the vertices at which a step begins, and the kinds of the steps; helpers are not in it. */
export interface GraphCycle {
  vertices: number[];
  types: number[];
  /** The labels of all edges on the way, where the graph has such: those out of helpers, too. */
  labels?: number[];
}

/** How one may walk: the kinds allowed, what may be the first step, and which steps may not follow each other. */
export interface CyclePattern {
  mask: number;
  /** Only the first step is an rw. */
  isSingleRw?: boolean;
  /**
   * `snapshot`: no rw right after an rw; `prefix`: an rw only right after wr, so or rt. Both make two vertices of each:
   * one at which an rw may follow, and one at which it may not.
   */
  alternates?: 'snapshot' | 'prefix';
}

/** How far to look. */
export interface CycleSearchLimits {
  budget: SearchBudget;
  /** Of two, the first one that is found will do. */
  acceptFirst?: boolean;
  /** Longer ones are of no interest. */
  maxLength?: number;
  /** Vertices through which a short one may well go: they are tried first. */
  preferredStarts?: readonly number[];
}

/** Steps that a search for the shortest cycle of one component may take, for each of its edges, and in all. */
const STEPS_PER_EDGE = 20;
const MAX_STEPS = 1e8;

/**
 * The shortest cycle of that sort in a graph, as far as patience goes, which is not far in haste: then it is the shortest
 * through the first vertex. Undefined where there is none.
 *
 *     a -rw-> b -rt-> helper -> helper -> a     two steps: those out of helpers are free
 *     a -rw-> b -wr-> c -rt-> helper -> a       three, which is only looked for as long as nothing shorter was found
 */
export function findShortestCycle(
  graph: DependencyGraph,
  pattern: CyclePattern,
  limits: CycleSearchLimits,
): GraphCycle | undefined {
  const { mask, isSingleRw, alternates } = pattern;
  if (alternates !== undefined) {
    const preferredStarts = limits.preferredStarts?.map((vertex) => 2 * vertex);
    const best = shortestIn(splitByRwState(graph, pattern), ALL, {
      ...limits,
      ...(preferredStarts && { preferredStarts }),
    });
    return best && { ...best, vertices: best.vertices.map((vertex) => vertex >> 1) };
  }
  if (isSingleRw !== true) return shortestIn(graph, mask, limits);
  const all = Int32Array.from({ length: graph.size }, (_, a) => a);
  return shortestAmong(createSearch(graph), all, EDGE_TYPE.rw, mask & ~EDGE_TYPE.rw, undefined, limits);
}

function shortestIn(graph: DependencyGraph, mask: number, limits: CycleSearchLimits): GraphCycle | undefined {
  const search = createSearch(graph);
  let best: GraphCycle | undefined;
  for (const component of findStronglyConnected(graph, mask, limits.budget)) {
    best = shortestAmong(search, component, mask, mask, best, limits);
    if (best?.vertices.length === 2 || (limits.acceptFirst === true && best !== undefined)) break;
  }
  return best;
}

const ALL = EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw | EDGE_TYPE.so | EDGE_TYPE.rt | EDGE_TYPE.sw;

/** Vertex 2a: at a, an rw may follow; 2a + 1: it may not. */
function splitByRwState(
  { size, transactions, first, to, type }: DependencyGraph,
  { mask, alternates }: CyclePattern,
): DependencyGraph {
  const allowsRwNext =
    EDGE_TYPE.wr | EDGE_TYPE.so | EDGE_TYPE.rt | (alternates === 'snapshot' ? EDGE_TYPE.ww | EDGE_TYPE.sw : 0);
  return buildDependencyGraph(2 * size, 2 * transactions, (edge) => {
    for (let a = 0; a < size; a++) {
      for (let e = first[a]!; e < first[a + 1]!; e++) {
        const b = to[e]!;
        const kind = type[e]!;
        if (!matchesEdgeMask(kind, mask)) continue;
        if (kind === EDGE_TYPE.help) {
          edge(2 * a, 2 * b, kind);
          edge(2 * a + 1, 2 * b + 1, kind);
          continue;
        }
        const allowingKinds = kind & mask & allowsRwNext;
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

/** The shortest cycle through any of the vertices that is shorter than `best`; its first edge is of the kinds `begin`. */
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
  let stepsLeft = acceptFirst ? 0 : 1e6 + Math.min(STEPS_PER_EDGE * edges, MAX_STEPS);
  for (const starts of [preferredStarts, component]) {
    for (const start of starts) {
      if (start >= search.transactions) continue;
      const steps = search.from(
        start,
        firstMask,
        restMask,
        Math.min(found?.vertices.length ?? Infinity, maxLength + 1),
      );
      spendSteps(budget, steps, 'looking for the shortest cycle');
      stepsLeft -= steps;
      found = search.found() ?? found;
      if (found?.vertices.length === 2 || stepsLeft < 0) return found;
    }
  }
  return found;
}

type Search = ReturnType<typeof createSearch>;

/** Breadth-first search back to where it began. Steps out of a helper cost nothing: it stands for an edge already taken. */
function createSearch({ size, transactions, first, to, type, label }: DependencyGraph) {
  const componentOf = new Int32Array(size);
  const seenIn = new Int32Array(size);
  /** By vertex: the edge by which it was reached, and from where. */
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
    /** From now on only these vertices exist. Returns how many edges leave them. */
    restrictTo(vertices: Int32Array): number {
      componentId++;
      let edges = 0;
      for (const a of vertices) {
        componentOf[a] = componentId;
        edges += first[a + 1]! - first[a]!;
      }
      return edges;
    },
    /** Looks for a cycle with fewer steps than that. Returns how many edges it looked at. */
    from(start: number, firstMask: number, restMask: number, shorterThan: number): number {
      cycle = undefined;
      if (componentOf[start] !== componentId) return 0;
      round++;
      let steps = 0;
      let level = [start];
      seenIn[start] = round;
      for (let depth = 0; level.length > 0 && depth < shorterThan; depth++) {
        const next: number[] = [];
        // All that is reached for nothing belongs to the level: first that, then what costs a step.
        if (expand(level, level, EDGE_TYPE.help)) return steps;
        if (depth + 1 < shorterThan && expand(level, next, depth === 0 ? firstMask : restMask)) return steps;
        level = next;
      }
      return steps;

      /** Follows the free edges, or those of the kinds in `mask`, to what was not seen yet. Whether one leads back. */
      function expand(vertices: readonly number[], reached: number[], mask: number): boolean {
        for (let i = 0; i < vertices.length; i++) {
          const a = vertices[i]!;
          steps += first[a + 1]! - first[a]!;
          for (let e = first[a]!; e < first[a + 1]!; e++) {
            const b = to[e]!;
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
