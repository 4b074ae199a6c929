import type { SearchBudget } from '../../../core/search-budget.js';
import type { ClientOrder } from '../../levels.js';
import { toSerialPoints } from '../../points.js';
import { createOrderingProblem, type OrderingProblem, type RealTimeScope } from './problem.js';
import { quickSearch, quickSearchWithSaturation } from './quick-search.js';
import type { PointSearchResult } from './search.js';

/** A look for an order that keeps more than it must: there are fewer of these, so that it is sooner found, and it does as well. */
export interface SearchStrategy {
  timed?: RealTimeScope;
  order?: ClientOrder;
  /** Of writers whose commits go by clocks that differ: by how many rows more than it lasted each may have come earlier or later. */
  slack?: number;
  /** Of whole transactions. */
  isSerial?: boolean;
  /** With what is forced. */
  saturates?: boolean;
}

/** Where the log tells real time, the cheap ones. */
export const CHEAP_STRATEGIES: readonly SearchStrategy[] = [
  { timed: 'all' },
  { timed: 'writers' },
  { timed: 'all', isSerial: true },
  { timed: 'writers', isSerial: true },
];

/** The others. Most databases keep the strict level too, and real time leaves little open. */
export const COSTLY_STRATEGIES: readonly SearchStrategy[] = [
  { order: 'real-time', saturates: true },
  { timed: 'writers', slack: 10 },
  { timed: 'writers', slack: 50 },
  { timed: 'writers', slack: 250 },
  { timed: 'writers', saturates: true },
  { timed: 'writers', slack: 250, saturates: true, isSerial: true },
  { timed: 'writers', slack: 250, saturates: true },
];

/** An order for a problem, in its points; or where that got stuck. */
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
