import { findCertificateFlaw } from '../../../../src/features/logs/verify/verify.js';
import type { Transactions } from '../../../../src/history/transactions/model.js';
import { isAllowedByBruteForce } from '../../../../test/support/transactions/brute-force.js';
import { parseRegisterLog } from '../../../../test/support/transactions/parse-register-log.js';
import { randomTransactions } from '../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../base/search-budget.js';
import { buildCycleCertificate } from '../cycle-certificate.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import type { DependencyEdge, IsolationResult } from '../result.js';
import { checkUnknownOrder } from './check.js';

const ALL_LEVELS = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];

function check(history: Transactions, level: IsolationLevel): IsolationResult {
  return checkUnknownOrder(history, level, createSearchBudget(1e8, 1 << 22));
}

test.each(ALL_LEVELS)('agrees with brute force at %s, and gives a valid certificate', (level) => {
  const verdicts = { pass: 0, fail: 0 };
  for (let seed = 0; seed < 150; seed++) {
    const history = randomTransactions(seed, {
      model: 'register',
      transactions: 1 + (seed % 5),
      sessions: 1 + (seed % 4),
      keys: 1 + (seed % 3),
      operations: 2 + (seed % 3),
      enforcesSessionOrder: seed % 3 === 0,
      allCommit: seed % 2 === 0,
    });
    const { unknown, anomalies, certificate } = check(history, level);
    const passes = anomalies.length === 0;
    expect({ seed, passes, unknown }).toEqual({
      seed,
      passes: isAllowedByBruteForce(history, level),
      unknown: undefined,
    });
    expect({ seed, flaw: findCertificateFlaw(certificate, history) }).toEqual({ seed, flaw: undefined });
    verdicts[passes ? 'pass' : 'fail']++;
  }
  expect(Math.min(verdicts.pass, verdicts.fail)).toBeGreaterThan(5);
});

describe('every level forbids', () => {
  test.each([
    ['G1a', ['0 fail: w x 1', '1: r x 1'], [1, 0], 'read x = 1, which an aborted transaction wrote'],
    ['G1b', ['0: w x 1; w x 2', '1: r x 1'], [2, 0], 'read x = 1, an intermediate write of another transaction'],
    ['thin-air', ['0: r x 1'], [0], 'read x = 1, which no transaction wrote'],
    ['future-read', ['0: r x 1; w x 1'], [0, 1], 'read x = 1 before writing that value itself'],
    ['internal', ['0: w x 1; r x -'], [1, 0], 'read x = nil after writing x = 1 itself'],
  ])('%s', (rule, lines, operations, description) => {
    for (const level of ALL_LEVELS) {
      const { anomalies, certificate } = check(parseRegisterLog(lines), level);
      expect(anomalies).toEqual([{ rule, operations, description }]);
      expect(certificate).toEqual({ kind: 'pair', level, anomaly: rule, operations });
    }
  });
});

test('allows a non-repeatable read only at read-committed', () => {
  const history = parseRegisterLog(['0: w x 1', '1: w x 2', '2: r x 1; r x 2']);
  expect(check(history, 'read-committed').anomalies).toEqual([]);
  expect(check(history, 'read-atomic').anomalies).toEqual([
    { rule: 'non-repeatable-read', operations: [3, 2], description: 'read x = 2 after reading x = 1' },
  ]);
});

test('justifies an inferred write order with the reads that force it', () => {
  // t2 has seen t1 but reads x from t0. t3 has seen t0 but reads x from t1.
  const lines = ['0: w x 1; w z 1', '1: w x 2; w y 2', '2: r y 2; r x 1', '3: r z 1; r x 2'];
  expect(check(parseRegisterLog(lines), 'read-committed').anomalies).toEqual([]);
  const history = parseRegisterLog(lines, { enforcesSessionOrder: true });
  const cycle: DependencyEdge[] = [
    { from: 0, to: 1, type: 'ww', by: [0, 2], shownBy: 7, because: [{ from: 0, to: 3, type: 'wr', by: [1, 6] }] },
    { from: 1, to: 0, type: 'ww', by: [2, 0], shownBy: 5, because: [{ from: 1, to: 2, type: 'wr', by: [3, 4] }] },
  ];
  const { anomalies, certificate } = check(history, 'read-committed');
  expect(anomalies).toEqual([{ rule: 'G-single', cycle }]);
  expect(certificate).toEqual(buildCycleCertificate('read-committed', cycle));
});

test('allows write skew at snapshot-isolation but not at serializable', () => {
  const history = parseRegisterLog(['0 0..2: r x -; w y 1', '1 1..3: r y -; w x 1']);
  expect(check(history, 'snapshot-isolation').anomalies).toEqual([]);
  expect(check(history, 'serializable').anomalies).toEqual([
    {
      rule: 'write-skew',
      cycle: [
        { from: 0, to: 1, type: 'rw', by: [0, 3] },
        { from: 1, to: 0, type: 'rw', by: [2, 1] },
      ],
    },
  ]);
});

test('certifies a pass with an order that omits aborted and unobserved transactions', () => {
  const history = parseRegisterLog([
    '0: w x 1',
    '1 fail: w x 2',
    '2 info: w x 3',
    '3 info: w x 4',
    '4: r x 4',
    '5: r x 1',
  ]);
  expect(check(history, 'serializable').certificate).toEqual({
    kind: 'order',
    level: 'serializable',
    transactions: [0, 5, 3, 4],
  });
  expect(check(history, 'causal').certificate).toMatchObject({ kind: 'commit-order' });
  expect(check(history, 'snapshot-isolation').certificate).toMatchObject({ kind: 'begin-commit-order' });
});

test('reports a lost update and the levels that still hold', () => {
  const history = parseRegisterLog(['0: w x 1', '1 2..4: r x 1; w x 2', '2 3..5: r x 1; w x 3']);
  const { anomalies, holds } = check(history, 'serializable');
  expect(anomalies).toEqual([
    {
      rule: 'lost-update',
      operations: [3, 4, 1, 2],
      description: 'read x = 1 and overwrote it, but so did another transaction',
    },
  ]);
  expect(holds).toEqual({
    'read-committed': true,
    'read-atomic': true,
    causal: true,
    prefix: true,
    'snapshot-isolation': false,
    serializable: false,
    'strong-session-snapshot-isolation': false,
    'strong-session-serializable': false,
    'strict-snapshot-isolation': false,
    'strict-serializable': false,
  });
});

test('reports a lost update of the initial state', () => {
  const history = parseRegisterLog(['0 0..2: r x -; w x 1', '1 1..3: r x -; w x 2']);
  expect(check(history, 'serializable').anomalies).toEqual([
    {
      rule: 'lost-update',
      operations: [2, 3, 0, 1],
      description: 'read x = nil and overwrote it, but so did another transaction',
    },
  ]);
});

test('is undecided for a duplicate write, missing real time, or an exhausted budget', () => {
  expect(check(parseRegisterLog(['0: w x 1', '1: w x 1']), 'serializable').unknown).toEqual({
    reason: 'precondition',
    why: 'x = 1 was written twice, so a read of it cannot be matched to one write',
  });
  const untimed = parseRegisterLog(['0: w x 1'], { hasRealTime: false });
  expect(check(untimed, 'strict-serializable').unknown).toEqual({
    reason: 'unsupported',
    why: 'strict-serializable requires real-time order, which the log does not record',
  });
  expect(
    checkUnknownOrder(parseRegisterLog(['0: w x 1', '1: r x 1']), 'serializable', createSearchBudget(5)).unknown,
  ).toEqual({
    reason: 'budget',
    why: expect.stringMatching(/^the budget ran out while /),
  });
});

/**
 * Two versions each of x and y, and a reader for every combination. No single write order is forced, but no order is
 * valid.
 */
const UNORDERABLE = [
  '0: w x 1',
  '1: w x 2',
  '2: w y 1',
  '3: w y 2',
  '4: r x 1; r y 1',
  '5: r x 1; r y 2',
  '6: r x 2; r y 1',
  '7: r x 2; r y 2',
];

test.each(['serializable', 'snapshot-isolation'] as const)(
  'tries every order at %s when no constraint can be inferred',
  (level) => {
    const history = parseRegisterLog(UNORDERABLE);
    const { anomalies, certificate } = check(history, level);
    expect(anomalies).toEqual([{ rule: 'no-order', transactions: [0, 1, 2, 3, 4, 5, 6, 7] }]);
    expect(certificate).toEqual({ kind: 'exhausted', level, transactions: [0, 1, 2, 3, 4, 5, 6, 7] });
    expect(findCertificateFlaw(certificate, history)).toBeUndefined();
    expect(check(parseRegisterLog(UNORDERABLE.slice(0, 7)), level).anomalies).toEqual([]);
  },
);

test('finds no snapshot order when two pairs of writers all missed each other', () => {
  const lines = ['0: w x 1; r y -', '1: w x 2; r y -', '2: w y 1; r x -', '3: w y 2; r x -'];
  const log = parseRegisterLog(lines.map((line, t) => line.replace(':', ` ${t}..${t + 4}:`)));
  const { anomalies, certificate, holds } = check(log, 'snapshot-isolation');
  expect([anomalies[0]!.rule, certificate.kind, holds?.prefix]).toEqual(['no-order', 'exhausted', true]);
});

test('names only the transactions that have no order', () => {
  const others = (first: number) =>
    Array.from(
      { length: 30 },
      (_, i) => `${8 + (i % 3)}: r z ${first + i === 0 ? '-' : first + i}; w z ${first + i + 1}`,
    );
  const history = parseRegisterLog([...others(0), ...UNORDERABLE, ...others(30)]);
  const { anomalies, certificate } = check(history, 'serializable');
  const transactions = [30, 31, 32, 33, 34, 35, 36, 37];
  expect(anomalies).toEqual([{ rule: 'no-order', transactions }]);
  expect(certificate).toEqual({ kind: 'exhausted', level: 'serializable', transactions });
  expect(findCertificateFlaw(certificate, history)).toBeUndefined();
});

test('reports an anomaly from a window with the indexes of the whole log', () => {
  const lines = Array.from({ length: 400 }, (_, i) => [`0: w x ${i}; w y ${i}`, `1: r x ${i}; r y ${i}`]).flat();
  const history = parseRegisterLog(lines.with(501, '1: r x 250; r y 240'));
  const { anomalies, certificate } = check(history, 'serializable');
  expect(anomalies).toEqual([
    {
      rule: 'G-single',
      cycle: [
        {
          from: 480,
          to: 500,
          type: 'ww',
          by: [960, 1000],
          shownBy: 1002,
          because: [{ from: 480, to: 501, type: 'wr', by: [961, 1003] }],
        },
        {
          from: 500,
          to: 480,
          type: 'ww',
          by: [1001, 961],
          shownBy: 1003,
          because: [{ from: 500, to: 501, type: 'wr', by: [1000, 1002] }],
        },
      ],
    },
  ]);
  expect(findCertificateFlaw(certificate, history)).toBeUndefined();
});

test('after a failure, checks the weaker levels even in a long log', () => {
  const writeSkew = ['0: r x -; w y 1', '1: r y -; w x 1'];
  const log = parseRegisterLog([...writeSkew, ...Array(10_000).fill('2: r z -')]);
  expect(check(log, 'strong-session-serializable').holds).toMatchObject({ 'strong-session-snapshot-isolation': true });
});
