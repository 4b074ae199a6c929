import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';
import type { StoreChange } from '../../../../history/trial-events.js';

const TABLE = { kind: 'table' as const, primaryKey: ['id'], removed: [] };

/** The IDs are small, and differ between runs, because the member hands them out from its block. */
const insertOrder = (id: number): StoreChange => ({ ...TABLE, name: 'orders', added: [{ id, state: 'open' }] });

const raise = (name: string, before: number, after: number): StoreChange => ({
  ...TABLE,
  name,
  removed: [{ id: 1, value: before }],
  added: [{ id: 1, value: after }],
});

test('a balance near the new keys is data, because each deposit raises it', () => {
  const serially = (order: string[], number: number) => ({
    changes: order.flatMap((name) =>
      name === 'order' ? insertOrder(10 + number) : name === 'deposit' ? raise('accounts', 50, 100) : [],
    ),
  });
  const check = (...changes: StoreChange[]) =>
    checkModelTrial(serially, { order: ['order', 'deposit'], changes: [insertOrder(51), ...changes] }).verdict;
  expect([check(raise('accounts', 50, 100)), check()]).toEqual(['pass', 'fail']);
});
