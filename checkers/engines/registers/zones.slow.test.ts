import * as fc from 'fast-check';
import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import { createTokenTable } from '../../../src/history/transactions/tokens.js';
import { isLinearizableByBruteForce } from '../../../test/support/linearizability/brute-force.js';
import { createSearchBudget } from '../../base/search-budget.js';
import type { TimedOp } from '../order/model.js';
import { searchLinearization } from '../order/search/search.js';
import { createRegisterModel, type RegisterOp } from './model.js';
import { findZoneConflicts } from './zones.js';

interface Span {
  object: number;
  isWrite: boolean;
  value: number;
  from: number;
  duration: number;
  ends: boolean;
}

/** Operations at random times. The value 0 is never written. */
const anySpans: fc.Arbitrary<Span[]> = fc
  .array(
    fc.record({
      object: fc.integer({ min: 0, max: 1 }),
      isWrite: fc.boolean(),
      value: fc.integer({ min: 0, max: 3 }),
      from: fc.integer({ min: 0, max: 20 }),
      duration: fc.integer({ min: 1, max: 12 }),
      ends: fc.integer({ min: 0, max: 3 }).map((n) => n > 0),
    }),
    { minLength: 2, maxLength: 7 },
  )
  .map((all) => all.filter(({ isWrite, value }) => !isWrite || value > 0));

/** Like anySpans, but each value is written at most once per register. */
const spans = anySpans.map((all) =>
  all.filter(
    (one, i) =>
      !one.isWrite ||
      !all.slice(0, i).some((other) => other.isWrite && other.object === one.object && other.value === one.value),
  ),
);

/** Overlapping operations that take effect in sequence, with an occasional stale read. */
const runs: fc.Arbitrary<Span[]> = fc
  .array(
    fc.record({
      isWrite: fc.boolean(),
      before: fc.integer({ min: 1, max: 30 }),
      after: fc.integer({ min: 1, max: 30 }),
      stale: fc.integer({ min: 0, max: 60 }),
    }),
    { minLength: 20, maxLength: 60 },
  )
  .map((steps) => {
    let written = 0;
    return steps.map(({ isWrite, before, after, stale }, i): Span => {
      if (isWrite) written++;
      const value = isWrite || stale > 1 ? written : Math.max(0, written - 1 - stale);
      return { object: 0, isWrite, value, from: i * 10 - before, duration: before + after, ends: true };
    });
  });

test('finds a conflict exactly when a register is not linearizable', async () => {
  let conflicting = 0;
  await fc.assert(
    fc.property(spans, (all) => {
      const log = logOf(all);
      const objects = findZoneConflicts(log)!;
      for (const object of [0, 1]) {
        const tasks = tasksOf(log, object);
        const isLinearizable = isLinearizableByBruteForce(modelFor(tasks), tasks);
        if (!isLinearizable) conflicting++;
        expect([object, objects.has(object)]).toEqual([object, !isLinearizable]);
      }
    }),
    { numRuns: 1000, seed: 5 },
  );
  expect(conflicting).toBeGreaterThan(100);
});

test('returns conflicts that are not linearizable on their own', async () => {
  await fc.assert(
    fc.property(spans, (all) => {
      const log = logOf(all);
      for (const indexes of findZoneConflicts(log)!.values()) {
        const tasks = tasksOf(log, log.object[indexes[0]!]!).filter(({ operation }) => indexes.includes(operation));
        expect(isLinearizableByBruteForce(modelFor(tasks), tasks)).toBe(false);
      }
    }),
    { numRuns: 400, seed: 6 },
  );
});

test('agrees with the general search on long histories', async () => {
  let conflicting = 0;
  await fc.assert(
    fc.property(runs, (all) => {
      const log = logOf(all);
      const tasks = tasksOf(log, 0);
      const isLinearizable = searchLinearization(modelFor(tasks), tasks, createSearchBudget()) === undefined;
      if (!isLinearizable) conflicting++;
      expect(findZoneConflicts(log)!.size === 0).toBe(isLinearizable);
    }),
    { numRuns: 500, seed: 8 },
  );
  expect(conflicting).toBeGreaterThan(50);
  expect(conflicting).toBeLessThan(450);
});

test('does not apply if a value is written twice, or if there is a cas', () => {
  const write = { object: 0, isWrite: true, value: 1, from: 0, duration: 1, ends: true };
  expect(findZoneConflicts(logOf([write, { ...write, from: 5 }]))).toBeUndefined();
  expect(findZoneConflicts({ ...logOf([write]), operation: Uint8Array.of(OBJECT_OP.cas) })).toBeUndefined();
});

test('accepts a value that is never written only if the register may start with it', () => {
  const log = logOf([{ object: 0, isWrite: false, value: 7, from: 0, duration: 1, ends: true }]);
  const countConflicts = (start: ObjectLog['start']) => findZoneConflicts({ ...log, start })!.size;
  expect(countConflicts({ is: 'free' })).toBe(0);
  expect(countConflicts({ is: 'known', value: 7 })).toBe(0);
  expect(countConflicts({ is: 'known', value: Number.NaN })).toBe(1);
});

/** Any value that is never written may be the initial value. */
function modelFor(tasks: readonly TimedOp<RegisterOp>[]) {
  const written = tasks.map(({ op }) => op.written);
  return createRegisterModel(['0', '1', '2', '3'].filter((value) => !written.includes(value)));
}

/** Drops indeterminate reads, as the log reader does, because they observe nothing. */
function logOf(all: readonly Span[]): ObjectLog {
  const kept = all.filter(({ isWrite, ends }) => isWrite || ends);
  const rows = kept
    .flatMap(({ from, duration, ends }, index) => [
      { index, at: from + index / 100, isEnd: false },
      ...(ends ? [{ index, at: from + duration + index / 100, isEnd: true }] : []),
    ])
    .sort((a, b) => a.at - b.at);
  const rowOf = (index: number, isEnd: boolean) => rows.findIndex((row) => row.index === index && row.isEnd === isEnd);
  return {
    kind: 'register',
    count: kept.length,
    object: Int32Array.from(kept, ({ object }) => object),
    keys: [7, 8],
    operation: Uint8Array.from(kept, ({ isWrite }) => (isWrite ? OBJECT_OP.write : OBJECT_OP.read)),
    value: Float64Array.from(kept, ({ value }) => value),
    newValue: new Float64Array(kept.length).fill(Number.NaN),
    invoke: Int32Array.from(kept, (_, index) => rowOf(index, false)),
    end: Int32Array.from(kept, (_, index) => rowOf(index, true)),
    tokens: createTokenTable(),
    start: { is: 'free' },
  };
}

function tasksOf(
  { count, object, operation: actions, value, newValue, invoke, end }: ObjectLog,
  objectId: number,
): TimedOp<RegisterOp>[] {
  const indexes = Array.from({ length: count }, (_, index) => index).filter((index) => object[index] === objectId);
  return indexes.map((operation) => {
    const expected = String(value[operation]);
    const written = String(newValue[operation]);
    const action = actions[operation];
    const op: RegisterOp =
      action === OBJECT_OP.write
        ? { written: expected }
        : action === OBJECT_OP.cas
          ? { expected, written }
          : { expected };
    return {
      operation,
      op,
      invoke: invoke[operation]!,
      ...(end[operation]! >= 0 && { end: end[operation]! }),
    };
  });
}
