import { type CallLog, callLogOf, type RegisterAccess } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { OBJECT_KINDS, type ObjectKind, type ObjectLog, objectLogOf } from '../../../src/history/object-log.js';
import { traitsOf } from '../../../src/history/traits.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import { MICRO_OP, TX_OUTCOME, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';
import { describeAmbiguousInitialValue } from '../../../src/history/transactions/preloaded.js';
import { type Checker, type Findings, safetyRules, type TimeBudget } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, uncheckedFindings, unsupportedFindings } from '../../base/findings.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { checkOpenBankOrder } from '../../engines/bank/linearization/check.js';
import { findUnparsedResults } from '../../engines/bank/linearization/client-operations.js';
import { adviseOnJepsenBank } from '../../engines/bank/linearization/explain.js';
import { partitionBankOperations } from '../../engines/bank/linearization/partitions.js';
import { certifyLinearization, checkPartitions } from '../../engines/order/check.js';
import { checkInterpretations } from '../../engines/order/interpretations.js';
import { requireObjectObservation, requireObservation } from '../../engines/order/observations.js';
import { DEFAULT_SEARCH_LIMITS } from '../../engines/order/take-turns.js';
import { partitionQueueLog } from '../../engines/queues/check.js';
import { partitionRegisterLog } from '../../engines/registers/check.js';
import { checkMultiRegisterCalls } from '../../engines/registers/multi-register.js';
import { reportAnomaly } from '../../engines/transactions/report-anomaly.js';
import { checkUnknownOrder } from '../../engines/transactions/unknown-order/check.js';
import { isOpenBank } from '../../evidence/calls/operation-fields.js';
import { describeMismatchedReply } from '../../evidence/calls/transaction-replies.js';
import { readRecordedObjects } from '../../evidence/workloads/recorded-objects.js';

/** The values of the `model` option, with their descriptions. */
export const OBJECT_MODELS = {
  bank: 'accounts with transfers and balance reads',
  register: 'registers with read, write and compare-and-set',
  map: 'strings by key, with get, put and append',
  'multi-register': 'transactions that read and write several registers',
  mutex: 'a lock that one client holds at a time',
  queue: 'a first-in, first-out queue',
};

/**
 * Checks that a concurrent object behaves as if each operation took effect at one instant between its invocation and
 * its response (Herlihy and Wing 1990). It uses only the clients' requests and results.
 */
export const linearizability: Checker = {
  name: 'linearizability',
  says: 'operations have a sequential order that explains every result and respects real time',
  rules: safetyRules({
    'no-order': 'every operation takes effect at one instant between its invocation and its response',
    'reported-order':
      'if a bank reports positions or versions, that order respects real time and explains every result',
  }),
  needs: { operations: 'a completed operation' },
  evidence: 'the history recorded the results of client operations',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: { model: { description: 'the kind of object under test', enum: Object.keys(OBJECT_MODELS) } },
  },
  check,
};

function check(history: History, { model }: Record<string, unknown>, timeLimit?: TimeBudget): Findings {
  if (isOpenBank(history.header) && (model ?? 'bank') === 'bank') return checkOpenBankOrder(history, timeLimit);
  const findings = createFindings(history);
  const log = objectLogOf(history);
  if (model === 'multi-register') return checkMultiRegister(findings, timeLimit);
  if (log === undefined && model === 'bank') {
    for (const why of findUnparsedResults(history))
      findings.unjudged('no-order', 'incomplete-history', why, 'unread-line');
    const partitions = partitionBankOperations(history);
    const witnesses = checkPartitions(partitions, findings, timeLimit);
    const completedTasks = partitions.flatMap(({ tasks }) => tasks.filter(({ end }) => end !== undefined));
    if (!completedTasks.some(({ op }) => op.is === 'read'))
      findings.warn('no balance was checked because the history has no linearizable read; only transfers were ordered');
    // The verifier models Jepsen's bank test, but not the recency guarantees of a system's spec.
    const isJepsenBank = history.header.host === 'import' && history.header.spec.totals !== undefined;
    const certificate = isJepsenBank ? certifyLinearization('bank', witnesses) : undefined;
    const result = findings.done({ operations: completedTasks.length, objects: partitions.length }, certificate);
    if (result.violations.length === 0 || history.header.spec.totals === undefined) return result;
    return { ...result, warnings: [...(result.warnings ?? []), adviseOnJepsenBank(history.header)] };
  }
  if (log === undefined && traitsOf(history.header.spec).hasOwnOperations && Object.hasOwn(OBJECT_KINDS, String(model)))
    return checkRecordedObjects(history, model as ObjectKind, timeLimit);
  if (log === undefined) {
    const why = model === undefined ? 'no model was given' : `the history has no operations on a ${model}`;
    return unsupportedFindings(linearizability, `${why}; to check a bank, use the model "bank"`);
  }
  if (model !== undefined && model !== log.kind)
    return unsupportedFindings(linearizability, `the history has operations on a ${log.kind}, not on a ${model}`);
  const checked = checkInterpretations(log, (interpreted) => checkObjectLog(history, interpreted, timeLimit));
  return requireObjectObservation(checked, log);
}

function checkRecordedObjects(history: History, kind: ObjectKind, timeLimit?: TimeBudget): Findings {
  const log = readRecordedObjects(history, kind);
  if ('unsupported' in log) return unsupportedFindings(linearizability, log.unsupported);
  // The verifier reads objects only from imported logs, so it could not check a certificate.
  const { certificate: _, ...findings } = checkInterpretations(log, (one) => checkObjectLog(history, one, timeLimit));
  return requireObjectObservation(findings, log);
}

function checkObjectLog(history: History, log: ObjectLog, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const partition = log.kind === 'queue' ? partitionQueueLog : partitionRegisterLog;
  const witnesses = checkPartitions(partition(history, log), findings, timeLimit);
  const operations = log.end.reduce((count, end) => count + Number(end >= 0), 0);
  // An object that the zone test has decided has no partition, and so no witness.
  const isComplete = witnesses?.length === log.keys.length;
  // A certificate names operations by their invocations, which the dequeues of a drain share.
  const hasDrains = log.kind === 'queue' && log.invoke.some((event, index) => event === log.invoke[index - 1]);
  const certificate = isComplete && !hasDrains ? certifyLinearization(log.kind, witnesses) : undefined;
  return findings.done({ operations, objects: log.keys.length }, certificate);
}

/** Register transactions, each taken as one operation, are linearizable exactly when they are strictly serializable. */
function checkMultiRegister(findings: FindingsBuilder, timeLimit?: TimeBudget): Findings {
  const budget = createSearchBudget(
    timeLimit === undefined ? DEFAULT_SEARCH_LIMITS.steps : undefined,
    undefined,
    timeLimit?.isOver,
  );
  const { history } = findings;
  const mismatch = describeMismatchedReply(history);
  if (mismatch !== undefined) return uncheckedFindings(linearizability, 'bad-evidence', mismatch);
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
      linearizability,
      `${why}; the model "multi-register" requires transactions that read and write registers`,
    );
  if (!log.hasRealTime) return unsupportedFindings(linearizability, 'the log does not record real time');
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
