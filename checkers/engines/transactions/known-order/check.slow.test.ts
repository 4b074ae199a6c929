import { findCertificateFlaw } from '../../../../src/features/logs/verify/verify.js';
import { createTransactionsBuilder } from '../../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { isAllowedByBruteForce } from '../../../../test/support/transactions/brute-force.js';
import { randomTransactions } from '../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../base/search-budget.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from '../levels.js';
import { checkKnownOrder } from './check.js';

const ALL_LEVELS = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];
const HISTORIES = 100;

describe.each(['append', 'versioned'] as const)('%s', (model) => {
  const histories = Array.from({ length: HISTORIES }, (_, seed) =>
    randomTransactions(seed, {
      model,
      transactions: 2 + (seed % 4),
      sessions: 1 + (seed % 3),
      keys: 1 + (seed % 2) + (seed % 3 === 0 ? 1 : 0),
      operations: 1 + (seed % 4),
      enforcesSessionOrder: seed % 5 === 0,
    }),
  );

  test.each(ALL_LEVELS)('agrees with brute force at %s, and gives a valid certificate', (level) => {
    const verdicts = { pass: 0, fail: 0, unknown: 0 };
    let unproved = 0;
    for (const [seed, transactions] of histories.entries()) {
      const { anomalies, unknown, certificate } = checkKnownOrder(transactions, level, createSearchBudget());
      const verdict = anomalies.length > 0 ? 'fail' : unknown === undefined ? 'pass' : 'unknown';
      verdicts[verdict]++;
      if (verdict === 'unknown') continue;
      expect({ seed, passes: verdict === 'pass' }).toEqual({
        seed,
        passes: isAllowedByBruteForce(transactions, level),
      });
      if (certificate.kind === 'none') unproved++;
      else expect({ seed, why: findCertificateFlaw(certificate, transactions) }).toEqual({ seed });
    }
    expect(Math.min(verdicts.pass, verdicts.fail)).toBeGreaterThan(10);
    expect({ unknown: verdicts.unknown, unproved }).toEqual({ unknown: 0, unproved: 0 });
  });

  test('reports the same result for other levels as checking them directly', () => {
    let compared = 0;
    for (const transactions of histories) {
      const { holds = {} } = checkKnownOrder(transactions, 'strict-serializable', createSearchBudget());
      for (const [level, satisfied] of Object.entries(holds) as [IsolationLevel, boolean][]) {
        const { anomalies, unknown } = checkKnownOrder(transactions, level, createSearchBudget());
        if (unknown === undefined) expect({ level, satisfied: anomalies.length === 0 }).toEqual({ level, satisfied });
        compared++;
      }
    }
    expect(compared).toBeGreaterThan(150);
  });
});

test('passes a level only if it passes all weaker levels', () => {
  for (let seed = 0; seed < 60; seed++) {
    const transactions = randomTransactions(seed, {
      model: 'append',
      transactions: 12,
      sessions: 4,
      keys: 3,
      operations: 4,
    });
    const passes = ALL_LEVELS.filter(
      (level) => checkKnownOrder(transactions, level, createSearchBudget()).anomalies.length === 0,
    );
    const below = ALL_LEVELS.filter((level) => passes.some((passed) => levelImplies(passed, level)));
    expect({ seed, passes }).toEqual({ seed, passes: below });
  }
});

/** Builds a log of fully concurrent transactions, each in its own session. */
function concurrentLog(
  count: number,
  body: (t: number, builder: ReturnType<typeof createTransactionsBuilder>) => void,
): Transactions {
  const builder = createTransactionsBuilder('append', { hasRealTime: true, enforcesSessionOrder: false });
  for (let t = 0; t < count; t++) {
    builder.begin(t, TX_OUTCOME.ok, t, count + t);
    body(t, builder);
    builder.end();
  }
  return builder.done();
}

test('finds a cycle through 20,000 transactions', () => {
  const ring = concurrentLog(20_000, (t, builder) => {
    builder.readList(t, []);
    builder.write((t + 1) % 20_000, t);
  });
  const { anomalies, holds } = checkKnownOrder(ring, 'serializable', createSearchBudget());
  expect(anomalies.map((a) => 'cycle' in a && [a.rule, a.cycle.length])).toEqual([['G2-item', 20_000]]);
  expect(holds!['strict-snapshot-isolation']).toBe(true);
});

test('orders many unread appends, and finds a lost update among them', () => {
  const blind = concurrentLog(5000, (t, builder) => {
    if (t === 0) builder.readList('x', []);
    builder.write('x', t);
  });
  expect(checkKnownOrder(blind, 'strict-serializable', createSearchBudget()).certificate.kind).toBe('order');
  const two = concurrentLog(5000, (t, builder) => {
    if (t === 0 || t === 3000) builder.readList('x', []);
    builder.write('x', t);
  });
  expect(checkKnownOrder(two, 'snapshot-isolation', createSearchBudget()).anomalies.map(({ rule }) => rule)).toEqual([
    'lost-update',
  ]);
  expect(checkKnownOrder(two, 'prefix', createSearchBudget()).certificate.kind).toBe('commit-order');
});

test('is undecided when the budget runs out', () => {
  const ring = concurrentLog(100, (t, builder) => {
    builder.readList(t, []);
    builder.write((t + 1) % 100, t);
  });
  expect(checkKnownOrder(ring, 'serializable', createSearchBudget(150))).toMatchObject({
    anomalies: [],
    unknown: { reason: 'budget', why: 'the budget ran out while sorting the transactions' },
  });
});
