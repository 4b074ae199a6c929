import { type CallLog, callLogOf, type RegisterAccess } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import { MICRO_OP, TX_OUTCOME, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';
import { describeAmbiguousInitialValue } from '../../../src/history/transactions/preloaded.js';
import type { Checker, Findings, TimeBudget } from '../../base/checker.js';
import { createFindings, uncheckedFindings, unsupportedFindings } from '../../base/findings.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { checkInterpretations } from '../../engines/order/interpretations.js';
import { requireObservation } from '../../engines/order/observations.js';
import { DEFAULT_SEARCH_LIMITS } from '../../engines/order/take-turns.js';
import { checkMultiRegisterCalls } from '../../engines/registers/multi-register.js';
import { reportAnomaly } from '../../engines/transactions/report-anomaly.js';
import { checkUnknownOrder } from '../../engines/transactions/unknown-order/check.js';
import { describeMismatchedReply } from '../../evidence/calls/transaction-replies.js';

/** Register transactions, each taken as one operation, are linearizable exactly when they are strictly serializable. */
export function checkMultiRegister(history: History, checker: Checker, timeLimit?: TimeBudget): Findings {
  const budget = createSearchBudget(
    timeLimit === undefined ? DEFAULT_SEARCH_LIMITS.steps : undefined,
    undefined,
    timeLimit?.isOver,
  );
  const findings = createFindings(history);
  const mismatch = describeMismatchedReply(history);
  if (mismatch !== undefined) return uncheckedFindings(checker, 'bad-evidence', mismatch);
  const log = transactionsOf(history);
  // A read does not identify its writer if a value is written twice, or may also be the initial value.
  const calls = callLogOf(history);
  const checkCalls = (all: CallLog) =>
    requireObservation(
      checkInterpretations(all, (interpreted) => checkMultiRegisterCalls(history, interpreted, timeLimit)),
      all.calls.some(({ input }) => (input as RegisterAccess[]).some(([action]) => action === 'r')),
      'read',
    );
  if (calls !== undefined && ('unsupported' in log || calls.start.is === 'free')) return checkCalls(calls);
  const why = 'unsupported' in log ? log.unsupported : 'the transactions append to lists';
  if ('unsupported' in log || log.model === 'append')
    return unsupportedFindings(
      checker,
      `${why}; the model "multi-register" requires transactions that read and write registers`,
    );
  if (!log.hasRealTime) return unsupportedFindings(checker, 'the log does not record real time');
  if (log.assumedInitialValue !== undefined)
    findings.unjudged(
      'no-order',
      'ambiguous',
      describeAmbiguousInitialValue(log.assumedInitialValue),
      'unstated-assumption',
    );
  const { anomalies, unknown } = checkUnknownOrder(log, 'strict-serializable', budget);
  // Transactions take nil for absent. Unless the user said so, an anomaly must not depend on that.
  if (anomalies.length > 0 && calls?.alternatives?.some(({ ignoresNilReads }) => ignoresNilReads)) {
    const interpreted = checkCalls(calls);
    if (interpreted.violations.length === 0) return interpreted;
  }
  for (const anomaly of anomalies)
    reportAnomaly(anomaly, history, log, {
      lazyViolation: (_, explain, describe) => findings.lazyViolation('no-order', explain, describe),
    });
  if (unknown !== undefined) findings.unjudged('no-order', unknown.reason, unknown.why);
  const operations = log.outcome.reduce((count, outcome) => count + Number(outcome === TX_OUTCOME.ok), 0);
  const hasRead = log.micro.some((micro, op) => micro === MICRO_OP.read && log.version[op] !== UNKNOWN_VERSION);
  return requireObservation(findings.done({ operations, objects: log.keys }), hasRead, 'read');
}
