import fc from 'fast-check';
import { createBudget } from '../transactions/budget.js';
import { type Access, type BankOp, bankModel, type QueueOp, queueModel, registerModel } from './models.js';
import { type Model, searchOrder, type Task } from './search.js';
import { hasOrder } from './twin.fixture.js';

const amount = fc.integer({ min: 1, max: 4 });
const account = fc.constantFrom('a', 'b', 'c');
const letter = fc.constantFrom('x', 'y', 'z');
const MODELS: Record<string, { model: Model<unknown, unknown>; op: fc.Arbitrary<unknown> }> = {
  bank: of(
    bankModel(['a', 'b', 'c'], [[3, 2, 0]]),
    fc.oneof(
      fc.record({
        is: fc.constant('pay' as const),
        from: account,
        to: account,
        amount,
        result: fc.constantFrom('applied' as const, 'applied' as const, 'refused' as const, 'untold' as const),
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
  register: of(
    registerModel([null]),
    fc
      .oneof(
        fc.record({ finds: fc.option(letter) }),
        fc.record({ leaves: letter }),
        fc.record({ finds: letter, leaves: letter }),
        fc.record({ misses: letter }),
      )
      .map((one): Access => one),
  ),
  mutex: of(
    registerModel(['free']),
    fc.constantFrom<Access>({ finds: 'free', leaves: 'held' }, { finds: 'held', leaves: 'free' }),
  ),
  queue: of(
    queueModel,
    fc.oneof(
      fc.record({ is: fc.constant('enqueue' as const), value: letter }),
      fc.record({ is: fc.constant('dequeue' as const), value: fc.option(letter, { nil: undefined }) }),
      fc.constant({ is: 'take' as const }),
    ) as fc.Arbitrary<QueueOp>,
  ),
  'a text': of(
    registerModel(['']),
    fc
      .oneof(
        fc.record({ finds: fc.constantFrom('', 'x', 'y', 'xy') }),
        fc.record({ leaves: letter }),
        fc.record({ adds: letter }),
      )
      .map((one): Access => one),
  ),
};

/** Operations at random times, some without an end; few of them can be right by chance, so half are drawn from a real run. */
function tasksOf<Op>(op: fc.Arbitrary<Op>): fc.Arbitrary<Task<Op>[]> {
  const span = fc.record({
    op,
    from: fc.integer({ min: 0, max: 20 }),
    lasts: fc.integer({ min: 1, max: 9 }),
    ends: fc.integer({ min: 0, max: 4 }),
  });
  return fc.array(span, { minLength: 1, maxLength: 6 }).map((spans) =>
    spans.map(({ op, from, lasts, ends }, operation) => ({
      operation,
      op,
      invoke: from * 10 + operation / 10,
      ...(ends > 0 && { end: (from + lasts) * 10 + operation / 10 + 0.05 }),
    })),
  );
}

test.each(Object.entries(MODELS))('%s: every order was tried, and the search says the same', (_, { model, op }) => {
  let passed = 0;
  let failed = 0;
  fc.assert(
    fc.property(tasksOf(op), (tasks) => {
      const isRight = searchOrder(model, tasks, createBudget()) === undefined;
      if (isRight) passed++;
      else failed++;
      expect(isRight).toBe(hasOrder(model, tasks));
    }),
    { numRuns: 3000, seed: 7 },
  );
  expect(Math.min(passed, failed)).toBeGreaterThan(300);
});

function of<State, Op>(model: Model<State, Op>, op: fc.Arbitrary<Op>) {
  return { model: model as Model<unknown, unknown>, op: op as fc.Arbitrary<unknown> };
}

test.each([
  ['x', 'y'],
  ['y', 'x'],
])('of two writes without an end that would do, the search keeps either for later: %s, %s', (one, other) => {
  const open = [one, other].map((leaves, k): Task<Access> => ({ operation: k, op: { leaves }, invoke: k }));
  for (const finds of [one, other]) {
    const ops: Access[] = [{ misses: 'z' }, { leaves: 'z' }, { finds }];
    const tasks = ops.map((op, k) => ({ operation: 2 + k, op, invoke: 10 + 2 * k, end: 11 + 2 * k }));
    expect(searchOrder(registerModel(['z']), [...open, ...tasks], createBudget())).toBeUndefined();
  }
});

test('who waits no longer is told how far it came', () => {
  const at = (operation: number, op: Access, invoke: number, end: number) => ({ operation, op, invoke, end });
  const writes = Array.from({ length: 12 }, (_, i) => at(i, { leaves: String(i) }, i, 100 + i));
  const tasks = [at(20, { finds: '0' }, -2, -1), ...writes];
  const isOver = () => true;
  expect(() => searchOrder(registerModel(['0']), tasks, createBudget(undefined, undefined, isOver))).toThrow(
    'the first 1 of 13 have an order, and to try more takes too long',
  );
});
