import type { SearchBudget } from '../../../../base/search-budget.js';
import type { ClientOrder } from '../../levels.js';
import { toSerialPoints } from '../../points.js';
import { createOrderingProblem, type OrderingProblem, type RealTimeScope } from './problem.js';
import { quickSearch, quickSearchWithSaturation } from './quick-search.js';
import type { PointSearchResult } from './search.js';

/**
 * Extra constraints for a search. They shrink the search space, and an order that satisfies them also satisfies the
 * level.
 */
export interface SearchStrategy {
  timed?: RealTimeScope;
  order?: ClientOrder;
  /**
   * For databases that order commits by skewed clocks: the number of events by which a commit may deviate from real
   * time.
   */
  slack?: number;
  /** Search for a serial order. */
  isSerial?: boolean;
  /** Saturate the constraints between searches. */
  saturates?: boolean;
}

/** Tried first if the log records real time. */
export const CHEAP_STRATEGIES: readonly SearchStrategy[] = [
  { timed: 'all' },
  { timed: 'writers' },
  { timed: 'all', isSerial: true },
  { timed: 'writers', isSerial: true },
];

/** Tried after the windows. Most databases also satisfy the strict level, and real time leaves few choices. */
export const COSTLY_STRATEGIES: readonly SearchStrategy[] = [
  { order: 'real-time', saturates: true },
  { timed: 'writers', slack: 10 },
  { timed: 'writers', slack: 50 },
  { timed: 'writers', slack: 250 },
  { timed: 'writers', saturates: true },
  { timed: 'writers', slack: 250, saturates: true, isSerial: true },
  { timed: 'writers', slack: 250, saturates: true },
];

/** Returns an order of the problem's points, or the transactions at which the search got stuck. */
export function searchWithStrategy(
  problem: OrderingProblem,
  strategy: SearchStrategy,
  budget: SearchBudget,
): Pick<PointSearchResult, 'points' | 'stuck'> {
  const { timed, slack, order = problem.order, isSerial = false, saturates = false } = strategy;
  if (isSerial && problem.family === 'serializable') return { points: undefined, stuck: [] };
  const stricter = createOrderingProblem(
    problem.index,
    isSerial ? 'serializable' : problem.family,
    order,
    budget,
    timed,
    slack,
  );
  const found = saturates
    ? { points: quickSearchWithSaturation(stricter, budget), stuck: [] }
    : quickSearch(stricter, budget);
  const needsNoConversion = found.points === undefined || stricter.points === problem.points;
  return needsNoConversion ? found : { ...found, points: toSerialPoints(found.points!) };
}
