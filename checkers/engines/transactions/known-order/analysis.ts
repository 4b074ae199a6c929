import type { SearchBudget } from '../../../base/search-budget.js';
import { type DependencyGraph, EDGE_TYPE } from '../graph/dependency-graph.js';
import { type ClientOrder, clientOrderOf, ISOLATION_LEVELS, type IsolationLevel, type LevelFamily } from '../levels.js';
import type { CyclicCore } from './cyclic-core.js';
import { buildCyclicCore } from './cyclic-core.js';
import { buildKnownOrderGraph, findUnorderedRuns, type UnorderedRuns } from './dependencies.js';
import { sortPoints } from './sort-points.js';
import { sortTransactions, type TopologicalSort } from './sort-transactions.js';
import type { VersionIndex } from './version-index.js';
import { findCausalViolations, findFracturedReads, type MissedWrite } from './visibility.js';

/** A version index, its dependency graph, and cached results that are shared between levels. */
export interface KnownOrderAnalysis {
  index: VersionIndex;
  unordered: UnorderedRuns;
  graph: DependencyGraph;
  budget: SearchBudget;
  serialOrders: Map<number, TopologicalSort>;
  cores: Map<number, CyclicCore>;
  missedWrites: Map<string, MissedWrite[]>;
}

export function createKnownOrderAnalysis(index: VersionIndex, budget: SearchBudget): KnownOrderAnalysis {
  const unordered = findUnorderedRuns(index);
  const graph = buildKnownOrderGraph(index, unordered);
  return { index, unordered, graph, budget, serialOrders: new Map(), cores: new Map(), missedWrites: new Map() };
}

/** Whether a valid order exists. If `isPoints` is set, `order` lists begins and commits instead of transactions. */
export type OrderSearchResult = { holds: false } | { holds: true; order: Int32Array; isPoints: boolean };

export const DATA_DEPENDENCIES = EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw;
const MASKS: Record<ClientOrder, number> = { none: 0, session: EDGE_TYPE.so, 'real-time': EDGE_TYPE.so | EDGE_TYPE.rt };

/** The edge types that make up S (see levels.ts) at a level. */
export function clientOrderMask({ index }: KnownOrderAnalysis, level: IsolationLevel): number {
  return MASKS[clientOrderOf(level, index.transactions.enforcesSessionOrder)];
}

/** Searches for an order that satisfies the level's definition in levels.ts. Direct anomalies are not considered. */
export function findOrderForLevel(analysis: KnownOrderAnalysis, level: IsolationLevel): OrderSearchResult {
  const { index, graph, budget } = analysis;
  const { family } = ISOLATION_LEVELS[level];
  const orderMask = clientOrderMask(analysis, level);
  const serial = serialOrderOf(analysis, orderMask);
  if (serial.isComplete) return { holds: true, order: serial.order, isPoints: false };
  if (family === 'serializable') return { holds: false };
  if (family === 'snapshot-isolation' || family === 'prefix') {
    const points = sortPoints(graph, family, DATA_DEPENDENCIES | EDGE_TYPE.sw | orderMask, index, budget);
    return points.isComplete ? { holds: true, order: points.order, isPoints: true } : { holds: false };
  }
  const commits = sortTransactions(graph, EDGE_TYPE.ww | EDGE_TYPE.wr | orderMask, index, budget);
  if (!commits.isComplete || missedWritesOf(analysis, family, orderMask).length > 0) return { holds: false };
  return { holds: true, order: commits.order, isPoints: false };
}

function serialOrderOf(analysis: KnownOrderAnalysis, orderMask: number): TopologicalSort {
  const { serialOrders, graph, index, budget } = analysis;
  return serialOrders.getOrInsertComputed(orderMask, () =>
    sortTransactions(graph, DATA_DEPENDENCIES | orderMask, index, budget),
  );
}

export function cyclicCoreOf(analysis: KnownOrderAnalysis, orderMask: number): CyclicCore {
  const { cores, graph, index, budget } = analysis;
  return cores.getOrInsertComputed(orderMask, () =>
    buildCyclicCore(graph, DATA_DEPENDENCIES | orderMask, index, serialOrderOf(analysis, orderMask), budget),
  );
}

/** Returns the stale reads that `read-atomic` or `causal` forbids, in addition to cycles of ww, wr and `so`. */
export function missedWritesOf(analysis: KnownOrderAnalysis, family: LevelFamily, orderMask: number): MissedWrite[] {
  if (family !== 'read-atomic' && family !== 'causal') return [];
  const { missedWrites, index, budget } = analysis;
  return missedWrites.getOrInsertComputed(`${family} ${orderMask}`, () => {
    const core = cyclicCoreOf(analysis, orderMask);
    return family === 'causal'
      ? findCausalViolations(core, index, budget)
      : findFracturedReads(core, index, orderMask !== 0, budget);
  });
}

/**
 * Whether the unread versions still need an order. Snapshot isolation needs one, because writers of a key must not
 * overlap.
 */
export function dependsOnUnreadOrder(
  { graph }: KnownOrderAnalysis,
  level: IsolationLevel,
  { isPoints }: OrderSearchResult & { holds: true },
): boolean {
  return isPoints && ISOLATION_LEVELS[level].family === 'snapshot-isolation' && graph.size > graph.transactions;
}
