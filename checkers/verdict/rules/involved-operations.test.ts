import assert from 'node:assert';
import { type Call, checkWithRules } from '../../../test/support/checkers/rule-histories.js';
import type { RuleOperation, Rules } from './types.js';

type Always = NonNullable<Rules['always']>[string];
type Eventually = NonNullable<Rules['eventually']>[string];

/** Orders 1, 3 and 5 are for a pen, and 2, 4 and 6 for a hat. */
const ORDERS = [1, 2, 3, 4, 5, 6].map((id) => ({
  type: 'order',
  args: { id, item: id % 2 ? 'pen' : 'hat', count: 1 },
}));
const HATS = ['order 2', 'order 4', 'order 6', 'read'];
const accepted = (operations: readonly RuleOperation[], item?: unknown) =>
  operations.filter((o) => o.type === 'order' && o.outcome === 'ok' && (item === undefined || o.args.item === item));

/** Returns the cited operations, as their type and ID. */
function cite(rules: Rules, calls: Call[], rounds: Call[][] = []): string[] {
  const { violations, why } = checkWithRules(rules, calls, rounds);
  expect(why).toBeUndefined();
  return violations[0].steps.map(({ why }) => /calls (\w+)(?: \{ id:( \d+))?/.exec(why)!.slice(1).join(''));
}

const ROWS = [
  { item: 'pen', left: 3, sold: 3 },
  { item: 'hat', left: -1, sold: 2 },
  { item: 'mug', left: 0, sold: 0 },
];

test.each<[string, unknown, Always]>([
  ['a list, without a message', ROWS, ({ result }) => result.map(({ left }: never) => assert(left >= 0))],
  [
    'every(), without a message',
    { rows: ROWS },
    ({ result }) => assert(result.rows.every(({ left }: never) => left >= 0)),
  ],
  [
    'a map',
    { pen: 1, hat: -1, mug: 2 },
    ({ result }) => expect(Math.min(...Object.values<number>(result))).toBeGreaterThan(0),
  ],
  ['one field, with a message', { pen: 1, hat: -1 }, ({ result }) => assert(result.hat >= 0, 'the hat is oversold')],
  [
    'a counter that is compared with the orders',
    ROWS,
    ({ result }, earlier) => {
      for (const { item, sold } of result) assert.equal(sold, accepted(earlier, item).length);
    },
  ],
  [
    'a counter whose rule also fails without any order',
    ROWS,
    ({ result }, earlier) => {
      for (const { item, sold } of result) assert(sold === accepted(earlier, item).length, 'miscounted');
    },
  ],
  [
    'counters that are looked up in a fixed order',
    { pen: 3, hat: 2 },
    ({ result }, earlier) => {
      for (const item of ['pen', 'hat']) expect(result[item]).toBe(accepted(earlier, item).length);
    },
  ],
])('cites the hats and no pen for %s', (_, result, rule) => {
  const onRead: Always = (operation, ...rest) => (operation.type === 'read' ? rule(operation, ...rest) : undefined);
  expect(cite({ always: { rule: onRead } }, [...ORDERS, { type: 'read', result }])).toEqual(HATS);
});

test('cites the orders that exceed a limit', () => {
  const rule: Always = ({ args }, earlier) => assert(args.item !== 'hat' || accepted(earlier, args.item).length < 2);
  expect(cite({ always: { rule } }, ORDERS)).toEqual(['order 2', 'order 4', 'order 6']);
});

test('distinguishes a numeric item from equal counts and IDs', () => {
  const orders = ORDERS.map(({ type, args: { id } }) => ({ type, args: { id, item: 1 + ((id + 1) % 2) } }));
  const result = [1, 2].map((item) => ({ item, sold: item === 2 ? 1 : 3, orders: 3 }));
  const rule: Eventually = ([{ result }]) => {
    for (const { item, sold, orders } of result)
      assert(sold === orders, `item ${item}: ${orders} orders, ${sold} sold`);
  };
  expect(cite({ eventually: { rule } }, orders, [[{ type: 'read', result }]])).toEqual(HATS);
});

test('cites both charges for one key', () => {
  const calls = ['a', 'b', 'c', 'b', 'd'].map((key, id) => ({
    type: 'pay',
    args: { id, key },
    result: { charge: id },
  }));
  const rule: Always = ({ args, result }, earlier) => {
    for (const other of earlier.filter((o) => o.args.key === args.key))
      assert.equal(result.charge, other.result.charge);
  };
  expect(cite({ always: { rule } }, calls)).toEqual(['pay 1', 'pay 3']);
});

const shippedOnce: Eventually = ([{ result }], operations) => {
  for (const { args } of accepted(operations)) assert.equal(result.filter((id: number) => id === args.id).length, 1);
};

test.each<[string, number[], Eventually]>([
  ['never shipped', [1, 2, 3, 5, 6], shippedOnce],
  ['shipped twice', [1, 2, 3, 4, 4, 5, 6], shippedOnce],
  [
    'never shipped, by a list of the missing',
    [1, 2, 3, 5, 6],
    ([{ result }], operations) =>
      expect(accepted(operations).flatMap(({ args }) => (result.includes(args.id) ? [] : args.id))).toEqual([]),
  ],
  [
    'never shipped, by comparing whole lists',
    [1, 2, 3, 5, 6],
    ([{ result }], operations) =>
      assert.deepEqual(
        result,
        accepted(operations).map(({ args }) => args.id),
      ),
  ],
  [
    'shipped twice, by a set',
    [1, 2, 3, 4, 4, 5, 6],
    ([{ result }]) => assert.equal(new Set(result).size, result.length),
  ],
])('cites one order and one read for an order that is %s', (_, result, rule) => {
  const round = ['n1', 'n2'].map((at) => ({ type: 'read', at, result }));
  expect(cite({ eventually: { rule } }, ORDERS, [round])).toEqual(['order 4', 'read']);
});

test('cites the failed order that was shipped', () => {
  const calls = ORDERS.map((call): Call => (call.args.id === 4 ? { ...call, outcome: 'fail' } : call));
  const rule: Eventually = ([{ result }], operations) => {
    for (const id of result) assert(accepted(operations).some(({ args }) => args.id === id));
  };
  expect(cite({ eventually: { rule } }, calls, [[{ type: 'read', result: [1, 2, 3, 4, 5, 6] }]])).toEqual([
    'order 4',
    'read',
  ]);
});

test('blames no account for a wrong sum', () => {
  const transfers = ['ann', 'bob'].map((from, id) => ({ type: 'move', args: { id, from, to: 'cat', amount: 9 } }));
  const rule: Eventually = ([{ result }]) =>
    assert.equal(
      Object.values<number>(result).reduce((a, b) => a + b, 0),
      30,
    );
  const read = { type: 'read', result: { ann: 1, bob: 1, cat: 19 } };
  expect(cite({ eventually: { rule } }, transfers, [[read]])).toEqual(['read']);
});

test('prefers operations with an unknown outcome if there are too many', () => {
  const calls = Array.from(
    { length: 40 },
    (_, id): Call => ({ type: 'add', args: { id }, ...(id === 3 && { outcome: 'info' }) }),
  );
  const rule: Eventually = ([{ result }], operations) => assert.equal(result, operations.length);
  const cited = cite({ eventually: { rule } }, calls, [[{ type: 'read', result: 41 }]]);
  expect([cited[0], cited.length]).toEqual(['add 3', 7]);
});
