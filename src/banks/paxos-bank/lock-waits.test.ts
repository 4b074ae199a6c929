import { createLockWaits } from './lock-waits.js';

/** The transfer `holder` has locked account 10. */
function createLeader() {
  const locks = new Map([['10', 'holder']]);
  const timers = new Map<() => void, number>();
  const answers: string[] = [];
  const waits = createLockWaits(100, {
    after(ms, action) {
      timers.set(action, ms);
      return { cancel: () => void timers.delete(action) };
    },
    isLocked: (account) => locks.has(account),
    hasBegun: (tx) => [...locks.values()].includes(tx),
  });
  function request(tx: string, ...accounts: string[]): void {
    const status = waits.acquire(tx, accounts, () => request(tx, ...accounts));
    if (status === 'ready') for (const account of accounts) locks.set(account, tx);
    if (status !== 'waiting') answers.push(`${tx} ${status}`);
  }
  function fireNext(delay: number): void {
    const [action] = [...timers].find(([, ms]) => ms === delay)!;
    timers.delete(action);
    action();
  }
  return { locks, waits, answers, request, fireNext };
}

test('a transfer takes its accounts in numeric order, and keeps the first until its time is up', () => {
  const { answers, request, fireNext } = createLeader();
  request('a', '10', '9');
  request('b', '11', '10');
  request('c', '9');
  request('d', '11');
  expect(answers).toEqual(['d ready']);
  fireNext(100);
  expect(answers).toEqual(['d ready', 'a expired', 'c ready']);
});

test('a repeated request re-enters its locks or joins its wait, and the oldest wait ends first', () => {
  const { locks, waits, answers, request, fireNext } = createLeader();
  request('a', '9', '10');
  request('b', '10');
  request('a', '9', '10');
  request('holder', '10');
  waits.wake();
  locks.clear();
  fireNext(0);
  expect(answers).toEqual(['holder ready', 'a ready', 'a ready']);
});
