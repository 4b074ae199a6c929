/**
 * The engine for transactions on registers, whose log does not show the order of a key's versions. Written values are unique, so it
 * does show whom each read read from (reads-from.ts). A level holds if some order of the commits explains all reads. Each read
 * constrains that order: any other write of its key that the reader must see comes before the one that it returned.
 *
 *     a: w x 1, w y 1
 *     b: w x 2, w y 2        c saw b and read x from a, so b commits before a.
 *     c: r x 1, r y 2        c saw a and read y from b, so a commits before b. The cycle violates read-atomic.
 *
 * Up to `causal`, the log alone says which writes a reader must see, so inferring the constraints decides the level (weak/). At the
 * stronger levels that depends on the order itself. strong/ infers what it can, and searches for the rest.
 */

import type { Transactions } from '../../../../src/history/transactions/model.js';
import { BudgetExhaustedError, createSubBudget, type SearchBudget } from '../../../base/search-budget.js';
import { clientOrderOf, ISOLATION_LEVELS, type IsolationLevel, levelImplies } from '../levels.js';
import { checkOtherLevels } from '../other-levels.js';
import type { IsolationResult } from '../result.js';
import { noCertificate } from '../result.js';
import { indexReadsFrom, type ReadsFromIndex } from './reads-from.js';
import { checkStrongLevel } from './strong/check.js';
import { checkWeakLevel } from './weak/check.js';

/**
 * Checks a log of registers with unique written values, in which the version order is not observable. The levels up to
 * `causal` take polynomial time (weak/). The stronger levels are NP-complete, and are searched within the budget
 * (strong/).
 */
export function checkUnknownOrder(
  transactions: Transactions,
  level: IsolationLevel,
  budget: SearchBudget,
): IsolationResult {
  const index = indexReadsFrom(transactions);
  const result = checkLevel(index, level, budget);
  if (result.anomalies.length === 0) return result;
  const holds = checkOtherLevels(level, transactions, (other) => {
    // Weaker levels and unqualified ones say most: `serializable` does not imply `prefix`. The rest get a short search.
    const isMain = levelImplies(level, other) || ISOLATION_LEVELS[other].family === other;
    const subBudget = createSubBudget(budget, Math.min(isMain ? OTHER_LEVEL_STEPS : MINOR_LEVEL_STEPS, budget.steps));
    if (!isMain && transactions.count > MAX_TRANSACTIONS_FOR_MINOR_LEVELS) return undefined;
    const before = subBudget.steps;
    const { anomalies, unknown } = checkLevel(index, other, subBudget);
    budget.steps -= before - Math.max(0, subBudget.steps);
    return unknown === undefined || anomalies.length > 0 ? anomalies.length === 0 : undefined;
  });
  return { ...result, holds };
}

/** After a failure, the budget for checking each other level. */
const OTHER_LEVEL_STEPS = 200_000_000;
const MINOR_LEVEL_STEPS = 2_000_000;
const MAX_TRANSACTIONS_FOR_MINOR_LEVELS = 10_000;

function checkLevel(index: ReadsFromIndex, level: IsolationLevel, budget: SearchBudget): IsolationResult {
  const transactions = index.log;
  const counts: Record<string, number> = {
    reads: index.readOp.length,
    writes: index.writeOp.length,
    transactions: index.bySession.length,
  };
  if (index.duplicateWrite !== undefined) {
    const [, secondWrite] = index.duplicateWrite;
    const name = `${transactions.keyName(transactions.key[secondWrite]!)} = ${transactions.valueName(transactions.version[secondWrite]!)}`;
    const why = `${name} was written twice, so a read of it cannot be matched to one write`;
    return { anomalies: [], unknown: { reason: 'precondition', why }, certificate: noCertificate(level, why), counts };
  }
  const { family } = ISOLATION_LEVELS[level];
  const order = clientOrderOf(level, transactions.enforcesSessionOrder);
  if (order === 'real-time' && !transactions.hasRealTime) {
    const why = `${level} requires real-time order, which the log does not record`;
    return {
      anomalies: index.directAnomalies,
      unknown: { reason: 'unsupported', why },
      certificate: noCertificate(level, why),
      counts,
    };
  }
  try {
    switch (family) {
      case 'read-committed':
      case 'read-atomic':
      case 'causal':
        return checkWeakLevel(index, level, family, order !== 'none', budget, counts);
      default:
        return checkStrongLevel(index, level, family, order, budget, counts);
    }
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    const why = `the budget ran out while ${error.message}`;
    return {
      anomalies: index.directAnomalies,
      unknown: { reason: 'budget', why },
      certificate: noCertificate(level, why),
      counts,
    };
  }
}
