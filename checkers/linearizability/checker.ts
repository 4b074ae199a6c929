import type { History } from '../../src/history/history.js';
import { objectLogOf } from '../../src/history/object-log.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import { TX_OUTCOME } from '../../src/history/transactions/model.js';
import { describeAmbiguousInitialValue } from '../../src/history/transactions/preloaded.js';
import { type Checker, type Findings, safetyRules, type TimeBudget } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';
import { BudgetExhaustedError, createSearchBudget, type SearchBudget } from '../core/search-budget.js';
import { reportAnomaly } from '../serializability/report-anomaly.js';
import { checkUnknownOrder } from '../serializability/unknown-order/check.js';
import { findUnparsedResults, partitionBankOperations } from './accounts.js';
import { minimizeCounterexample } from './minimize.js';
import { createObjectPartition, groupOperationsByObject } from './objects.js';
import { type ObjectPartition, searchLinearization } from './search.js';
import { findZoneConflicts } from './zones.js';

/** What kinds of objects there are. */
export const OBJECT_MODELS = {
  bank: 'accounts that pay each other, and what clients are told of them',
  register: 'values that are read, written, and replaced if they are what somebody expects',
  map: 'texts by key, which are read, replaced, and made longer',
  'multi-register': 'registers of which a transaction reads and writes several',
  mutex: 'a lock that one client holds at a time',
  queue: 'first in, first out',
};

/**
 * Whether an object that many clients use at the same time behaves as if each operation took effect at one moment between its
 * question and its answer (Herlihy and Wing 1990), judged on what clients asked and were told alone.
 */
export const linearizability: Checker = {
  name: 'linearizability',
  says: 'operations have an order that explains every answer, and no answer comes before its question',
  rules: safetyRules({ 'no-order': 'every operation takes effect at one moment between its question and its answer' }),
  needs: { operations: 'an operation of which somebody was told how it ended' },
  evidence: 'clients are told how their operations ended',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: { model: { description: 'what kind of object it is', enum: Object.keys(OBJECT_MODELS) } },
  },
  check,
};

function check(history: History, { model }: Record<string, unknown>, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const budget = createSearchBudget(timeLimit === undefined ? DEFAULT_STEPS : undefined, undefined, timeLimit?.isOver);
  const checkOne = <State, Op>(partition: ObjectPartition<State, Op>) => checkPartition(partition, findings, budget);
  const log = objectLogOf(history);
  if (model === 'multi-register') return checkMultiRegister(findings, budget);
  if (log === undefined && model === 'bank') {
    for (const why of findUnparsedResults(history)) findings.unjudged('no-order', 'incomplete-history', why);
    const partitions = partitionBankOperations(history);
    for (const partition of partitions) checkOne(partition);
    const completedTasks = partitions.flatMap(({ tasks }) => tasks.filter(({ end }) => end !== undefined));
    if (!completedTasks.some(({ op }) => op.is === 'read'))
      findings.warn('no balance was compared, as no read promises the latest one: only payments were put in order');
    return findings.done({ operations: completedTasks.length, objects: partitions.length });
  }
  if (log === undefined) {
    const why =
      model === undefined ? 'nobody has said what kind of object it is' : `there are no operations on a ${model}`;
    return unsupportedFindings(linearizability, `${why}; a bank is judged by the model bank`);
  }
  if (model !== undefined && model !== log.kind)
    return unsupportedFindings(linearizability, `its operations are those of a ${log.kind}, and not of a ${model}`);

  const { conflicts, isExact } = log.kind === 'register' ? findZoneConflicts(log) : { conflicts: [], isExact: false };
  const conflictByObject = new Map(conflicts.map((conflict) => [log.object[conflict[0]], conflict]));
  const indexesByObject = isExact && conflicts.length === 0 ? [] : groupOperationsByObject(log);
  for (const [object, indexes] of indexesByObject.entries()) {
    const conflict = conflictByObject.get(object);
    // Where the start would explain the few that clash, all that went on has to be looked at.
    const needsFullSearch =
      conflict === undefined ? !isExact : checkOne(createObjectPartition(history, log, object, conflict));
    if (needsFullSearch) checkOne(createObjectPartition(history, log, object, indexes));
  }
  const operations = log.end.reduce((count, end) => count + Number(end >= 0), 0);
  return findings.done({ operations, objects: log.keys.length });
}

/** Transactions on registers are linearizable, each as one operation on all of its registers, if they are strictly serializable. */
function checkMultiRegister(findings: FindingsBuilder, budget: SearchBudget): Findings {
  const { history } = findings;
  const log = transactionsOf(history);
  const why = 'unsupported' in log ? log.unsupported : 'its transactions are those of lists';
  if ('unsupported' in log || log.model === 'append')
    return unsupportedFindings(
      linearizability,
      `${why}; a multi-register takes transactions that read and write values`,
    );
  if (!log.hasRealTime) return unsupportedFindings(linearizability, 'the log does not tell real time');
  if (log.assumedInitialValue !== undefined)
    findings.unjudged('no-order', 'ambiguous', describeAmbiguousInitialValue(log.assumedInitialValue));
  const { anomalies, unknown } = checkUnknownOrder(log, 'strict-serializable', budget);
  for (const anomaly of anomalies)
    reportAnomaly(anomaly, history, log, { tell: (_, explain) => findings.tell('no-order', explain) });
  if (unknown !== undefined) findings.unjudged('no-order', unknown.reason, unknown.why);
  const operations = log.outcome.reduce((count, outcome) => count + Number(outcome === TX_OUTCOME.ok), 0);
  return findings.done({ operations, objects: log.keys });
}

/** About a minute of work. */
const DEFAULT_STEPS = 1e8;

/** Most logs that have an order have one of the first ways that come to mind. */
const BEAM_WIDTH = 4;

/** Other operations that are shown of those without which there would be an order. */
const MAX_RELATED_OPERATIONS = 8;

/** Whether there is an order. */
function checkPartition<State, Op>(
  partition: ObjectPartition<State, Op>,
  findings: FindingsBuilder,
  budget: SearchBudget,
): boolean {
  const { subject, model, tasks, noInitialState, ambiguity } = partition;
  if (noInitialState !== undefined) {
    const { why, rows } = noInitialState;
    if (rows.length > 0) findings.violation('no-order', why, step('this was told', ...rows));
    else findings.unjudged('no-order', 'ambiguous', why);
    return false;
  }
  try {
    let stuck = searchLinearization(model, tasks, budget, BEAM_WIDTH);
    if (stuck?.wasPruned) stuck = searchLinearization(model, tasks, budget);
    if (stuck === undefined) return true;
    if (ambiguity !== undefined) {
      findings.unjudged('no-order', 'ambiguous', ambiguity);
      return false;
    }
    const { operation } = stuck.task;
    const others = minimizeCounterexample(model, tasks, stuck).filter((task) => task.operation !== operation);
    const related = others
      .slice(0, MAX_RELATED_OPERATIONS)
      .map((task) => step(`beside it: ${partition.format(task)}`, task.invoke, task.end ?? -1));
    findings.violation('no-order', ...partition.explain(stuck), ...related);
  } catch (error) {
    if (!(error instanceof BudgetExhaustedError)) throw error;
    findings.unjudged('no-order', 'budget', `of the operations on ${subject}, ${error.message}`);
  }
  return false;
}
