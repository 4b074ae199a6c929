import type { History } from '../../../src/history/history.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Explanation, failingStep, step } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import type { LinearizationFailure, TimedOp } from '../order/model.js';
import type { QueueOp } from './model.js';
import { NEVER_DEQUEUED, type QueueCall, type QueueViolation, type Stay } from './stays.js';

const MAX_SHOWN = 4;

export function formatQueueOp(op: QueueOp): string {
  if (op.is === 'dequeue' && op.value === undefined && op.position !== undefined) return 'finishes a drain';
  return op.is === 'take' ? 'dequeues an unknown value' : `${op.is}s ${op.value ?? 'nothing'}`;
}

function formatAction(history: History, { op, invoke }: TimedOp<QueueOp>): string {
  return `${nodeAt(history, invoke)} ${formatQueueOp(op)}`;
}

/** Explains a violation in a queue of distinct values. */
export function explainQueueViolation(
  violation: QueueViolation,
  subject: string,
  tasks: readonly TimedOp<QueueOp>[],
  history: History,
): Explanation {
  const actionOf = ({ task }: QueueCall) => formatAction(history, tasks[task]);
  const enqueuedValue = ({ enqueue }: Stay) => (tasks[enqueue.task].op as { value: string }).value;
  const failing = violation.is === 'overtaken' ? violation.behind.dequeue : violation.dequeue;
  const stepsOf = (...calls: QueueCall[]) =>
    calls
      .filter((call) => call !== NEVER_DEQUEUED)
      .sort((a, b) => a.invoke - b.invoke)
      .map((call) => (call === failing ? failingStep : step)(actionOf(call), call.invoke, tasks[call.task].end));
  switch (violation.is) {
    case 'invented': {
      const { dequeue } = violation;
      return [`${actionOf(dequeue)}, but no client had added that value to ${subject}.`, ...stepsOf(dequeue)];
    }
    case 'repeated': {
      const { dequeue, earlier, enqueue } = violation;
      const [first, second] = [earlier, dequeue].map(({ invoke }) => nodeAt(history, invoke));
      const receivers = first === second ? `both times to ${first}` : `to ${first} and to ${second}`;
      const summary = `element ${enqueuedValue({ enqueue, dequeue })} was enqueued once, but ${subject} returned it twice: ${receivers}.`;
      const timing =
        earlier.end < dequeue.invoke
          ? 'The second dequeue began after the first had completed.'
          : 'The two dequeues overlap.';
      return [`${summary} ${timing}${describeRepeats(tasks)}`, ...stepsOf(enqueue, earlier, dequeue)];
    }
    case 'overtaken': {
      const { ahead, behind } = violation;
      const summary = `${actionOf(behind.dequeue)}, but ${enqueuedValue(ahead)} was enqueued earlier and was still in ${subject}.`;
      return [summary, ...stepsOf(ahead.enqueue, behind.enqueue, behind.dequeue, ahead.dequeue)];
    }
    case 'not-empty': {
      const { dequeue, stays } = violation;
      const shown = stays.slice(0, MAX_SHOWN);
      const values = `${shown.map(enqueuedValue).join(' or ')}${stays.length > MAX_SHOWN ? ' or a later value' : ''}`;
      const summary = `${actionOf(dequeue)}, but ${subject} held ${values} throughout the call.`;
      return [summary, ...stepsOf(dequeue, ...shown.flatMap((stay) => [stay.enqueue, stay.dequeue]))];
    }
  }
}

/** If all repeated dequeues overlap, they suggest a race. Otherwise the element was probably not removed. */
function describeRepeats(tasks: readonly TimedOp<QueueOp>[]): string {
  const dequeues = tasks.flatMap(({ op, invoke, end = Infinity }) =>
    op.is === 'dequeue' && op.value !== undefined ? [{ value: op.value, invoke, end }] : [],
  );
  const repeats = [...Map.groupBy(dequeues, ({ value }) => value).values()].filter(({ length }) => length > 1);
  if (repeats.length < 2) return '';
  const sequential = repeats.filter((calls) => calls.some(({ end }) => end < calls.at(-1)!.invoke)).length;
  return ` In all, ${repeats.length} elements were returned more than once, ${sequential || 'none'} of them again after a dequeue had completed.`;
}

/** Explains a violation that the general search has found. */
export function explainQueueFailure(
  { task, states }: Pick<LinearizationFailure<readonly string[], QueueOp>, 'task' | 'states'>,
  subject: string,
  history: History,
): Explanation {
  const found = [...new Set(states.map((values) => `[${values.join(', ')}]`))];
  const others = found.length > MAX_SHOWN ? ` or ${pluralize(found.length - MAX_SHOWN, 'other')}` : '';
  const action = formatAction(history, task);
  return [
    `${action}, but ${subject} was ${found.slice(0, MAX_SHOWN).join(' or ')}${others}.`,
    failingStep(`${action}, which is not possible at any point during the call`, task.invoke, task.end),
  ];
}
