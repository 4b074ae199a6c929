import type { History } from '../../src/history/history.js';
import { OBJECT_OP, type ObjectLog } from '../../src/history/object-log.js';
import { formatToken, tokenText } from '../../src/history/transactions/tokens.js';
import { nodeAt } from '../analysis/incarnations.js';
import { type Explanation, step } from '../core/findings.js';
import { createRegisterModel, type QueueOp, queueModel, type RegisterOp } from './models.js';
import type { LinearizationFailure, ObjectPartition, SequentialModel, TimedOp } from './search.js';

/** Builds the partition for one object. `indexes` are the indexes of its operations in the log. */
export function createObjectPartition(history: History, log: ObjectLog, object: number, indexes: readonly number[]) {
  const { kind, keys, tokens, invoke, end } = log;
  const noun = kind === 'map' ? 'key' : kind;
  const subject = Number.isNaN(keys[object]) ? `the ${noun}` : `the ${noun} ${formatToken(tokens, keys[object])}`;
  function createPartition<State, Op>(
    model: SequentialModel<State, Op>,
    opOf: (log: ObjectLog, index: number) => Op,
    formatOp: (op: Op) => string,
    formatState: (state: State) => string,
  ): ObjectPartition<unknown, unknown> {
    const tasks = indexes.map((index): TimedOp<Op> => {
      const ended = end[index] < 0 ? {} : { end: end[index] };
      return { operation: index, op: opOf(log, index), invoke: invoke[index], ...ended };
    });
    const explain = ({ task, states }: LinearizationFailure<State, Op>): Explanation => {
      const found = [...new Set(states.map(formatState))];
      const others = found.length > MAX_STATES_SHOWN ? ` or ${found.length - MAX_STATES_SHOWN} others` : '';
      const possibleStates = `${found.slice(0, MAX_STATES_SHOWN).join(' or ')}${others}`;
      const client = nodeAt(history, task.invoke);
      const action = `${client} ${formatOp(task.op)}`;
      const steps = [
        step(`${action}, which is not possible at any point during the call`, task.invoke, task.end ?? -1),
      ];
      return [`${action}, but ${subject} was ${possibleStates}.`, ...steps];
    };
    const partition: ObjectPartition<State, Op> = { subject, model, tasks, explain, format: ({ op }) => formatOp(op) };
    return partition as ObjectPartition<unknown, unknown>;
  }

  if (kind === 'queue') {
    const format = (op: QueueOp) =>
      op.is === 'take' ? 'dequeues an unknown value' : `${op.is}s ${op.value ?? 'nothing'}`;
    return createPartition(queueModel, queueOpAt, format, (values) => `[${values.join(', ')}]`);
  }
  const formatValue = (value: string | null) => (kind === 'map' ? JSON.stringify(value) : (value ?? 'nil'));
  const format = (op: RegisterOp) =>
    kind === 'mutex'
      ? `${op.written === 'held' ? 'acquires' : 'releases'} the lock`
      : formatRegisterOp(op, formatValue);
  return createPartition(createRegisterModel(initialStatesOf(log, indexes)), registerOpAt, format, formatValue);
}

const MAX_STATES_SHOWN = 4;

/** Returns the indexes of each object's operations. */
export function groupOperationsByObject({ object, keys, count }: ObjectLog): number[][] {
  const indexes = keys.map((): number[] => []);
  for (let index = 0; index < count; index++) indexes[object[index]].push(index);
  return indexes;
}

/**
 * A register may start unset, or with any value that was observed by a call invoked before the first write completed.
 */
function initialStatesOf(log: ObjectLog, indexes: readonly number[]): (string | null)[] {
  const { kind, operation, invoke, end } = log;
  if (kind !== 'register') return [kind === 'mutex' ? 'free' : ''];
  const writes = indexes.filter(
    (index) => end[index] >= 0 && (operation[index] === OBJECT_OP.write || operation[index] === OBJECT_OP.cas),
  );
  const firstWriteEnd = writes.reduce((first, index) => Math.min(first, end[index]), Number.POSITIVE_INFINITY);
  const early = indexes.filter((index) => end[index] >= 0 && invoke[index] < firstWriteEnd);
  return [...new Set([null, ...early.map((index) => registerOpAt(log, index).expected ?? null)])];
}

function valueAt({ kind, tokens, value }: ObjectLog, index: number): string | undefined {
  const text = Number.isNaN(value[index]) ? undefined : tokenText(tokens, value[index]);
  return kind === 'map' && text?.startsWith('"') ? (JSON.parse(text) as string) : text;
}

function registerOpAt(log: ObjectLog, index: number): RegisterOp {
  const value = valueAt(log, index);
  switch (log.operation[index]) {
    case OBJECT_OP.read:
      return { expected: value ?? (log.kind === 'map' ? '' : null) };
    case OBJECT_OP.write:
      return { written: value };
    case OBJECT_OP.cas:
      return { expected: value, written: tokenText(log.tokens, log.newValue[index]) };
    case OBJECT_OP['failed-cas']:
      return { unexpected: value };
    case OBJECT_OP.append:
      return { appended: value };
    default: {
      const [expected, written] = log.operation[index] === OBJECT_OP.acquire ? ['free', 'held'] : ['held', 'free'];
      return { expected, written };
    }
  }
}

function queueOpAt(log: ObjectLog, index: number): QueueOp {
  const value = valueAt(log, index);
  if (log.operation[index] === OBJECT_OP.enqueue) return { is: 'enqueue', value: value! };
  return log.end[index] < 0 ? { is: 'take' } : { is: 'dequeue', value };
}

function formatRegisterOp(
  { expected, unexpected, written, appended }: RegisterOp,
  formatValue: (value: string | null) => string,
): string {
  if (unexpected !== undefined) return `fails a compare-and-set that expects ${formatValue(unexpected)}`;
  if (appended !== undefined) return `appends ${formatValue(appended)}`;
  if (written === undefined) return `reads ${formatValue(expected!)}`;
  return expected === undefined
    ? `writes ${formatValue(written)}`
    : `replaces ${formatValue(expected)} with ${formatValue(written)}`;
}
