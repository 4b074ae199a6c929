import { BudgetExhaustedError, createSubBudget, type SearchBudget } from '../../../../base/search-budget.js';
import type { IsolationAnomaly } from '../../result.js';
import { indexReadsFrom } from '../reads-from.js';
import { createOrderingProblem, type OrderingProblem } from './problem.js';
import { solveOrderingProblem } from './solve.js';
import { createSubHistory, toOriginalIds } from './sub-history.js';

const STEPS_PER_TRANSACTION = 100_000;
const MAX_WINDOW_SIZE = 20_000;

/**
 * Checks only the transactions within `radius` of `centers`. This finds a local anomaly in a very large log quickly,
 * and gives a small proof. An empty result proves nothing about the whole log.
 *
 *     the search got stuck at transaction 500,000     transactions 499,970 to 500,030 alone contain a cycle
 */
export function checkWindow(
  { index, family, order }: OrderingProblem,
  centers: readonly number[],
  radius: number,
  budget: SearchBudget,
): IsolationAnomaly[] {
  const { log, committed } = index;
  const window = new Set<number>();
  for (const center of centers) {
    for (let t = Math.max(0, center - radius); t < Math.min(log.count, center + radius + 1); t++) {
      if (committed[t] === 1) window.add(t);
    }
    if (window.size > MAX_WINDOW_SIZE) break;
  }
  const subHistory = createSubHistory(
    log,
    [...window].sort((a, b) => a - b),
  );
  const steps = Math.min(STEPS_PER_TRANSACTION * window.size, budget.steps);
  const subBudget = createSubBudget(budget, steps);
  try {
    const found = solveOrderingProblem(
      createOrderingProblem(indexReadsFrom(subHistory.log), family, order, subBudget),
      subBudget,
    );
    return found instanceof Int32Array ? [] : found.map((anomaly) => toOriginalIds(subHistory, anomaly));
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    return [];
  } finally {
    budget.steps -= steps - Math.max(0, subBudget.steps);
  }
}
