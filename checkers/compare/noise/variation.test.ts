import { flattenChanges } from '../state/rows.js';
import { learnVariation } from './variation.js';

/** Each value is the one that a run stores. */
const learn = (values: readonly (string | number)[], choices: string[] = []) =>
  learnVariation(
    [values.map((note) => flattenChanges([{ name: 'orders', kind: 'table', added: [{ note }], removed: [] }]))],
    [],
    { choices, numbered: [] },
  );

test.each([
  [['order 81234 costs 90', 'order 81235 costs 90'], 'order 99999 costs 90', 'order <id> costs 90'],
  [['usr_V1StGXR8', 'usr_kQ9zzP0a'], 'usr_-a_b-cdef_', 'usr_<id>'],
  [['kqzbwxtr', 'hvpemada'], 'abc', '<id>'],
  [[17, 18], 19, '<generated>'],
  [['1010000000 for 81234', '1010000000 for 81235'], '1010000000 for 81236', '1010000000 for <id>'],
  [['seen 1700000001', 'seen 1700000002'], 'seen 1700000001', 'seen <time>'],
])('after the runs %j, %j is compared as %s', (values, value, masked) => {
  expect(learn(values).mask('orders.note', value)).toBe(masked);
});

test('a column that goes back and forth has a mask only if control runs have shown a random choice', () => {
  const values = ['pending', 'completed', 'completed'];
  expect(learn(values)).toMatchObject({ varying: [], unsteady: ['orders.note'] });
  expect(learn(values, ['orders.note'])).toMatchObject({ varying: ['orders.note'], unsteady: [] });
});
