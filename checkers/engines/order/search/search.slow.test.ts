import * as fc from 'fast-check';
import { isLinearizableByBruteForce } from '../../../../test/support/linearizability/brute-force.js';
import { createSearchBudget } from '../../../base/search-budget.js';
import { mergeLegs, transferLegs } from '../../../evidence/bank/legs.js';
import { type BankOp, createBankModel } from '../../bank/linearization/model.js';
import { type QueueOp, queueModel } from '../../queues/model.js';
import { createRegisterModel, type RegisterOp } from '../../registers/model.js';
import type { SequentialModel, TimedOp } from '../model.js';
import type { PartitionSearch } from '../partition.js';
import { findWitnessError } from '../witness.js';
import { scheduleMoves } from './schedule.js';
import { searchLinearization } from './search.js';
import { createSearchSpace } from './space.js';
import { searchByPosition, searchDepthFirst } from './traversals.js';

const amount = fc.integer({ min: 1, max: 4 });
const account = fc.constantFrom('a', 'b', 'c');
const letter = fc.constantFrom('x', 'y', 'z');
const MODELS: Record<string, { model: SequentialModel<unknown, unknown>; op: fc.Arbitrary<unknown> }> = {
  bank: modelCase(
    createBankModel(['a', 'b', 'c'], [[3, 2, 0]]),
    fc.oneof(
      fc.record({
        is: fc.constant('transfer' as const),
        legs: fc.oneof(
          fc.tuple(account, account, amount).map((terms) => transferLegs(...terms)),
          fc
            .array(fc.record({ account, change: fc.integer({ min: -3, max: 3 }) }), { minLength: 1, maxLength: 4 })
            .map(mergeLegs),
        ),
        result: fc.constantFrom('applied' as const, 'applied' as const, 'refused' as const, 'unknown' as const),
        mayFail: fc.boolean(),
      }),
      fc.tuple(fc.integer({ min: 0, max: 5 }), fc.integer({ min: 0, max: 5 })).map(
        ([a, b]): BankOp => ({
          is: 'read',
          balances: [
            ['a', a],
            ['b', b],
            ['c', 5 - a - b],
          ],
        }),
      ),
      fc.tuple(account, fc.integer({ min: 0, max: 5 })).map((one): BankOp => ({ is: 'read', balances: [one] })),
    ),
  ),
  register: modelCase(
    createRegisterModel([null]),
    fc
      .oneof(
        fc.record({ expected: fc.option(letter) }),
        fc.record({ written: letter }),
        fc.record({ expected: letter, written: letter }),
        fc.record({ unexpected: letter }),
      )
      .map((one): RegisterOp => one),
  ),
  mutex: modelCase(
    createRegisterModel(['free']),
    fc.constantFrom<RegisterOp>({ expected: 'free', written: 'held' }, { expected: 'held', written: 'free' }),
  ),
  queue: modelCase(
    queueModel,
    fc.oneof(
      fc.record({ is: fc.constant('enqueue' as const), value: letter }),
      fc.record({ is: fc.constant('dequeue' as const), value: fc.option(letter, { nil: undefined }) }),
      fc.constant({ is: 'take' as const }),
    ) as fc.Arbitrary<QueueOp>,
  ),
  'appendable string': modelCase(
    createRegisterModel(['']),
    fc
      .oneof(
        fc.record({ expected: fc.constantFrom('', 'x', 'y', 'xy') }),
        fc.record({ written: letter }),
        fc.record({ appended: letter }),
      )
      .map((one): RegisterOp => one),
  ),
};

/** Generates operations at random times. Some are indeterminate. */
function tasksOf<Op>(op: fc.Arbitrary<Op>): fc.Arbitrary<TimedOp<Op>[]> {
  const span = fc.record({
    op,
    from: fc.integer({ min: 0, max: 20 }),
    duration: fc.integer({ min: 1, max: 9 }),
    ends: fc.integer({ min: 0, max: 4 }),
  });
  return fc.array(span, { minLength: 1, maxLength: 6 }).map((spans) =>
    spans.map(({ op, from, duration, ends }, operation) => ({
      operation,
      op,
      invoke: from * 10 + operation / 10,
      ...(ends > 0 && { end: (from + duration) * 10 + operation / 10 + 0.05 }),
    })),
  );
}

test.each(Object.entries(MODELS))('%s: the search agrees with brute force', async (_, { model, op }) => {
  let passed = 0;
  let failed = 0;
  await fc.assert(
    fc.property(tasksOf(op), (tasks) => {
      const isLinearizable = searchLinearization(model, tasks, createSearchBudget()) === undefined;
      if (isLinearizable) passed++;
      else failed++;
      expect(isLinearizable).toBe(isLinearizableByBruteForce(model, tasks));
      // Each traversal must be right on its own, with and without the model's hints.
      for (const variant of [model, { initialStates: model.initialStates, step: model.step }]) {
        for (const traverse of [searchDepthFirst, searchByPosition]) {
          const result = runToEnd(traverse(createSearchSpace(scheduleMoves(variant, tasks))));
          const isProved = 'order' in result && findWitnessError({ model, tasks }, result.order) === undefined;
          if (isProved !== isLinearizable || 'order' in result !== isLinearizable) throw new Error(traverse.name);
        }
        // A traversal that prunes may miss a linearization, but then it must say so.
        if ((searchLinearization(variant, tasks, createSearchBudget()) === undefined) !== isLinearizable)
          throw new Error('all traversals');
        const schedule = scheduleMoves(variant, tasks);
        for (const pruned of [
          searchDepthFirst(createSearchSpace(schedule, { lifetime: 0 })),
          searchDepthFirst(createSearchSpace(schedule, { lifetime: 1, guessesReads: true })),
          searchByPosition(createSearchSpace(schedule), 1),
        ]) {
          const result = runToEnd(pruned);
          const isHonest =
            'order' in result
              ? findWitnessError({ model, tasks }, result.order) === undefined
              : result.wasPruned || !isLinearizable;
          if (!isHonest) throw new Error('a pruned traversal');
        }
      }
    }),
    { numRuns: 1500, seed: 7 },
  );
  expect(Math.min(passed, failed)).toBeGreaterThan(100);
});

function modelCase<State, Op>(model: SequentialModel<State, Op>, op: fc.Arbitrary<Op>) {
  return { model: model as SequentialModel<unknown, unknown>, op: op as fc.Arbitrary<unknown> };
}

test.each([
  ['x', 'y'],
  ['y', 'x'],
])('keeps both choices when either of two indeterminate writes would fit: %s, %s', (one, other) => {
  const indeterminate = [one, other].map(
    (written, k): TimedOp<RegisterOp> => ({ operation: k, op: { written }, invoke: k }),
  );
  for (const expected of [one, other]) {
    const ops: RegisterOp[] = [{ unexpected: 'z' }, { written: 'z' }, { expected }];
    const tasks = ops.map((op, k) => ({ operation: 2 + k, op, invoke: 10 + 2 * k, end: 11 + 2 * k }));
    expect(
      searchLinearization(createRegisterModel(['z']), [...indeterminate, ...tasks], createSearchBudget()),
    ).toBeUndefined();
  }
});

test.each<[string, (i: number) => RegisterOp]>([
  ['reads', () => ({ expected: 'x' })],
  ['distinct writes', (i) => ({ written: String(i) })],
])('decides 200 concurrent %s', (_, opAt) => {
  const tasks = Array.from({ length: 200 }, (_, i) => ({ operation: i, op: opAt(i), invoke: i, end: 1000 + i }));
  expect(searchLinearization(createRegisterModel(['x']), tasks, createSearchBudget(1e5))).toBeUndefined();
});

test('keeps more than 32 concurrent operations apart', () => {
  const model = createRegisterModel(['0']);
  const chainOf = (steps: number[]) =>
    steps.map((n, i) => ({ operation: i, op: { expected: `${n}`, written: `${n + 1}` }, invoke: i, end: 1000 + i }));
  const shuffled = Array.from({ length: 70 }, (_, i) => (i * 33) % 70);
  expect(searchLinearization(model, chainOf(shuffled), createSearchBudget())).toBeUndefined();
  expect(searchLinearization(model, chainOf([...shuffled, 5]), createSearchBudget())).toBeDefined();
});

test('a wrong guess that an operation is a read does not refute', () => {
  const { initialStates, step } = createRegisterModel(['x']);
  const tasks: TimedOp<RegisterOp>[] = [
    { operation: 0, op: { written: 'x' }, invoke: 0, end: 3 },
    { operation: 1, op: { written: 'y' }, invoke: 1, end: 2 },
    { operation: 2, op: { expected: 'x' }, invoke: 4, end: 5 },
  ];
  const guessing = createSearchSpace(scheduleMoves({ initialStates, step }, tasks), { guessesReads: true });
  expect(runToEnd(searchDepthFirst(guessing))).toMatchObject({ wasPruned: true });
  expect(searchLinearization({ initialStates, step }, tasks, createSearchBudget())).toBeUndefined();
});

function runToEnd<Result>(search: PartitionSearch<Result>): Result {
  for (;;) {
    const next = search.next();
    if (next.done) return next.value;
  }
}
