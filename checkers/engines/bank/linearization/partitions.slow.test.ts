import {
  checkJepsenEvents,
  type JepsenEvent,
  jepsenCall,
} from '../../../../test/support/linearizability/check-events.js';
import { compareBankWithTwin } from '../../../../test/support/linearizability/compare-with-twins.js';

const read = (balances: string) => jepsenCall(0, 'read', balances);
const transfer = (from: number, to: number, amount: number, type = 'ok', process = 1) =>
  jepsenCall(process, 'transfer', `{:from ${from} :to ${to} :amount ${amount}}`, type);

/** Runs `during` while 40 transfers of 2, 4, 6 and so on from account 0 to account 1 are open. */
function amidTransfers(...during: JepsenEvent[][]): JepsenEvent[] {
  const calls = Array.from({ length: 40 }, (_, k) => transfer(0, 1, 2 * (k + 1), 'ok', k + 10));
  return [...calls.map(([invoke]) => invoke), ...during.flat(), ...calls.map(([, completion]) => completion)];
}

test.each<[string, JepsenEvent[][], string, object?]>([
  [
    'an acknowledged transfer must show in later reads',
    [read('{0 10, 1 10}'), transfer(0, 1, 4), read('{0 10, 1 10}')],
    'fail: a read of account 0 returned 10, but the balance was 6. The read appears to miss a transfer (amount 4, account 0 → 1).',
  ],
  [
    'a failed transfer must not show in later reads',
    [read('{0 10, 1 10}'), transfer(0, 1, 4, 'fail'), read('{0 6, 1 14}')],
    'fail: a read of account 0 returned 6, but the balance was 10.',
  ],
  [
    'a read must not show half of a transfer',
    [read('{0 10, 1 10}'), transfer(0, 1, 4, 'info'), read('{0 6, 1 10}')],
    'fail: a read of account 0 returned 6, which is possible, but not together with the other balances that it returned.',
  ],
  [
    'a transfer that timed out may take effect much later',
    [read('{0 10, 1 10}'), transfer(0, 1, 4, 'info'), read('{0 10, 1 10}'), read('{0 6, 1 14}')],
    'pass',
  ],
  [
    'a bank is undecided if its balances are never read',
    [transfer(0, 1, 1)],
    'unknown: no read returned the balances of accounts 0, 1, so the initial balances are unknown',
  ],
  ['accounts may be read one at a time', [transfer(0, 1, 1), read('{0 3}'), transfer(0, 1, 1), read('{1 2}')], 'pass'],
  [
    'an unknown initial balance must not be negative',
    [transfer(1, 0, 1), read('{0 0, 1 1}')],
    'fail: a read of account 0 returned 0, but the balance was at least 1.',
  ],
  [
    'an overdraft between two reads is a violation',
    [read('{0 1, 1 1}'), transfer(0, 1, 2), transfer(1, 0, 2), read('{0 1, 1 1}')],
    'fail: a transfer (amount 2, account 0 → 1) was applied, but the balance of account 0 was 1 at that point.',
  ],
  [
    'an overdraft is allowed with negative balances',
    [read('{0 1, 1 1}'), transfer(0, 1, 2), transfer(1, 0, 2), read('{0 1, 1 1}')],
    'pass',
    { negativeBalances: true },
  ],
  [
    'many transfers may be concurrent with a read',
    [read('{0 2000, 1 0}'), amidTransfers(read('{0 1900, 1 100}')), read('{0 360, 1 1640}')],
    'pass',
  ],
  [
    'many transfers may be concurrent with the first read',
    [amidTransfers(read('{0 1900, 1 100}')), read('{0 360, 1 1640}')],
    'pass',
  ],
  [
    'a balance that goes back is found among many transfers',
    [read('{0 2000, 1 0}'), amidTransfers(read('{0 1500, 1 500}'), read('{0 1502, 1 498}'))],
    'fail: a read of account 0 returned 1502, but the balance was between 0 and 1500.',
  ],
  [
    'a wrong total is found among many transfers',
    [read('{0 2000, 1 0}'), amidTransfers(read('{0 1500, 1 502}'))],
    'fail: a read returned a total of 2002, but the total was 2000.',
  ],
])('%s', (_, calls, expected, options = {}) => {
  expect(checkJepsenEvents('bank', calls.flat(), options).slice(0, expected.length)).toBe(expected);
});

test('every method agrees with brute force on tiny histories', () => {
  const comparisons = Array.from({ length: 1000 }, (_, seed) => ({ seed, ...compareBankWithTwin(seed) }));
  const isBad = ({ methods }: (typeof comparisons)[0]) =>
    methods.all !== 'agrees' || Object.values(methods).includes('wrong');
  expect(comparisons.filter(isBad)).toEqual([]);
  expect(comparisons.filter(({ methods }) => methods.bounds === 'agrees').length).toBeGreaterThan(100);
});

test('finds the transfers that took effect after a long outage', () => {
  const balances = [1e6, 1e6, 1e6, 1e6, 1e6];
  const readAll = () => read(`{${balances.map((balance, account) => `${account} ${balance}`).join(', ')}}`);
  const inDoubt = Array.from({ length: 40 }, (_, k) => [k % 5, (k + 1 + (k % 4)) % 5, 1 + ((7919 * k ** 3) % 9973)]);
  function applyEveryFourth(first: number): void {
    for (const [from, to, amount] of inDoubt.filter((_, k) => (k >> 1) % 4 === first)) {
      balances[from] -= amount;
      balances[to] += amount;
    }
  }
  const calls = [readAll(), ...inDoubt.map(([from, to, amount], k) => transfer(from, to, amount, 'info', k + 10))];
  applyEveryFourth(0);
  calls.push(read(`{0 ${balances[0]}}`));
  applyEveryFourth(1);
  calls.push(readAll(), transfer(0, 1, 0), readAll());
  expect(checkJepsenEvents('bank', calls.flat())).toBe('pass');
});
