/**
 * The engine for transactions whose log shows the order of each key's versions, as lists and version numbers do. All dependencies
 * follow from that order, so a level is decided by looking for cycles, as in Elle:
 *
 *     a: append x 1, append y 1
 *     b: append x 2, append y 2
 *     c: r x [1 2], r y [2 1]        x shows a -ww-> b, and y shows b -ww-> a: a cycle that every level forbids (G0)
 *
 * 1. index-lists.ts or index-versioned.ts finds the version orders, and the anomalies that need no cycle.
 * 2. dependencies.ts builds the graph, and analysis.ts sorts it. A complete order proves the level.
 * 3. Otherwise find-cycles.ts finds the shortest forbidden cycles, and visibility.ts the missed writes of the weaker levels.
 * 4. If the log leaves a writer or a part of a version order open, a pass counts only once ambiguity/ has resolved that.
 * 5. certify.ts turns the order or the cycle into a certificate.
 */

import type { Certificate } from '../../../../src/history/certificate.js';
import type { Transactions } from '../../../../src/history/transactions/model.js';
import { BudgetExhaustedError, type SearchBudget } from '../../../base/search-budget.js';
import { levelForbids } from '../anomalies.js';
import { type IsolationLevel, levelImplies } from '../levels.js';
import { checkOtherLevels } from '../other-levels.js';
import { MAX_VERIFIABLE_TRANSACTIONS } from '../pair-certificate.js';
import { type IsolationAnomaly, type IsolationResult, noCertificate } from '../result.js';
import { resolveAmbiguity, violateInIsolation } from './ambiguity/resolve.js';
import {
  createKnownOrderAnalysis,
  dependsOnUnreadOrder,
  findOrderForLevel,
  type KnownOrderAnalysis,
  type OrderSearchResult,
} from './analysis.js';
import { certifyKnownOrderFailure, certifyKnownOrderPass } from './certify.js';
import { dropNonRepeatableReadCycles, findCycleAnomalies } from './find-cycles.js';
import { indexListLog } from './index-lists.js';
import { indexVersionedLog } from './index-versioned.js';

/**
 * Checks a log whose version order is observable (`append`, `versioned`) against the definitions in levels.ts. A
 * serializable log takes linear time. For other logs, the extra checks of the weaker levels run only on the cyclic part
 * of the graph.
 */
export function checkKnownOrder(
  transactions: Transactions,
  level: IsolationLevel,
  budget: SearchBudget,
): IsolationResult {
  const analysis = createKnownOrderAnalysis(
    transactions.model === 'append' ? indexListLog(transactions) : indexVersionedLog(transactions),
    budget,
  );
  const counts = countsOf(analysis);
  const direct = analysis.index.anomalies
    .filter(({ rule }) => levelForbids(level, rule))
    .map((a) => renameForLevel(a, level));
  let anomalies: IsolationAnomaly[] = direct;
  try {
    const found = findOrderForLevel(analysis, level);
    if (!found.holds)
      anomalies = [
        ...direct,
        ...dropNonRepeatableReadCycles(direct, findCycleAnomalies(analysis, level, counts), transactions),
      ];
    if (anomalies.length > 0) {
      const steps = Math.min(analysis.budget.steps, 1e6 + OTHER_LEVEL_STEPS_PER_EDGE * analysis.graph.to.length);
      const holds = checkOtherLevels(level, transactions, (other) => {
        return checkOtherLevel({ ...analysis, budget: { ...analysis.budget, steps } }, other);
      });
      return { anomalies, certificate: certifyKnownOrderFailure(analysis.index, level, anomalies), counts, holds };
    }
    if (found.holds) return confirmPass(analysis, level, found, counts);
    const why = 'no valid order exists, but the search found no cycle to report';
    return { anomalies, unknown: { reason: 'budget', why }, certificate: noCertificate(level, why), counts };
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    const why = `the budget ran out while ${error.message}`;
    const certificate =
      anomalies.length > 0 ? certifyKnownOrderFailure(analysis.index, level, anomalies) : noCertificate(level, why);
    return { anomalies, unknown: { reason: 'budget', why }, certificate, counts };
  }
}

function countsOf({ index, graph }: KnownOrderAnalysis): Record<string, number> {
  const { transactions, committed } = index;
  let committedCount = 0;
  for (const isCommitted of committed) committedCount += isCommitted;
  return {
    'took effect': committedCount,
    keys: transactions.keys,
    versions: index.order.length,
    edges: graph.to.length,
  };
}

/**
 * A forked version chain is a lost update. Levels that allow lost updates still need one version order, and report
 * that.
 */
function renameForLevel<A extends IsolationAnomaly>(anomaly: A, level: IsolationLevel): A {
  const isAllowed = anomaly.rule === 'lost-update' && !levelImplies(level, 'snapshot-isolation');
  return isAllowed ? { ...anomaly, rule: 'incompatible-order' } : anomaly;
}

function confirmPass(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  found: OrderSearchResult & { holds: true },
  counts: Record<string, number>,
): IsolationResult {
  const { index } = analysis;
  const isUnambiguous = index.ambiguity === '' && !dependsOnUnreadOrder(analysis, level, found);
  const resolved = isUnambiguous ? { ...found, index } : resolveAmbiguity(analysis, level);
  if (resolved !== undefined && 'order' in resolved)
    return certifyKnownOrderPass(resolved.index, level, resolved, counts);
  if (resolved !== undefined) {
    const anomalies: IsolationAnomaly[] = [{ rule: 'no-order', transactions: resolved.transactions }];
    return { anomalies, certificate: certifyExhausted(analysis, level, resolved.transactions), counts };
  }
  const why =
    index.ambiguity ||
    'several transactions made unread final writes to a key, and the search found no valid order for them';
  return { anomalies: [], unknown: { reason: 'ambiguous', why }, certificate: noCertificate(level, why), counts };
}

/** After a failure, the budget for checking each other level, in steps per edge. */
const OTHER_LEVEL_STEPS_PER_EDGE = 100;

/** Whether another level holds, or undefined if that cannot be decided cheaply. */
function checkOtherLevel(analysis: KnownOrderAnalysis, level: IsolationLevel): boolean | undefined {
  const { anomalies, ambiguity } = analysis.index;
  if (anomalies.some(({ rule }) => levelForbids(level, rule))) return false;
  try {
    const found = findOrderForLevel(analysis, level);
    if (!found.holds || (ambiguity === '' && !dependsOnUnreadOrder(analysis, level, found))) return found.holds;
    const resolved = resolveAmbiguity(analysis, level);
    return resolved && 'order' in resolved;
  } catch (error) {
    if (error instanceof BudgetExhaustedError) return undefined;
    throw error;
  }
}

/** Certifies that no order exists. This is possible only if the involved transactions are few and fail in isolation. */
function certifyExhausted(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  involved: readonly number[],
): Certificate {
  const { transactions } = analysis.index;
  if (transactions.model !== 'append')
    return noCertificate(
      level,
      'every assignment of versions to indeterminate writes failed, which a certificate cannot express',
    );
  if (involved.length > MAX_VERIFIABLE_TRANSACTIONS)
    return noCertificate(
      level,
      `no order is valid, but the proof involves more than ${MAX_VERIFIABLE_TRANSACTIONS} transactions`,
    );
  if (!violateInIsolation(analysis, level, involved))
    return noCertificate(
      level,
      'no order is valid, but the involved transactions could not be shown to fail without the rest of the log',
    );
  return { kind: 'exhausted', level, transactions: [...involved] };
}
