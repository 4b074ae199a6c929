import type { History } from '../src/history/history.js';
import { objectsOf } from '../src/history/objects.js';
import { transactionsOf } from '../src/history/transactions/of-history.js';
import { openStart } from '../src/history/transactions/preloaded.js';
import { OUTCOME } from '../src/history/transactions.js';
import { accountsOf, unreadIn } from './linearizability/accounts.js';
import { partOfObject, placesByObject } from './linearizability/objects.js';
import { type Part, searchOrder } from './linearizability/search.js';
import { smallestPart } from './linearizability/smallest-part.js';
import { clashesOf } from './linearizability/zones.js';
import { type Budget, createBudget, OutOfBudget } from './transactions/budget.js';
import { judgeRegisters } from './transactions/registers/judge.js';
import { tellAnomaly } from './transactions/tell.js';
import { type Checker, type Findings, type Patience, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported } from './verdict/findings.js';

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
  rules: safety({ 'no-order': 'every operation takes effect at one moment between its question and its answer' }),
  needs: { operations: 'an operation of which somebody was told how it ended' },
  evidence: 'clients are told how their operations ended',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: { model: { description: 'what kind of object it is', enum: Object.keys(OBJECT_MODELS) } },
  },
  check,
};

function check(history: History, { model }: Record<string, unknown>, patience?: Patience): Findings {
  const findings = createFindings(history);
  const budget = createBudget(patience === undefined ? STEPS : undefined, undefined, patience?.isOver);
  const judge = <State, Op>(part: Part<State, Op>) => judgePart(part, findings, budget);
  const log = objectsOf(history);
  if (model === 'multi-register') return judgeTransactions(findings, budget);
  if (log === undefined && model === 'bank') {
    for (const why of unreadIn(history)) findings.unjudged('no-order', 'incomplete-history', why);
    const parts = accountsOf(history);
    for (const part of parts) judge(part);
    const ended = parts.flatMap(({ tasks }) => tasks.filter(({ end }) => end !== undefined));
    if (!ended.some(({ op }) => op.is === 'read'))
      findings.warn('no balance was compared, as no read promises the latest one: only payments were put in order');
    return findings.done({ operations: ended.length, objects: parts.length });
  }
  if (log === undefined) {
    const why =
      model === undefined ? 'nobody has said what kind of object it is' : `there are no operations on a ${model}`;
    return unsupported(linearizability, `${why}; a bank is judged by the model bank`);
  }
  if (model !== undefined && model !== log.kind)
    return unsupported(linearizability, `its operations are those of a ${log.kind}, and not of a ${model}`);

  const { clashes, isExact } = log.kind === 'register' ? clashesOf(log) : { clashes: [], isExact: false };
  const clashOf = new Map(clashes.map((clash) => [log.object[clash[0]], clash]));
  const places = isExact && clashes.length === 0 ? [] : placesByObject(log);
  for (const [object, all] of places.entries()) {
    const clash = clashOf.get(object);
    // Where the start would explain the few that clash, all that went on has to be looked at.
    const isOpen = clash === undefined ? !isExact : judge(partOfObject(history, log, object, clash));
    if (isOpen) judge(partOfObject(history, log, object, all));
  }
  const operations = log.end.reduce((count, end) => count + Number(end >= 0), 0);
  return findings.done({ operations, objects: log.keys.length });
}

/** Transactions on registers are linearizable, each as one operation on all of its registers, if they are strictly serializable. */
function judgeTransactions(findings: FindingsBuilder, budget: Budget): Findings {
  const { history } = findings;
  const log = transactionsOf(history);
  const why = 'unsupported' in log ? log.unsupported : 'its transactions are those of lists';
  if ('unsupported' in log || log.model === 'append')
    return unsupported(linearizability, `${why}; a multi-register takes transactions that read and write values`);
  if (!log.hasRealTime) return unsupported(linearizability, 'the log does not tell real time');
  if (log.assumes !== undefined) findings.unjudged('no-order', 'ambiguous', openStart(log.assumes));
  const { anomalies, unknown } = judgeRegisters(log, 'strict-serializable', budget);
  for (const anomaly of anomalies)
    tellAnomaly(anomaly, history, log, { tell: (_, argue) => findings.tell('no-order', argue) });
  if (unknown !== undefined) findings.unjudged('no-order', unknown.reason, unknown.why);
  const operations = log.outcome.reduce((count, outcome) => count + Number(outcome === OUTCOME.ok), 0);
  return findings.done({ operations, objects: log.keys });
}

/** About a minute of work. */
const STEPS = 1e8;

/** Most logs that have an order have one of the first ways that come to mind. */
const BEAM = 4;

/** Other operations that are shown of those without which there would be an order. */
const SHOWN = 8;

/** Whether there is an order. */
function judgePart<State, Op>(part: Part<State, Op>, findings: FindingsBuilder, budget: Budget): boolean {
  const { about, model, tasks, unfounded, doubt } = part;
  if (unfounded !== undefined) {
    const { why, rows } = unfounded;
    if (rows.length > 0) findings.violation('no-order', why, step('this was told', ...rows));
    else findings.unjudged('no-order', 'ambiguous', why);
    return false;
  }
  try {
    let stuck = searchOrder(model, tasks, budget, BEAM);
    if (stuck?.isUnsure) stuck = searchOrder(model, tasks, budget);
    if (stuck === undefined) return true;
    if (doubt !== undefined) {
      findings.unjudged('no-order', 'ambiguous', doubt);
      return false;
    }
    const { operation } = stuck.task;
    const others = smallestPart(model, tasks, stuck).filter((task) => task.operation !== operation);
    const beside = others
      .slice(0, SHOWN)
      .map((task) => step(`beside it: ${part.spell(task)}`, task.invoke, task.end ?? -1));
    findings.violation('no-order', ...part.explain(stuck), ...beside);
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    findings.unjudged('no-order', 'budget', `of the operations on ${about}, ${error.message}`);
  }
  return false;
}
