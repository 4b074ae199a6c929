import { createLockTable } from './locks.js';

test('a transaction takes all of its items or none, and only its own are freed with it', () => {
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

test('who has taken no item is among the holders, so that a leader that is replaced forgets it like any other', () => {
  const locks = createLockTable();
  locks.acquire('refusal', []);
  expect([locks.holds('refusal'), locks.holders()]).toEqual([true, ['refusal']]);
});
