import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../../src/history/certificate.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { checkTransactions } from '../../../test/support/transactions/check-transactions.js';
import { parseListLog, parseVersionedLog } from '../../../test/support/transactions/parse-ordered-log.js';
import { parseRegisterLog } from '../../../test/support/transactions/parse-register-log.js';
import type { CycleDetails } from '../../base/violation-details.js';
import { levelImplies } from './levels.js';

/** Anomalies that exceed a limit of a report, a certificate or a fast path. */

const times = (count: number, line: (i: number) => string) => Array.from({ length: count }, (_, i) => line(i));
const ring = (length: number) => parseListLog(times(length, (t) => `${t}: r k${t} -; a k${(t + 1) % length} 1`));

function expectProvenFailure(log: Transactions, level: string) {
  const { violations, certificate } = checkTransactions(log, { level });
  expect(violations).not.toEqual([]);
  expect(findCertificateFlaw(certificate as Certificate, log)).toBeUndefined();
  return { ...violations[0], certificate: certificate as Certificate };
}

test.each([40, 41, 50])('a cycle of %d is shown by at most 40 steps, the last of which closes it', (length) => {
  const { steps } = expectProvenFailure(ring(length), 'serializable');
  const pairs = steps.map(({ why }) => why.match(/\d+/g)!.slice(0, 2));
  expect(new Set(pairs.map(([from]) => from)).size).toBe(40);
  expect(pairs).toHaveLength(40);
  expect(pairs.at(-1)![1]).toBe(pairs[0][0]);
});

test('the diagram of a long cycle has its first seven transactions and its last', () => {
  const { transactions, length } = expectProvenFailure(ring(12), 'serializable').details as CycleDetails;
  expect(length).toBe(12);
  expect(transactions.map(({ edge }) => edge.numberedReason!.match(/T\d+/)![0]).join(' ')).toBe(
    'T1 T2 T3 T4 T5 T6 T7 T12',
  );
});

test('the diagram lists the first six operations of a transaction, and those in the cycle', () => {
  const padding = times(8, (i) => `r p${i} -`).join('; ');
  const log = parseListLog([`0: ${padding}; r x -; a y 1`, '1: r y -; a x 1']);
  const { transactions } = expectProvenFailure(log, 'serializable').details as CycleDetails;
  const { operations, omittedOperations } = transactions.find(({ name }) => name === 'transaction 0')!;
  expect([operations.map(({ inCycle }) => Number(inCycle)).join(''), omittedOperations]).toEqual(['00000011', 2]);
});

test.each([
  [10, 'pair'],
  [11, 'cycle'],
])('a circle of %d versions has a certificate of the kind %s', (length, kind) => {
  const log = parseVersionedLog(times(length, (t) => `${t}: w x ${t + 1}<${t === 0 ? length : t}`));
  expect(expectProvenFailure(log, 'serializable').certificate.kind).toBe(kind);
});

test.each([32, 33])('a fractured read of a transaction with %d writes is found', (writes) => {
  const reads = `0: ${times(writes, (k) => `r k${k} -`).join('; ')}`;
  const writer = `1: ${times(writes, (k) => `w k${writes - 1 - k} 1`).join('; ')}`;
  for (const missed of [0, 7, writes - 1]) {
    const log = parseRegisterLog([reads, writer, `2: r k3 1; r k${missed} -`]);
    for (const level of ['read-atomic', 'serializable']) expectProvenFailure(log, level);
  }
  expect(checkTransactions(parseRegisterLog([reads, writer, '2: r k3 1; r k0 1']), {}).verdict).toBe('pass');
});

test.each([1, 40, 300])('a causal violation is found at the end of a chain of %d transactions', (length) => {
  const logReading = (parse: typeof parseListLog, write: string, last: string) =>
    parse([
      `0: ${write} x 1; ${write} k0 1`,
      ...times(length, (i) => `${i + 1}: r k${i} 1; ${write} k${i + 1} 1`),
      `${length + 1}: r k${length} 1; r x ${last}`,
    ]);
  for (const [parse, write] of [
    [parseListLog, 'a'],
    [parseRegisterLog, 'w'],
  ] as const) {
    expectProvenFailure(logReading(parse, write, '-'), 'causal');
    expect(checkTransactions(logReading(parse, write, '-'), { level: 'read-atomic' }).verdict).toBe('pass');
    expect(checkTransactions(logReading(parse, write, '1'), { level: 'causal' }).verdict).toBe('pass');
  }
});

test.each(['-', '1'])(
  'a read of y as %s misses the unreported write of a transaction whose write of x it saw',
  (version) => {
    const log = parseVersionedLog(['0: w y 1<-', '1 info: r y -; w x ?; w y ?', `2: r x 5; r y ${version}`]);
    expect(checkTransactions(log, { level: 'read-atomic' }).verdict).toBe('fail');
  },
);

test('a value that nobody wrote leaves a log undecided, unless it fails anyway', () => {
  const assuming = (lines: string[]) => ({
    ...parseRegisterLog(lines),
    assumedInitialValue: 'x = 7',
    assumedValues: new Map([[0, '7']]),
  });
  const undecided = checkTransactions(assuming(['0: r x -', '1: w x 1']), {});
  expect(undecided).toMatchObject({ verdict: 'unknown', reason: 'ambiguous', coverage: { warnings: [] } });
  const { violations, coverage } = checkTransactions(assuming(['0: r x -; w x 1', '1: r x -; w x 2']), {});
  expect(violations[0].summary).toMatch(
    /^transaction \d read x = 7, which no transaction wrote. The log fails even if/,
  );
  expect(coverage).toMatchObject({ levels: { holding: [] }, unjudged: [] });
  expect(coverage.warnings).toHaveLength(2);
});

test('every level implies read-uncommitted, which implies no other', () => {
  expect(levelImplies('read-committed', 'read-uncommitted')).toBe(true);
  expect(levelImplies('read-uncommitted', 'read-uncommitted')).toBe(true);
  expect(levelImplies('read-uncommitted', 'read-committed')).toBe(false);
});
