import { flattenChanges } from '../state/rows.js';
import { learnVariation } from './variation.js';

test('keys that an ORM counts up in memory are generated, and so are the references to them, but no other counter is', () => {
  const runs = [7, 8, 9].map((id) =>
    flattenChanges([
      { name: 'orders', kind: 'table', primaryKey: ['id'], added: [{ id }], removed: [] },
      { name: 'lines', kind: 'table', added: [{ order: id, balance: id + 100 }], removed: [] },
      { name: 'users', kind: 'table', primaryKey: ['id'], added: [{ id, age: 2 }], removed: [{ id, age: 1 }] },
    ]),
  );
  expect(learnVariation([runs.map((rows) => rows.slice(0, 2))])).toMatchObject({
    varying: ['orders.id', 'lines.order'],
    unsteady: ['lines.balance'],
  });
  // These rows existed before, so a member must remember which one is next.
  expect(learnVariation([runs.map((rows) => rows.slice(2))]).unsteady).toEqual(['users.id']);
});
