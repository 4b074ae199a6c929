import { findMovements } from './subsets.js';

const DEBIT = { legs: [{ account: 'a', change: -3 }] };
const reach = (balance: number, steps: number) =>
  findMovements([{ account: 'a', min: balance, max: balance }], () => 10, [DEBIT], { steps });

test('finds the movements that give a balance', () => {
  expect([7, 10, 8, 13].map((balance) => reach(balance, 1000))).toEqual([[DEBIT], [], 'none', 'none']);
});

test('does not search once the steps have run out', () => {
  expect(reach(10, -1)).toBe('undecided');
});

test.each([
  [[1, 2], 4, 'none'],
  [[0.1, 0.2], 0.3, 'all'],
  [[0.1, 0.2], 0.30000000000000004, 'none'],
  [[2n ** 60n, 1], 2n ** 60n + 1n, 'all'],
  [[2n ** 60n, 1, 3], 2n ** 60n + 2n, 'none'],
])('search %#, among some changes for a balance, is exact', (changes, balance, expected) => {
  const movements = changes.map((change) => ({ legs: [{ account: 'a', change }] }));
  const limits = [{ account: 'a', min: balance, max: balance }];
  expect(findMovements(limits, () => 0, movements, { steps: 1000 })).toEqual(expected === 'all' ? movements : expected);
});
