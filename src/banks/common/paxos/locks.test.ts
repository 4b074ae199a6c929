import { createLockTable } from './locks.js';

test("acquires all keys or none, and releases only the transaction's own locks", () => {
  const locks = createLockTable();
  expect(locks.acquire('t1', ['a', 'b'])).toBe(true);
  expect(locks.acquire('t2', ['c', 'b'])).toBe(false);
  expect(locks.owner('c')).toBeUndefined();
  locks.release('t2');
  expect([locks.holders(), locks.owner('a'), locks.owner('b')]).toEqual([['t1'], 't1', 't1']);
  expect(locks.acquire('t1', ['b', 'c'])).toBe(true);
  locks.release('t1');
  expect([locks.holders(), locks.holds('t1'), locks.owner('a'), locks.owner('c')]).toEqual([
    [],
    false,
    undefined,
    undefined,
  ]);
});

test('lists a transaction with no keys as a holder, so that a deposed leader releases it like any other', () => {
  const locks = createLockTable();
  locks.acquire('refusal', []);
  expect([locks.holds('refusal'), locks.holders()]).toEqual([true, ['refusal']]);
});
