import { createRegisterModel, type RegisterOp } from './model.js';

// The search and the brute-force checker share these models, so comparing the two cannot reveal a bug in a model.

test.each<[value: string | null, RegisterOp, next: (string | null)[]]>([
  [null, { expected: null }, [null]],
  ['x', { expected: null }, []],
  ['x', { expected: 'x', written: 'y' }, ['y']],
  ['x', { expected: 'y', written: 'z' }, []],
  ['x', { unexpected: 'x' }, []],
  ['x', { unexpected: 'y' }, ['x']],
  ['x', { appended: 'y' }, ['xy']],
  [null, { appended: 'y' }, ['y']],
])('steps a register with value %j by %j', (value, op, next) =>
  expect(createRegisterModel([]).step(value, op)).toEqual(next),
);
