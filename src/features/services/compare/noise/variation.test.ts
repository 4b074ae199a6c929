import { flattenChanges } from '../state/rows.js';
import { learnVariation } from './variation.js';

/** Each value is the one that a run stores. */
const learn = (values: readonly (string | number)[]) =>
  learnVariation([
    values.map((note) => flattenChanges([{ name: 'orders', kind: 'table', added: [{ note }], removed: [] }])),
  ]);

test.each([
  [['order 81234 costs 90', 'order 81235 costs 90'], 'order 99999 costs 90', 'order <id> costs 90'],
  [['usr_V1StGXR8', 'usr_kQ9zzP0a'], 'usr_-a_b-cde_', 'usr_<id>'],
  [['kqzbwxtr', 'hvpemada'], 'abcdefgh', '<id>'],
  [['81234567', '81234568'], 'pending', 'pending'],
  [[17, 18], 19, '<generated>'],
  [['1010000000 for 81234', '1010000000 for 81235'], '1010000000 for 81236', '1010000000 for <id>'],
  [['seen 1700000001', 'seen 1700000002'], 'seen 1700000001', 'seen <time>'],
])('after the runs %j, %j is compared as %s', (values, value, masked) => {
  expect(learn(values).mask('orders.note', value)).toBe(masked);
});

test('a column that goes back and forth has no mask', () => {
  expect(learn(['pending', 'completed', 'completed'])).toMatchObject({ varying: [], unsteady: ['orders.note'] });
});

test('a new hash is masked whole, even if it has a word of a constant one', () => {
  const hashOf = (start: string) => `$2y$10$${start}TQoa8sRLEurR0DIuaWcD0qH0zIeOAq${start.length}`;
  const [constant, ...generated] = ['aBcZ.O/Tu', 'x7Kq9LmPz', 'Rr41bNw0ee', 'O.g73RTm1'].map(hashOf);
  const store = (...notes: string[]) =>
    flattenChanges([{ name: 'users', kind: 'table', added: notes.map((hash) => ({ hash })), removed: [] }]);
  const { mask } = learnVariation([[store(constant, generated[0]), store(constant, generated[1])]]);
  expect([mask('users.hash', constant), mask('users.hash', generated[2])]).toEqual([constant, '$2y$10$<id>']);
});
