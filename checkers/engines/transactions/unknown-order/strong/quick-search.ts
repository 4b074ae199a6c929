import { BudgetExhaustedError, createSubBudget, type SearchBudget } from '../../../../base/search-budget.js';
import type { OrderingProblem } from './problem.js';
import { saturateConstraints } from './saturate.js';
import { type PointSearchResult, searchPointOrder } from './search.js';

const STEPS_PER_POINT = 300;
/** The share of the remaining budget that quickSearchWithSaturation may use. */
const SATURATION_BUDGET_SHARE = 0.3;

/** Searches for an order with a small budget. */
export function quickSearch(problem: OrderingProblem, budget: SearchBudget): PointSearchResult {
  return withSubBudget(budget, Math.min(problem.graph.nodes * STEPS_PER_POINT, budget.steps), (subBudget) =>
    searchPointOrder(problem, subBudget),
  );
}

/** Alternates one round of saturation with a quick search, because a few rounds are usually enough. */
export function quickSearchWithSaturation(problem: OrderingProblem, budget: SearchBudget): Int32Array | undefined {
  const { graph, directAnomalies } = problem;
  if (directAnomalies.length > 0) return undefined;
  return withSubBudget(budget, budget.steps * SATURATION_BUDGET_SHARE, (subBudget) => {
    try {
      for (let before = -1; before < graph.edges;) {
        before = graph.edges;
        if (!saturateConstraints(problem, subBudget, 1)) return undefined;
        const { points } = quickSearch(problem, subBudget);
        if (points !== undefined) return points;
      }
    } catch (error) {
      if (!(error instanceof BudgetExhaustedError)) throw error;
    }
    return undefined;
  });
}

function withSubBudget<T>(budget: SearchBudget, steps: number, work: (subBudget: SearchBudget) => T): T {
  const subBudget = createSubBudget(budget, steps);
  const result = work(subBudget);
  budget.steps -= steps - Math.max(0, subBudget.steps);
  return result;
}
