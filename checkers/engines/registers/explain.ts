import type { History } from '../../../src/history/history.js';
import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Explanation, failingStep, step } from '../../base/findings.js';
import { clientOperationsOf, ENDED_FAIL } from '../../evidence/calls/operations.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import type { LinearizationFailure, TimedOp } from '../order/model.js';
import { NEVER } from './graph.js';
import type { RegisterOp, RegisterValue } from './model.js';
import { formatRegisterOp, formatRegisterValue, registerOpAt } from './operations.js';
import type { RegisterRefutation } from './refutation.js';

/** One register, lock or text of a log. */
export interface LoggedRegister {
  history: History;
  log: ObjectLog;
  subject: string;
  /** The indexes of all its operations in the log. */
  indexes: readonly number[];
}

type Task = TimedOp<RegisterOp>;

const MAX_STATES_SHOWN = 4;

/** Explains a failure of the general search, which knows the states. */
export function explainRegisterFailure(
  register: LoggedRegister,
  { task, states }: Pick<LinearizationFailure<RegisterValue, RegisterOp>, 'task' | 'states'>,
): Explanation {
  const source = findOverwrittenSource(register, task, states);
  return withFailedSource(register, task, [
    `${describe(register, task)}, but ${describeStates(register, states)}.${nameAnomaly(register, task, source !== undefined)}`,
    ...(source === undefined ? [] : [stepOf(register, source, ', which is overwritten later')]),
    impossibleStep(register, task),
  ]);
}

/**
 * Adds the last failed write of the value that a read returns, if no other write has it. That write need not be the cause,
 * because the value may be the initial one.
 */
function withFailedSource(
  { history, log, indexes }: LoggedRegister,
  read: Task,
  explanation: Explanation,
): Explanation {
  const { expected, written } = read.op;
  const readEnd = read.end;
  if (expected == null || written !== undefined || readEnd === undefined) return explanation;
  if (indexes.some((i) => log.invoke[i] < readEnd && registerOpAt(log, i).written === expected)) return explanation;
  // The register's log omits failed operations.
  const { invoke, end, ending, args } = clientOperationsOf(history);
  const wanted = [history.body(read.invoke).key, history.body(readEnd).value];
  const failed = invoke.findLastIndex((row, i) => {
    if (row > readEnd || ending[i] !== ENDED_FAIL) return false;
    const { key, value, to = value } = args(i);
    return to != null && JSON.stringify([key, to]) === JSON.stringify(wanted);
  });
  if (failed < 0) return explanation;
  const [summary, ...steps] = explanation;
  const client = nodeAt(history, invoke[failed]);
  return [
    `${summary} A write of ${formatRegisterValue(log.kind, expected)} by ${client} was reported as failed, so check whether it took effect.`,
    step(`${client} tries to write that value, and gets a definite failure`, invoke[failed], end[failed]),
    ...steps,
  ];
}

/** Returns the last acknowledged write of the value that a failing read returns, if it precedes the read. */
function findOverwrittenSource(
  { log, indexes }: LoggedRegister,
  { op, invoke }: Task,
  states: readonly RegisterValue[],
): Task | undefined {
  if (op.expected === undefined || op.written !== undefined || states.includes(op.expected)) return undefined;
  const operation = indexes.findLast(
    (index) => log.end[index] >= 0 && log.end[index] < invoke && registerOpAt(log, index).written === op.expected,
  );
  if (operation === undefined) return undefined;
  return { operation, op: registerOpAt(log, operation), invoke: log.invoke[operation], end: log.end[operation] };
}

/** Returns a sentence that says what is wrong in the object's own terms, or nothing. */
function nameAnomaly(register: LoggedRegister, task: Task, wasOverwritten: boolean): string {
  const { log } = register;
  const { expected, written } = task.op;
  if (log.kind === 'mutex') return written === 'held' ? nameHolder(register, task) : '';
  if (expected === undefined) return '';
  const value = formatRegisterValue(log.kind, expected);
  if (written !== undefined) return ` A compare-and-set that expects ${value} should have failed.`;
  return wasOverwritten ? ' The read is stale: that value had been overwritten.' : '';
}

/** Names the client that acquired the lock last, unless it had begun to release it. */
function nameHolder({ history, log, indexes }: LoggedRegister, task: Task): string {
  const { operation, invoke, end } = log;
  const acquired = indexes.findLast((i) => operation[i] === OBJECT_OP.acquire && end[i] >= 0 && end[i] < task.invoke);
  if (acquired === undefined) return '';
  const holder = nodeAt(history, invoke[acquired]);
  const isItsRelease = (i: number) =>
    operation[i] === OBJECT_OP.release &&
    invoke[i] > end[acquired] &&
    invoke[i] < (task.end ?? NEVER) &&
    nodeAt(history, invoke[i]) === holder;
  return indexes.some(isItsRelease) ? '' : ` ${holder} had acquired it and not released it.`;
}

/** For each state that the explanation names and no listed operation writes, returns the last write of that value. */
export function findStateSources(
  tasks: readonly Task[],
  { task: stuck, states }: Pick<LinearizationFailure<RegisterValue, RegisterOp>, 'task' | 'states'>,
  listed: readonly Task[],
): Task[] {
  const earlier = tasks
    .filter(({ operation, invoke }) => operation !== stuck.operation && invoke < (stuck.end ?? NEVER))
    .sort((a, b) => a.invoke - b.invoke);
  return [...new Set(states)].slice(0, MAX_STATES_SHOWN).flatMap((state) => {
    const isSource = ({ op }: Task) => op.written === state;
    return listed.some(isSource) ? [] : (earlier.findLast(isSource) ?? []);
  });
}

/** Explains a refutation from its own evidence. A state is named only if the whole history implies it. */
export function explainRegisterRefutation(
  register: LoggedRegister,
  tasks: readonly Task[],
  refutation: RegisterRefutation,
): Explanation {
  const { subject, log } = register;
  const task = tasks[refutation.task];
  const action = describe(register, task);
  const optionalStep = (index: number | undefined, remark: string) =>
    index === undefined ? [] : [stepOf(register, tasks[index], remark)];
  switch (refutation.reason) {
    case 'never-written':
      return withFailedSource(register, task, [
        `${action}, but no operation on ${subject} had produced that value.`,
        impossibleStep(register, task),
      ]);
    case 'overwritten': {
      const { lastSource, earlierRead, separator } = refutation;
      const states = listPossibleStates(register, task);
      const fact = states === undefined ? `${subject} no longer had that value` : describeStates(register, states);
      return [
        `${action}, but ${fact}.${nameAnomaly(register, task, true)}`,
        ...optionalStep(lastSource, ', the last possible source of that value'),
        ...optionalStep(earlierRead, ', so that source has taken effect'),
        stepOf(register, tasks[separator], ', so the value is gone'),
        impossibleStep(register, task),
      ];
    }
    case 'appended-twice': {
      const suffix = formatRegisterValue(log.kind, refutation.appended);
      return [
        `${suffix} was appended to ${subject} once, but is read in two different places.`,
        ...[...new Set([tasks[refutation.otherRead], task])].map((read) => stepOf(register, read)),
      ];
    }
    case 'no-order':
      return explainMissingOrder(register, task, tasks[refutation.starved ?? refutation.task], refutation.since);
  }
}

function explainMissingOrder(register: LoggedRegister, last: Task, starved: Task, since?: number): Explanation {
  const summary = `${describe(register, starved)}, but no order of the operations on ${register.subject} explains that together with the other results.`;
  const windowStart = step('the contradiction lies after this event, whatever the value was here', since);
  if (starved === last) return [summary, windowStart, impossibleStep(register, last, 'fits in no remaining order')];
  return [
    summary,
    windowStart,
    stepOf(register, last, ', and every order with it loses a value that another operation needs'),
    impossibleStep(register, starved, 'needs such a value'),
  ];
}

/**
 * Every value that the register can have had during a call: those left by the completed operation that was invoked last
 * before it, or by a write that may have followed that. Undefined if the list would not help, or if there are appends.
 */
function listPossibleStates({ log, indexes }: LoggedRegister, task: Task): RegisterValue[] | undefined {
  const { operation, invoke, end } = log;
  let latest = -1;
  for (const index of indexes) {
    if (operation[index] === OBJECT_OP.append) return undefined;
    if (operation[index] === OBJECT_OP['failed-cas'] || end[index] < 0 || end[index] > task.invoke) continue;
    if (latest < 0 || invoke[index] > invoke[latest]) latest = index;
  }
  if (latest < 0) return undefined;
  const { written, expected } = registerOpAt(log, latest);
  const states = new Set([written === undefined ? expected! : written]);
  for (const index of indexes) {
    const mayFollow = (end[index] < 0 || end[index] > invoke[latest]) && invoke[index] < (task.end ?? NEVER);
    const value = mayFollow && index !== task.operation ? registerOpAt(log, index).written : undefined;
    if (value !== undefined) states.add(value);
  }
  // The refutation has ruled this one out.
  states.delete(task.op.expected!);
  return states.size === 0 || states.size > MAX_STATES_SHOWN ? undefined : [...states];
}

function describeStates({ subject, log }: LoggedRegister, states: readonly RegisterValue[]): string {
  const texts = [...new Set(states.map((state) => formatRegisterValue(log.kind, state)))];
  const others = texts.length > MAX_STATES_SHOWN ? ` or ${pluralize(texts.length - MAX_STATES_SHOWN, 'other')}` : '';
  return `${subject} was ${texts.slice(0, MAX_STATES_SHOWN).join(' or ')}${others}`;
}

function describe({ history, log }: LoggedRegister, { invoke, op }: Task): string {
  return `${nodeAt(history, invoke)} ${formatRegisterOp(log.kind, op)}`;
}

function impossibleStep(register: LoggedRegister, task: Task, reason = 'is not possible at any point during the call') {
  return failingStep(`${describe(register, task)}, which ${reason}`, task.invoke, task.end);
}

function stepOf(register: LoggedRegister, task: Task, remark = '') {
  return step(`${describe(register, task)}${remark}`, task.invoke, task.end);
}
