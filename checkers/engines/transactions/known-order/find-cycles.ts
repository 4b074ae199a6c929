import { MICRO_OP, type Transactions } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import { BudgetExhaustedError } from '../../../base/search-budget.js';
import { classifyCycle } from '../anomalies.js';
import { type DependencyGraph, EDGE_TYPE } from '../graph/dependency-graph.js';
import { findRealTimeConflicts } from '../graph/real-time-conflicts.js';
import {
  type CyclePattern,
  type CycleSearchLimits,
  findShortestCycle,
  type GraphCycle,
} from '../graph/shortest-cycle.js';
import { ISOLATION_LEVELS, type IsolationLevel, type LevelFamily, levelImplies } from '../levels.js';
import type { CycleAnomaly, IsolationAnomaly } from '../result.js';
import {
  clientOrderMask,
  cyclicCoreOf,
  DATA_DEPENDENCIES,
  type KnownOrderAnalysis,
  missedWritesOf,
} from './analysis.js';
import { buildComponentGraph } from './component-graph.js';
import { addCycleEvidence, findLostUpdateEdges } from './edge-evidence.js';
import type { VersionIndex } from './version-index.js';

/** The number of components that are searched. Further components are only counted. */
const MAX_COMPONENTS = 50;
const MAX_MISSED_WRITES = 20;

/**
 * Finds the cycles that violate the level: lost updates, and the shortest forbidden cycle of each component, with ties
 * going to the simplest class. If there are none, it reports missed writes. A violated level always yields at least one
 * cycle, even if the budget runs out.
 */
export function findCycleAnomalies(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  counts: Record<string, number>,
  limit = MAX_COMPONENTS,
): CycleAnomaly[] {
  try {
    return search(analysis, level, counts, limit);
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    const budget = { steps: Infinity, cells: analysis.budget.cells };
    return search({ ...analysis, budget }, level, counts, 1, true);
  }
}

function search(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  counts: Record<string, number>,
  limit: number,
  acceptFirst = false,
): CycleAnomaly[] {
  const { index } = analysis;
  const { family } = ISOLATION_LEVELS[level];
  const orderMask = clientOrderMask(analysis, level);
  const core = cyclicCoreOf(analysis, orderMask);
  counts.components = core.components.length;
  const cycles = levelImplies(level, 'snapshot-isolation') ? findLostUpdates(index).slice(0, limit) : [];
  const updaters = new Set(cycles.flatMap(({ cycle }) => cycle.map(({ from }) => from)));
  const updates = cycles.length;
  for (const component of core.components) {
    if (cycles.length >= updates + limit) break;
    const subgraph = buildComponentGraph(core, component, analysis);
    const origin = (vertex: number) => core.origin[component[vertex]!]!;
    const preferredStarts =
      (orderMask & EDGE_TYPE.rt) === 0 ? [] : findRealTimeConflicts(subgraph, index.transactions, origin);
    // No cycle is shorter than a lost update. Next to one, report only cycles that weaker levels also forbid.
    const hasLostUpdate = component.some((a) => updaters.has(core.origin[a]!));
    const patterns = forbiddenPatterns(family, orderMask).filter(
      ({ mask }) => !hasLostUpdate || (mask & EDGE_TYPE.rw) === 0,
    );
    const found = simplestShortestCycle(subgraph, patterns, { budget: analysis.budget, acceptFirst, preferredStarts });
    if (found !== undefined) cycles.push(toAnomaly(found, origin, index));
  }
  if (cycles.length > 0) return cycles;
  return missedWritesOf(analysis, family, orderMask)
    .slice(0, MAX_MISSED_WRITES)
    .map(({ writer, reader }) => missedWriteCycle(analysis, writer, reader, orderMask, family));
}

/**
 * Finds a shortest cycle, and prefers the earliest pattern that has one of that length. The last pattern must cover all
 * others.
 */
function simplestShortestCycle(
  subgraph: DependencyGraph,
  patterns: readonly CyclePattern[],
  limits: CycleSearchLimits,
): GraphCycle | undefined {
  const any = findShortestCycle(subgraph, patterns.at(-1)!, limits);
  if (any === undefined || limits.acceptFirst === true) return any;
  const maxLength = any.vertices.length;
  for (const pattern of patterns.slice(0, -1)) {
    const simpler = findShortestCycle(subgraph, pattern, { ...limits, maxLength });
    if (simpler !== undefined) return simpler;
  }
  return any;
}

function toAnomaly(cycle: GraphCycle, origin: (vertex: number) => number, index: VersionIndex): CycleAnomaly {
  const edges = addCycleEvidence(cycle, origin, index);
  return { rule: classifyCycle(edges, index.transactions), cycle: edges };
}

/** The cycle patterns that a family forbids, simplest first. The last pattern covers all others. */
function forbiddenPatterns(family: LevelFamily, orderMask: number): CyclePattern[] {
  const variants = [0, EDGE_TYPE.so, EDGE_TYPE.so | EDGE_TYPE.rt].filter((variant) => (variant & ~orderMask) === 0);
  return variants.flatMap((variant) => {
    const patterns: CyclePattern[] = [
      { mask: EDGE_TYPE.ww | variant },
      { mask: EDGE_TYPE.ww | EDGE_TYPE.wr | variant },
    ];
    const mask = DATA_DEPENDENCIES | variant;
    if (family === 'prefix') patterns.push({ mask, alternates: 'prefix' });
    if (family === 'snapshot-isolation' || family === 'serializable') {
      patterns.push(
        { mask: mask | EDGE_TYPE.sw, isSingleRw: true },
        { mask: mask | EDGE_TYPE.sw, alternates: 'snapshot' },
      );
    }
    if (family === 'serializable') patterns.push({ mask });
    return patterns;
  });
}

/** Builds the cycle for a missed write: wr and `so` edges from the writer to the reader, and an rw edge back. */
function missedWriteCycle(
  analysis: KnownOrderAnalysis,
  writer: number,
  reader: number,
  orderMask: number,
  family: LevelFamily,
): CycleAnomaly {
  const forward = EDGE_TYPE.wr | (orderMask & EDGE_TYPE.so);
  const path =
    family === 'causal'
      ? shortestPath(analysis.graph, writer, reader, forward)
      : directEdge(analysis.graph, writer, reader, forward);
  const cycle = { vertices: [...path.vertices, reader], types: [...path.types, EDGE_TYPE.rw] };
  return toAnomaly(cycle, (t) => t, analysis.index);
}

function directEdge(graph: DependencyGraph, from: number, to: number, mask: number): GraphCycle {
  for (let e = graph.first[from]!; e < graph.first[from + 1]!; e++) {
    if (graph.to[e] === to && (graph.type[e]! & mask & EDGE_TYPE.wr) !== 0)
      return { vertices: [from], types: [EDGE_TYPE.wr] };
  }
  return { vertices: [from], types: [EDGE_TYPE.so] };
}

/** Finds a shortest path over the edge types in `mask`. One must exist. */
function shortestPath({ first, to, type }: DependencyGraph, from: number, target: number, mask: number): GraphCycle {
  const parents = new Map<number, { a: number; kind: number }>();
  let level = [from];
  while (level.length > 0 && !parents.has(target)) {
    const next: number[] = [];
    for (const a of level) {
      for (let e = first[a]!; e < first[a + 1]!; e++) {
        const kind = type[e]! & mask;
        if (kind === 0 || to[e] === from || parents.has(to[e]!)) continue;
        parents.set(to[e]!, { a, kind });
        next.push(to[e]!);
      }
    }
    level = next;
  }
  const vertices: number[] = [];
  const types: number[] = [];
  for (let a = target; a !== from;) {
    const step = parents.get(a)!;
    vertices.push(step.a);
    types.push(step.kind);
    a = step.a;
  }
  return { vertices: vertices.reverse(), types: types.reverse() };
}

/** A non-repeatable read also forms a cycle of two. Drops those cycles, since they add no information. */
export function dropNonRepeatableReadCycles(
  direct: readonly IsolationAnomaly[],
  cycles: CycleAnomaly[],
  { first, key }: Transactions,
): CycleAnomaly[] {
  const repeated = direct.flatMap((a) => (a.rule === 'non-repeatable-read' && 'operations' in a ? a.operations : []));
  if (repeated.length === 0) return cycles;
  const isRedundant = ({ cycle }: CycleAnomaly) =>
    cycle.length === 2 &&
    cycle.some(({ type }) => type === 'wr') &&
    key[cycle[0]!.by?.[0] ?? -1] === key[cycle[1]!.by?.[0] ?? -2] &&
    repeated.some((op) => cycle.some(({ from }) => op >= first[from]! && op < first[from + 1]!));
  return cycles.filter((cycle) => !isRedundant(cycle));
}

/**
 * Finds transactions that read the same version of a key and also wrote the key. Each is paired with the first that did
 * so.
 *
 *     a: r x 1, w x 2
 *     b: r x 1, w x 3     neither observed the other's write
 */
function findLostUpdates(index: VersionIndex): CycleAnomaly[] {
  const { transactions, source } = index;
  const { count, keys, key, micro, first, versions } = transactions;
  const writes = new Int32Array(keys).fill(-1);
  /**
   * For each version (or `versions + key` for an initial state), the first transaction that read it and wrote the key.
   */
  const firstUpdater = new Map<number, number>();
  const found: CycleAnomaly[] = [];
  for (let t = 0; t < count; t++) {
    for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) writes[key[op]!] = t;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (source[op] === NO_EXTERNAL_READ || writes[key[op]!] !== t) continue;
      const state = source[op]! >= 0 ? source[op]! : versions + key[op]!;
      const other = firstUpdater.get(state);
      if (other === undefined) firstUpdater.set(state, t);
      const cycle = other === undefined || other === t ? undefined : findLostUpdateEdges({ from: other, to: t }, index);
      if (cycle !== undefined) found.push({ rule: 'lost-update', cycle });
    }
  }
  return found;
}
