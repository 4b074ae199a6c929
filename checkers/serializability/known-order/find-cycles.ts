import type { Transactions } from '../../../src/history/transactions/model.js';
import { BudgetExhaustedError } from '../../core/search-budget.js';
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
import { addCycleEvidence } from './edge-evidence.js';
import { findLostUpdates } from './lost-updates.js';
import type { VersionIndex } from './version-index.js';

/** Components that are looked into; the others are counted. */
const MAX_COMPONENTS = 50;
/** No more cycles of one sort are told. */
const MAX_MISSED_WRITES = 20;

/**
 * The shortest cycle of each component that breaks the level, and of those that are as short, the plainest; lost updates,
 * whatever else there is; and reads that miss what they must not, where that is all. Of a level that is broken, one at least
 * is told, whatever the budget.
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
    // Nothing is shorter than a lost update; only what weaker levels rule out, too, is worth a word beside it.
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

/** Of the shortest cycles that any of the walks finds, one of the first walk that has such. The last walk finds what the others do. */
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

/** Which cycles a family rules out, the plainest first; the last walk finds all of them. */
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

/** The cycle of a read that missed a version: by wr (and so) from the writer to the reader, and back by rw. */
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

/** The shortest way by edges of these kinds. */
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
  for (let a = target; a !== from; ) {
    const step = parents.get(a)!;
    vertices.push(step.a);
    types.push(step.kind);
    a = step.a;
  }
  return { vertices: vertices.reverse(), types: types.reverse() };
}

/** A transaction that read a key twice and found different versions also makes a cycle, which says no more. */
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
