import type { ObjectLog } from '../../../src/history/object-log.js';
import { formatToken } from '../../../src/history/transactions/tokens.js';
import type { TimedOp } from './model.js';

/** Returns the indexes of each object's operations. */
export function groupOperationsByObject({ object, keys, count }: ObjectLog): number[][] {
  const indexes = keys.map((): number[] => []);
  for (let index = 0; index < count; index++) indexes[object[index]].push(index);
  return indexes;
}

/** Names an object in messages, such as "the register :x" or "the register at key 1". */
export function formatObjectSubject({ kind, keys, tokens }: ObjectLog, object: number): string {
  const noun = kind === 'map' ? 'key' : kind;
  if (Number.isNaN(keys[object])) return `the ${noun}`;
  const name = formatToken(tokens, keys[object]);
  // A bare number could be taken for a value.
  return kind !== 'map' && /^-?\d+$/.test(name) ? `the ${noun} at key ${name}` : `the ${noun} ${name}`;
}

/** Returns the operations with these indexes, ordered by invocation. */
export function createObjectTasks<Op>(
  log: ObjectLog,
  indexes: readonly number[],
  opAt: (log: ObjectLog, index: number) => Op,
): TimedOp<Op>[] {
  const tasks = indexes.map((operation): TimedOp<Op> => {
    const op = opAt(log, operation);
    const invoke = log.invoke[operation];
    return log.end[operation] < 0 ? { operation, op, invoke } : { operation, op, invoke, end: log.end[operation] };
  });
  return tasks.sort((a, b) => a.invoke - b.invoke);
}
