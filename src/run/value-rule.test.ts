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
