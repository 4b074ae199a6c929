import { createSubBudget, type SearchBudget } from '../../../../base/search-budget.js';
import { indexReadsFrom } from '../reads-from.js';
import { createOrderingProblem, type OrderingProblem } from './problem.js';
import { searchPointOrder } from './search.js';

/** Larger histories are not minimized. */
const MAX_TRANSACTIONS = 200;
const STEPS_PER_TRIAL = 1_000_000;

/**
 * Shrinks a problem that has no valid order. It repeatedly removes a transaction that no other reads from, as long as
 * the rest still has no order. Returns all transactions if the history is too large.
 *
 *     a, b, c, d has no order, and neither has a, b, c, but any two of those have one     a, b, c
 */
export function minimizeUnorderable({ index, family, order }: OrderingProblem, budget: SearchBudget): number[] {
  const { log, bySession } = index;
  const kept = index.committed.slice();
  const transactions = () => [...bySession].filter((t) => kept[t] === 1).sort((a, b) => a - b);
  if (bySession.length > MAX_TRANSACTIONS || log.count > MAX_TRANSACTIONS * 10) return transactions();
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const t of transactions().reverse()) {
      if (isReadFrom(t)) continue;
      kept[t] = 0;
      if (hasNoOrder()) isSmaller = true;
      else kept[t] = 1;
    }
  }
  return transactions();

  function isReadFrom(t: number): boolean {
    const { readFirst, readFrom } = index;
    return transactions().some((other) => readFrom.subarray(readFirst[other]!, readFirst[other + 1]!).includes(t));
  }

  function hasNoOrder(): boolean {
    const subBudget = createSubBudget(budget, Math.min(STEPS_PER_TRIAL, budget.steps));
    const found = searchPointOrder(
      createOrderingProblem(indexReadsFrom(log, kept), family, order, subBudget),
      subBudget,
    );
    return found.points === undefined && !found.isOutOfBudget;
  }
}
