import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { historyOfLedgerCalls } from '../../../test/generators/causal-ledger.js';
import { findEarlyFork } from './long-fork.js';

type Balances = Record<string, number>;
type Transfer = { from: string; to: string; amount: number };

const ACCOUNTS: Balances = { a: 3, b: 3, c: 3 };

function apply(balances: Balances, { from, to, amount }: Transfer): Balances {
  return { ...balances, [from]: balances[from] - amount, [to]: balances[to] + amount };
}

function refute(transfers: readonly Transfer[], reads: readonly Balances[], later: readonly Transfer[] = []) {
  const pay = (transfer: Transfer, i: number) => ({
    request: { do: 'transfer', tx: `t${i}`, ...transfer },
    result: { result: 'applied' },
  });
  const read = (balances: Balances) => ({ request: { do: 'read' }, result: { balances } });
  const calls = [...transfers, ...later].map(pay);
  const all = [...calls.slice(0, transfers.length), ...reads.map(read), ...calls.slice(transfers.length)];
  const requests = all.map((call) => ({ client: 'c1', at: 'n1', ...call }));
  return findEarlyFork(historyOfLedgerCalls(requests, ACCOUNTS));
}

test('names the two reads of a fork, although later transfers would connect their states', () => {
  const first = { from: 'a', to: 'b', amount: 1 };
  const second = { from: 'a', to: 'c', amount: 2 };
  const reads = [ACCOUNTS, apply(ACCOUNTS, first), apply(ACCOUNTS, second)];
  expect(refute([first, second], reads, [{ from: 'b', to: 'a', amount: 1 }])?.[0]).toBe(
    'c1 read a=2, b=4, c=3 at n1, and c1 read a=1, b=3, c=5 at n1. No serial order explains both: only the first matches a state with transfer t0 (amount 1, a → b), and only the second one with transfer t1 (amount 2, a → c).',
  );
});

function hasOrder(state: Balances, transfers: readonly Transfer[], reads: readonly Balances[]): boolean {
  const left = reads.filter((read) => Object.entries(read).some(([account, balance]) => state[account] !== balance));
  return left.length === 0 || transfers.some((one, i) => hasOrder(apply(state, one), transfers.toSpliced(i, 1), left));
}

test('agrees with brute force', () => {
  const outcomes = new Set<boolean>();
  for (let seed = 1; seed <= 200; seed++) {
    const random = randomSequence(keyedRandom(seed, 'ledger', 'fork'));
    const pick = <Item>(items: readonly Item[]) => items[integerIn(random(), 0, items.length - 1)];
    const transfers = Array.from({ length: 5 }, () => {
      const [from, to] = pick(['ab', 'bc', 'ca', 'ba']);
      return { from, to, amount: pick([1, 2, 4]) };
    });
    const reads = Array.from({ length: 2 }, () => transfers.filter(() => random() < 0.7).reduce(apply, ACCOUNTS));
    const holds = hasOrder(ACCOUNTS, transfers, reads);
    expect({ seed, holds: refute(transfers, reads) === undefined }).toEqual({ seed, holds });
    outcomes.add(holds);
  }
  expect(outcomes.size).toBe(2);
});
