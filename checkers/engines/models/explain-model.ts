import type { Call } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { failingStep, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import type { ModelProblem, ModelTask } from './check.js';
import { formatModelValue, probeModel } from './model-caller.js';
import { formatModelRequest } from './operations-form.js';
import { hasFields, listReplyDifferences, type ReplyDifference } from './reply-differences.js';

/** Formats a call as a predicate, such as `calls pop() and gets 1`. */
export function formatModelCall(call: Call): string {
  const result = call.output === undefined ? 'no result' : formatModelValue(call.output);
  return `calls ${formatModelRequest(call)}${call.isReplyLost ? ', whose lost reply is' : ' and gets'} ${result}`;
}

/** `remark` completes the statement of an operation whose result is impossible. */
export function stepOfModelCall(call: Call, remark?: string): ViolationStep {
  const action = `${call.process} ${formatModelCall(call)}`;
  return remark === undefined
    ? step(action, call.invoke, call.end)
    : failingStep(`${action}, ${remark}`, call.invoke, call.end);
}

const MAX_COMPARED_STATES = 50;
const MAX_LISTED_DIFFERENCES = 2;
const MAX_LENGTH = { result: 80, state: 160 };

/** Says in one sentence what the model would have returned for a call, in the one of these states that comes closest. */
export function contrastWithModel(
  { history, calls, guarded }: ModelProblem,
  task: ModelTask,
  states: readonly unknown[],
): string {
  const call = calls[task.operation];
  const predictions = states.slice(-MAX_COMPARED_STATES).flatMap((state) => {
    const { expected, actual } = probeModel(() => guarded.predict?.(state, task.op)) ?? {};
    const differences = listReplyDifferences(expected, actual);
    return differences.length === 0 ? [] : { state, expected, differences };
  });
  const [closest] = predictions.sort((a, b) => a.differences.length - b.differences.length);
  const time = guarded.readsTimes ? ` ${formatInterval(history, call)}` : '';
  const where = `in the state ${formatModelValue(closest?.state ?? states.at(-1), MAX_LENGTH.state)}${time}`;
  const whole = `${call.process} ${formatModelCall(call)}`;
  if (closest === undefined) return `${whole}, which the model rejects ${where}.`;
  const isShort = (value: unknown) => formatModelValue(value).length <= MAX_LENGTH.result;
  if (isShort(closest.expected) && isShort(call.output))
    return `${whole}, but the model returns ${formatModelValue(closest.expected)} ${where}.`;
  // A long reply would be cut off before it differs.
  const listed = closest.differences.slice(0, MAX_LISTED_DIFFERENCES).map(formatDifference).join(', and ');
  return `${call.process} calls ${formatModelRequest(call)}. In its reply, ${listed}. That is ${where}.`;
}

function formatInterval({ time }: History, { invoke, end }: Call): string {
  return `between ${Math.floor(time[invoke] / 1e6)} and ${Math.ceil(time[end] / 1e6)} ms`;
}

function formatDifference({ path, expected, actual }: ReplyDifference): string {
  const place = path.map((key, i) => (typeof key === 'number' ? `[${key}]` : i === 0 ? key : `.${key}`)).join('');
  const format = (value: unknown) =>
    value === undefined ? 'nothing' : formatModelValue(value, MAX_LENGTH.result, String(path.at(-1)));
  return `${place || 'the result'} is ${actual === undefined ? 'missing' : format(actual)} where the model has ${format(expected)}`;
}

/** Says whether a difference needs concurrency or a fault. One that needs neither is as likely a mistake in the model. */
export function describeCircumstances(
  { history, guarded, tasks, isImported, label }: ModelProblem,
  stuck: ModelTask,
): string {
  const latestEnd = { any: -1, update: -1 };
  for (const { op, invoke, end = Infinity } of tasks.filter((task) => task.invoke <= stuck.end!)) {
    // Reads that overlap only each other have one outcome.
    const isRead = guarded.isRead(op);
    if (invoke < (isRead ? latestEnd.update : latestEnd.any))
      return 'No order of the concurrent operations explains that.';
    latestEnd.any = Math.max(latestEnd.any, end);
    if (!isRead) latestEnd.update = end;
  }
  if (!isImported && faultLookupOf(history)(-1, stuck.end!)) return '';
  return `No requests had overlapped and no fault had occurred, so check ${label} as well as the system.`;
}

const MAX_SOURCES = 4;

/** Returns the latest updates before a call. Those that share the value of an argument with it are preferred. */
export function listLikelySources(
  { calls, guarded }: ModelProblem,
  tasks: readonly ModelTask[],
  stuck: ModelTask,
): ModelTask[] {
  const argumentsOf = ({ operation }: ModelTask) => {
    const { input, output } = calls[operation];
    return [input, output].flatMap((fields) => (hasFields(fields) ? Object.entries(fields) : []));
  };
  const own = new Map(Object.entries(Object(calls[stuck.operation].input)));
  const isRelated = (task: ModelTask) => argumentsOf(task).some(([name, value]) => own.get(name) === value);
  const { end } = calls[stuck.operation];
  const earlier = tasks.filter(
    ({ op, operation }) => operation !== stuck.operation && calls[operation].invoke < end && !guarded.isRead(op),
  );
  const related = earlier.length > MAX_SOURCES ? earlier.filter(isRelated) : [];
  return (related.length > 0 ? related : earlier).slice(-MAX_SOURCES);
}
