import type { SearchBudget } from '../../core/search-budget.js';
import { buildCyclicCore, type CyclicCore } from '../graph/components.js';
import { type DependencyGraph, EDGE_TYPE } from '../graph/dependency-graph.js';
import { type ClientOrder, clientOrderOf, ISOLATION_LEVELS, type IsolationLevel, type LevelFamily } from '../levels.js';
import { buildKnownOrderGraph, findUnorderedRuns, type UnorderedRuns } from './dependencies.js';
import { sortPoints } from './sort-points.js';
import { sortTransactions, type TopologicalSort } from './sort-transactions.js';
import type { VersionIndex } from './version-index.js';
import { findCausalViolations, findFracturedReads, type MissedWrite } from './visibility.js';

/** One reading of the transactions, its graph, and what was found out about both. */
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

/** Whether a level holds, as far as orders go; and the order of transactions, or of begins and commits, that shows it. */
export type OrderSearchResult = { holds: false } | { holds: true; order: Int32Array; isPoints: boolean };

export const DATA_DEPENDENCIES = EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw;
const MASKS: Record<ClientOrder, number> = { none: 0, session: EDGE_TYPE.so, 'real-time': EDGE_TYPE.so | EDGE_TYPE.rt };

/** The kinds of edges that count as S at a level. */
export function clientOrderMask({ index }: KnownOrderAnalysis, level: IsolationLevel): number {
  return MASKS[clientOrderOf(level, index.transactions.enforcesSessionOrder)];
}

/** Whether a level holds by its definition in levels.ts. */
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
  let serial = analysis.serialOrders.get(orderMask);
  if (serial === undefined)
    analysis.serialOrders.set(
      orderMask,
      (serial = sortTransactions(analysis.graph, DATA_DEPENDENCIES | orderMask, analysis.index, analysis.budget)),
    );
  return serial;
}

/** Where the cycles are. */
export function cyclicCoreOf(analysis: KnownOrderAnalysis, orderMask: number): CyclicCore {
  let core = analysis.cores.get(orderMask);
  if (core === undefined) {
    core = buildCyclicCore(
      analysis.graph,
      DATA_DEPENDENCIES | orderMask,
      analysis.index,
      serialOrderOf(analysis, orderMask),
      analysis.budget,
    );
    analysis.cores.set(orderMask, core);
  }
  return core;
}

/** What a family rules out besides cycles of ww, wr and so. */
export function missedWritesOf(analysis: KnownOrderAnalysis, family: LevelFamily, orderMask: number): MissedWrite[] {
  if (family !== 'read-atomic' && family !== 'causal') return [];
  const cacheKey = `${family} ${orderMask}`;
  let missed = analysis.missedWrites.get(cacheKey);
  if (missed === undefined) {
    const core = cyclicCoreOf(analysis, orderMask);
    missed =
      family === 'causal'
        ? findCausalViolations(core, analysis.index, analysis.budget)
        : findFracturedReads(core, analysis.index, orderMask !== 0, analysis.budget);
    analysis.missedWrites.set(cacheKey, missed);
  }
  return missed;
}

/** Whether the order of unread versions still matters: to snapshot isolation, which lets no two writers of a key overlap. */
export function dependsOnUnreadOrder(
  { graph }: KnownOrderAnalysis,
  level: IsolationLevel,
  { isPoints }: OrderSearchResult & { holds: true },
): boolean {
  return isPoints && ISOLATION_LEVELS[level].family === 'snapshot-isolation' && graph.size > graph.transactions;
}
