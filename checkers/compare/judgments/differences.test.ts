import { listTablesReadSkippingLocks } from '../../../src/engine/service/model/conflicts.js';
import type { StoreChange } from '../../../src/history/store-changes.js';
import { createStatement } from '../../../test/support/fake-service/script-model.js';
import { checkModelTrial } from '../../../test/support/history/trial-histories.js';

// stub-calls.test.ts has the harmless differences in calls.

describe('a request that reads with SKIP LOCKED', () => {
  const take = (...ids: number[]): StoreChange[] => [
    {
      name: 'shop.seats',
      kind: 'table',
      primaryKey: ['id'],
      removed: ids.map((id) => ({ id, state: 'free' })),
      added: ids.map((id) => ({ id, state: 'taken' })),
    },
  ];

  /** Both requests are acknowledged. Serial runs take the seats 1 and 2. */
  function check(query: string, ...taken: number[]) {
    const skipsLocked = listTablesReadSkippingLocks([createStatement('SELECT Seats', { request: query })]);
    return checkModelTrial(
      (order) => ({ changes: take(...[1, 2].slice(0, order.filter((name) => name === 'book').length)) }),
      {
        order: ['book', 'book'],
        changes: take(...taken),
        fields: { skipsLocked },
      },
    ).verdict;
  }

  const QUERY = "SELECT id FROM Seats WHERE state = 'free' LIMIT 1 FOR UPDATE";

  test('may take another row, but no other request may', () => {
    expect([check(`${QUERY} SKIP LOCKED`, 1, 3), check(QUERY, 1, 3)]).toEqual(['pass', 'fail']);
  });

  test('must not take the same row as its rival', () => {
    expect(check(`${QUERY} SKIP LOCKED`, 1)).toBe('fail');
  });
});
