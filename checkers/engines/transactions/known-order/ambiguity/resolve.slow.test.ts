import { findCertificateFlaw } from '../../../../../src/features/logs/verify/verify.js';
import { createTransactionsBuilder } from '../../../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { isAllowedByBruteForce } from '../../../../../test/support/transactions/brute-force.js';
import { parseListLog, parseVersionedLog } from '../../../../../test/support/transactions/parse-ordered-log.js';
import { createSplitMixRandom } from '../../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../../base/search-budget.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../../levels.js';
import { checkKnownOrder } from '../check.js';

function checkAndVerify(log: Transactions, level: IsolationLevel): string {
  const { anomalies, unknown, certificate } = checkKnownOrder(log, level, createSearchBudget());
  const verdict = anomalies.length > 0 ? anomalies[0]!.rule : unknown === undefined ? 'holds' : 'unknown';
  const proof = certificate.kind === 'none' ? 'unproved' : certificate.kind;
  if (certificate.kind !== 'none') expect(findCertificateFlaw(certificate, log)).toBeUndefined();
  expect(isAllowedByBruteForce(log, level)).toBe(verdict === 'holds');
  return `${verdict}, ${proof}`;
}

test('guesses which indeterminate write created each version', () => {
  // Session 3 read x = 2 but missed the write of y by session 1, so session 2 must have written x = 2.
  const log = parseVersionedLog([
    '0: w x 1<-; w y 1<-',
    '1 info: w x ?; w y ?',
    '2 info: w x ?',
    '3: r x 2; r y 1',
    '4: w x 4<3; r y 2',
  ]);
  expect(checkAndVerify(log, 'snapshot-isolation')).toBe('holds, begin-commit-order');
  expect(checkAndVerify(log, 'serializable')).toBe('holds, order');
});

test('infers an unobserved version between two observed ones', () => {
  // Versions 2 and 3 have no acknowledged writer. The read of 3 shows that both exist.
  const log = parseVersionedLog([
    '0: w x 1<-',
    '1 info: w x ?',
    '2 info: w x ?; w y ?',
    '3: r x 3; r y 1',
    '4: w x 4<3',
  ]);
  expect(checkAndVerify(log, 'serializable')).toBe('holds, order');
});

test('fails when no assignment of writers has a valid order', () => {
  const first = parseVersionedLog(['0: r x 5; w x 1<-', '1 info: w x ?', '2 info: w x ?']);
  expect(checkAndVerify(first, 'read-committed')).toBe('no-order, unproved');
  const between = parseVersionedLog(['0: r x 2; w x 4<3', '1 info: w x ?', '2 info: w x ?']);
  expect(checkAndVerify(between, 'prefix')).toBe('holds, commit-order');
  expect(checkAndVerify(between, 'snapshot-isolation')).toBe('no-order, unproved');
});

test('treats two indeterminate writes of a key by one transaction as consecutive versions', () => {
  const log = parseVersionedLog(['0 info: w x ?; w x ?; w y ?', '1: r x 2; r y 1']);
  for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[])
    expect(checkAndVerify(log, level)).toMatch(/^holds/);
});

test('fails when neither order of two unread writes is valid', () => {
  const log = parseListLog(['2: a x 3; r z -; a y 5', '1: a z 1', '0: r x -; r z 1; a y 6']);
  expect(checkAndVerify(log, 'prefix')).toBe('holds, commit-order');
  expect(checkAndVerify(log, 'snapshot-isolation')).toBe('no-order, exhausted');
});

test('finds two conflicting writers among many unread writes', () => {
  const others = Array.from({ length: 20 }, (_, i) => `${i + 2}: a z ${i + 3}`);
  const log = parseListLog(['0: r x -; a y 1; a z 1', '1: r y -; a x 1; a z 2', ...others]);
  const { anomalies, certificate } = checkKnownOrder(log, 'snapshot-isolation', createSearchBudget());
  expect(anomalies).toEqual([{ rule: 'no-order', transactions: [0, 1] }]);
  expect([certificate.kind, findCertificateFlaw(certificate, log)]).toEqual(['exhausted', undefined]);
});

test('assigns versions to many indeterminate writes within a small budget', () => {
  const many = 20_000;
  const log = parseVersionedLog([
    ...Array.from(
      { length: many / 2 },
      (_, i) => `0 ${many + 2 * i}..${many + 2 * i + 1}: w x ${2 * i + 2}<${2 * i + 1}`,
    ),
    ...Array.from({ length: many }, (_, i) => `${i + 1} info ${i}..${4 * many + i}: w x ?`),
  ]);
  const budget = createSearchBudget(2e7);
  expect(checkKnownOrder(log, 'strict-serializable', budget).certificate.kind).toBe('order');
});

test('reports a write that replaces itself or skips its own earlier write', () => {
  const log = parseVersionedLog(['0: w x 1<1', '1: w y 1<-; w y 2<-', '2: r y 2']);
  const { anomalies } = checkKnownOrder(log, 'read-committed', createSearchBudget());
  expect(anomalies.slice(0, 3)).toEqual([
    { rule: 'internal', operations: [2, 1], description: 'replaced a version other than its own previous write' },
    { rule: 'incompatible-order', operations: [0], description: 'replaced version 1 with itself' },
    {
      rule: 'incompatible-order',
      operations: [1, 2],
      description: 'replaced the initial state, which another write also replaced',
    },
  ]);
});

test('reports a cycle even if the budget runs out after the violation is detected', () => {
  const ring = parseListLog(Array.from({ length: 300 }, (_, t) => `${t}: r k${t} -; a k${(t + 1) % 300} ${t}`));
  for (const steps of [2500, 4000, 1e6]) {
    const { anomalies, unknown } = checkKnownOrder(ring, 'serializable', createSearchBudget(steps));
    expect({ steps, unknown, rules: anomalies.map(({ rule }) => rule) }).toEqual({
      steps,
      unknown: undefined,
      rules: ['G2-item'],
    });
  }
});

test('reports versions that replace each other in a cycle', () => {
  const log = parseVersionedLog(['0: w x 1<3', '1: w x 2<1', '2: w x 3<2', '3: r x 3']);
  expect(checkKnownOrder(log, 'read-committed', createSearchBudget()).anomalies[0]).toEqual({
    rule: 'incompatible-order',
    operations: [2, 0, 1],
    description: 'wrote a version that is part of a cycle in the version order',
  });
});

test('does not require a writer for the version that an aborted write replaced', () => {
  const log = parseVersionedLog(['0 fail: w x 2<1', '1: r x 2', '2 info: w x ?']);
  for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[])
    expect(checkAndVerify(log, level)).toBe('G1a, pair');
});

test('gives no certificate when there are more orphan versions than indeterminate writes', () => {
  const log = parseVersionedLog(['0: r x 1', '1 info: w x ?', '2: r x 2; w x 3<-', '0: w y 1<-; w x 4<3']);
  expect(checkAndVerify(log, 'strong-session-serializable')).toBe('thin-air, unproved');
});

/** Simulates a serializable database in which a third of the transactions time out. */
function logWithManyTimeouts(seed: number, transactions: number): Transactions {
  const random = createSplitMixRandom(seed);
  const clients = 6;
  const newest = new Map<number, number>();
  const plans = Array.from({ length: transactions }, (_, t) => {
    const isAcknowledged = random(3) > 0;
    const hasEffect = isAcknowledged || random(2) === 0;
    const operations = Array.from({ length: 1 + random(3) }, () => ({ key: random(4), isWrite: random(2) === 0 })).map(
      ({ key, isWrite }) => {
        const found = newest.get(key) ?? null;
        if (isWrite && hasEffect) newest.set(key, (found ?? 0) + 1);
        return { key, isWrite, found };
      },
    );
    // A transaction that times out gets a session of its own.
    return {
      session: isAcknowledged ? t % clients : clients + t,
      isAcknowledged,
      invoked: 3 * t,
      completed: 3 * t + 1 + 3 * random(2 * clients),
      operations,
    };
  });
  const builder = createTransactionsBuilder('versioned', { hasRealTime: false, enforcesSessionOrder: false });
  for (const { session, isAcknowledged, invoked, completed, operations } of plans.sort(
    (a, b) => a.completed - b.completed,
  )) {
    builder.begin(session, isAcknowledged ? TX_OUTCOME.ok : TX_OUTCOME.info, invoked, completed);
    for (const { key, isWrite, found } of operations) {
      if (!isWrite) builder.read(key, isAcknowledged ? found : undefined);
      else if (isAcknowledged) builder.write(key, (found ?? 0) + 1, found);
      else builder.write(key, undefined, undefined);
    }
    builder.end();
  }
  return builder.done();
}

test('almost always finds a valid guess for a correct database with many timeouts', () => {
  const verdicts = Array.from({ length: 60 }, (_, seed) => {
    const { anomalies, unknown } = checkKnownOrder(logWithManyTimeouts(seed, 60), 'serializable', createSearchBudget());
    return { seed, rules: anomalies.map(({ rule }) => rule), unknown };
  });
  expect(verdicts.filter(({ rules }) => rules.length > 0)).toEqual([]);
  expect(verdicts.filter(({ unknown }) => unknown !== undefined).length).toBeLessThan(4);
});
