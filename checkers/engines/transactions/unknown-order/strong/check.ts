/**
 * Deciding these levels is NP-complete, so cheap attempts come first. A strategy may add constraints that the level lacks, such as
 * real-time order. An order that it finds proves the level, but its failure proves nothing. A window is a small part of the log,
 * so it can only refute the level. An order lists points: a begin and a commit for each transaction, or one point under
 * `serializable`.
 */

import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { BudgetExhaustedError, createSubBudget, type SearchBudget } from '../../../../base/search-budget.js';
import type { ClientOrder, IsolationLevel } from '../../levels.js';
import { toSerialPoints } from '../../points.js';
import type { IsolationAnomaly, IsolationResult } from '../../result.js';
import { certifyUnknownOrderFailure } from '../certify.js';
import { findNonRepeatableReads } from '../non-repeatable-reads.js';
import type { ReadsFromIndex } from '../reads-from.js';
import { checkWindow } from './check-window.js';
import { commitPoint, createOrderingProblem, type OrderingProblem, transactionOfPoint } from './problem.js';
import { solveOrderingProblem } from './solve.js';
import { CHEAP_STRATEGIES, COSTLY_STRATEGIES, type SearchStrategy, searchWithStrategy } from './strategies.js';
import { validatePointOrder } from './validate-order.js';

/** Window sizes to try, in transactions on each side of those at which the search got stuck. */
const WINDOW_RADII = [30, 300, 3000];

/**
 * The share of the remaining budget to spend on looking for a serial order when the level is weaker than
 * `serializable`.
 */
const SERIAL_BUDGET_SHARE = 0.7;

/**
 * Checks `prefix`, `snapshot-isolation`, `serializable` and their qualified forms. It first searches for an order that
 * respects more of real time than the level requires. It then checks windows around the place where that search got
 * stuck. Finally it solves the whole problem within the budget.
 */
export function checkStrongLevel(
  index: ReadsFromIndex,
  level: IsolationLevel,
  family: OrderingProblem['family'],
  order: ClientOrder,
  budget: SearchBudget,
  counts: Record<string, number>,
): IsolationResult {
  const problem = createOrderingProblem(index, family, order, budget);
  const directAnomalies = [...index.directAnomalies, ...findNonRepeatableReads(index), ...problem.directAnomalies];
  if (directAnomalies.length > 0) return failed(directAnomalies);

  const isTimed = order !== 'real-time' && hasRealTimeEdges(index);
  let stuck: readonly number[] = [];
  for (const strategy of isTimed ? CHEAP_STRATEGIES : [{} as SearchStrategy]) {
    const found = searchWithStrategy(problem, strategy, budget);
    if (found.points !== undefined) return passed(found.points);
    if (strategy.isSerial !== true) stuck = found.stuck;
  }
  for (const radius of WINDOW_RADII) {
    const anomalies = checkWindow(problem, stuck, radius, budget);
    if (anomalies.length > 0) return failed(anomalies);
  }
  for (const strategy of isTimed ? COSTLY_STRATEGIES : []) {
    const { points } = searchWithStrategy(problem, strategy, budget);
    if (points !== undefined) return passed(points);
  }
  const serial = family === 'serializable' ? undefined : findSerialOrder();
  if (serial !== undefined) return passed(toSerialPoints(serial));
  const found = solveOrderingProblem(problem, budget);
  counts.edges = problem.graph.edges;
  return found instanceof Int32Array ? passed(found) : failed(found);

  /** A serial order satisfies every weaker level too. */
  function findSerialOrder(): Int32Array | undefined {
    const subBudget = createSubBudget(budget, budget.steps * SERIAL_BUDGET_SHARE);
    budget.steps -= subBudget.steps;
    try {
      const serialProblem = createOrderingProblem(index, 'serializable', order, subBudget);
      const points = serialProblem.directAnomalies.length > 0 ? [] : solveOrderingProblem(serialProblem, subBudget);
      return points instanceof Int32Array ? points : undefined;
    } catch (error) {
      if (!(error instanceof BudgetExhaustedError)) throw error;
      return undefined;
    } finally {
      budget.steps += Math.max(0, subBudget.steps);
    }
  }

  function failed(anomalies: IsolationAnomaly[]): IsolationResult {
    return { anomalies, certificate: certifyUnknownOrderFailure(index, level, anomalies), counts };
  }

  function passed(order: Int32Array): IsolationResult {
    const flaw = validatePointOrder(problem, order);
    if (flaw !== undefined) throw new Error(`internal error: the order found for ${level} is invalid: ${flaw}`);
    return { anomalies: [], certificate: certify(order), counts };
  }

  function certify(order: Int32Array): IsolationResult['certificate'] {
    if (family === 'snapshot-isolation') return { kind: 'begin-commit-order', level, points: [...order] };
    const transactions: number[] = [];
    for (const node of order) {
      const t = transactionOfPoint(problem, node);
      if (node === commitPoint(problem, t)) transactions.push(t);
    }
    return { kind: family === 'prefix' ? 'commit-order' : 'order', level, transactions };
  }
}

/** Whether some transaction is known to have completed before another was invoked. */
function hasRealTimeEdges({ log, bySession }: ReadsFromIndex): boolean {
  let ended = Infinity;
  let begun = -1;
  for (const t of bySession) {
    if (log.outcome[t] === TX_OUTCOME.ok && log.completed[t]! >= 0) ended = Math.min(ended, log.completed[t]!);
    begun = Math.max(begun, log.invoked[t]!);
  }
  return log.hasRealTime && ended < begun;
}
