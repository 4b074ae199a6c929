import type { TimedOp } from '../order/model.js';
import { NEVER } from './graph.js';
import type { RegisterOp, RegisterValue } from './model.js';

/** No value in a log is formatted like this, because a string has quotes and a keyword has no spaces. */
const UNMENTIONED_VALUE = 'some other value';

/**
 * For an object that may start with any value, returns a few values that stand for all: if it is linearizable from any
 * start, it is linearizable from one of these. A start matters only through the operations that find it, and those are
 * invoked before any write or read has completed. A start that nothing finds is as good as `absent`.
 */
export function listFreeStartValues(tasks: readonly TimedOp<RegisterOp>[], absent: RegisterValue): RegisterValue[] {
  let horizon = NEVER;
  for (const { op, end = NEVER } of tasks)
    if (op.written !== undefined || op.expected !== undefined) horizon = Math.min(horizon, end);
  const early = tasks.filter(({ invoke }) => invoke < horizon).map(({ op }) => op);
  const values = new Set([absent]);
  for (const { expected, unexpected } of early) {
    if (expected !== undefined) values.add(expected);
    if (unexpected !== undefined) values.add(UNMENTIONED_VALUE);
  }
  // A text may have been appended to before it was first found. The loop also visits the values that it adds.
  const suffixes = new Set(early.flatMap(({ appended }) => appended ?? []));
  const lengths = new Set(Array.from(suffixes, ({ length }) => length));
  for (const value of values) {
    if (value === null) continue;
    for (const length of lengths) if (suffixes.has(value.slice(-length))) values.add(value.slice(0, -length));
  }
  return [...values];
}
