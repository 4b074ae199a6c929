import { differsOnlyInType, matchesValueRule } from './value-rule.js';

test.each([
  [1, '1'],
  [null, 'null'],
  [true, 'true'],
])('%j and %j do not match each other, and differ only in type', (one, other) => {
  expect([matchesValueRule({ equals: one }, other), matchesValueRule({ equals: other }, one)]).toEqual([false, false]);
  expect([differsOnlyInType({ equals: one }, other), differsOnlyInType({ equals: other }, one)]).toEqual([true, true]);
  expect([matchesValueRule({ equals: one }, one), differsOnlyInType({ equals: one }, one)]).toEqual([true, false]);
});

test('a list or a map differs in more than its type', () => {
  expect([[1], { toString: 1 }].map((value) => differsOnlyInType({ equals: 1 }, value))).toEqual([false, false]);
});
