import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { runChecker } from '../verdict/run-checker.js';
import { moneyConservation } from './checker.js';

/** A serial bank with the operations of Jepsen's bank test: transfers, and reads of all accounts. */
const ACCOUNTS = 4;
const step = fc.oneof(
  fc.record({ from: fc.nat(ACCOUNTS - 1), to: fc.nat(ACCOUNTS - 1), amount: fc.integer({ min: 1, max: 9 }) }),
  fc.constant('read' as const),
);
type Step = { from: number; to: number; amount: number } | 'read';

/** Builds its history. If `wrong` is given, that read returns a wrong balance for one account. */
function historyOf(
  steps: readonly Step[],
  negativeBalances: boolean,
  wrong?: { read: number; account: number; by: number },
) {
  const balances = [20, 0, 0, 0];
  const events: HandWrittenEvent[] = [];
  const add = (k: string, body: unknown) => events.push({ v: 'client', k, node: 'c1', body: JSON.stringify(body) });
  let reads = 0;
  let isNegative = false;
  for (const one of ['read' as const, ...steps]) {
    if (one === 'read') {
      const observed = balances.map((balance, n) =>
        reads === wrong?.read && n === wrong.account ? balance + wrong.by : balance,
      );
      reads++;
      isNegative ||= observed.some((balance) => balance < 0);
      add('invoke', { do: 'read' });
      add('ok', { do: 'read', balances: Object.fromEntries(observed.entries()) });
    } else {
      balances[one.from]! -= one.amount;
      balances[one.to]! += one.amount;
      add('invoke', { do: 'transfer', ...one });
      add('ok', { do: 'transfer' });
    }
  }
  const spec = { ...minimalHeader().spec, totals: { read: 'read', transfer: 'transfer' } };
  return { history: historyFromEvents({ spec, config: { negativeBalances } }, events), reads, isNegative };
}

const seed = { seed: 11, numRuns: 150 };

test('a correct bank passes, unless it has a negative balance that is not allowed', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), fc.boolean(), (steps, negativeBalances) => {
      const { history, isNegative } = historyOf(steps, negativeBalances);
      const { verdict, violations } = runChecker(moneyConservation, history, {});
      const rules = [...new Set(violations.map(({ rule }) => rule))];
      expect(rules).toEqual(isNegative && !negativeBalances ? ['negative-balance'] : []);
      if (rules.length === 0) expect(verdict).toBe(steps.some((one) => one !== 'read') ? 'pass' : 'unknown');
    }),
    seed,
  );
});

test('finds a single wrong balance in any read and any account', async () => {
  const wrong = fc.record({
    read: fc.integer({ min: 1, max: 5 }),
    account: fc.nat(ACCOUNTS - 1),
    by: fc.integer({ min: 1, max: 9 }),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 20 }), wrong, (steps, error) => {
      const { history, reads } = historyOf(steps, true, error);
      fc.pre(error.read < reads);
      const { violations } = runChecker(moneyConservation, history, {});
      expect(violations.map(({ rule, summary }) => [rule, summary.split('. ')[0]])).toEqual([
        ['read-total', `c1 read a total of ${20 + error.by} across all accounts, ${error.by} more than expected`],
      ]);
    }),
    seed,
  );
});
