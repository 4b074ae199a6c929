import { createTransactionsBuilder } from '../../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { findCertificateFlaw } from '../../../../src/verify/verify.js';
import { isAllowedByBruteForce } from '../../../../test/support/transactions/brute-force.js';
import { parseListLog, parseVersionedLog } from '../../../../test/support/transactions/parse-ordered-log.js';
import { createSplitMixRandom } from '../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../core/search-budget.js';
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

test('who made a version is guessed, and some guess explains everything', () => {
  // Version 2 is of the second, for the first came before nobody but the reader of its other write.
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

test('a version that nobody saw was made between two that somebody did', () => {
  // Numbers 2 and 3 are missing; the read of 3 tells of both.
  const log = parseVersionedLog([
    '0: w x 1<-',
    '1 info: w x ?',
    '2 info: w x ?; w y ?',
    '3: r x 3; r y 1',
    '4: w x 4<3',
  ]);
  expect(checkAndVerify(log, 'serializable')).toBe('holds, order');
});

test('where nobody can have made it, none of the ways will do', () => {
  const first = parseVersionedLog(['0: r x 5; w x 1<-', '1 info: w x ?', '2 info: w x ?']);
  expect(checkAndVerify(first, 'read-committed')).toBe('no-order, unproved');
  const between = parseVersionedLog(['0: r x 2; w x 4<3', '1 info: w x ?', '2 info: w x ?']);
  expect(checkAndVerify(between, 'prefix')).toBe('holds, commit-order');
  expect(checkAndVerify(between, 'snapshot-isolation')).toBe('no-order, unproved');
});

test('two writes of an info to one key are one step of it', () => {
  const log = parseVersionedLog(['0 info: w x ?; w x ?; w y ?', '1: r x 2; r y 1']);
  for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[])
    expect(checkAndVerify(log, level)).toMatch(/^holds/);
});

test('neither order of two who wrote what nobody read will do', () => {
  const log = parseListLog(['2: a x 3; r z -; a y 5', '1: a z 1', '0: r x -; r z 1; a y 6']);
  expect(checkAndVerify(log, 'prefix')).toBe('holds, commit-order');
  expect(checkAndVerify(log, 'snapshot-isolation')).toBe('no-order, exhausted');
});

test('two of whom neither has seen the other are enough, whatever else nobody read', () => {
  const others = Array.from({ length: 20 }, (_, i) => `${i + 2}: a z ${i + 3}`);
  const log = parseListLog(['0: r x -; a y 1; a z 1', '1: r y -; a x 1; a z 2', ...others]);
  const { anomalies, certificate } = checkKnownOrder(log, 'snapshot-isolation', createSearchBudget());
  expect(anomalies).toEqual([{ rule: 'no-order', transactions: [0, 1] }]);
  expect([certificate.kind, findCertificateFlaw(certificate, log)]).toEqual(['exhausted', undefined]);
});

test('many unanswered writes of a key are given out in no time', () => {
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

test('a write that replaces itself, or not what its own transaction wrote', () => {
  const log = parseVersionedLog(['0: w x 1<1', '1: w y 1<-; w y 2<-', '2: r y 2']);
  const { anomalies } = checkKnownOrder(log, 'read-committed', createSearchBudget());
  expect(anomalies.slice(0, 3)).toEqual([
    { rule: 'internal', operations: [2, 1], says: 'did not replace what it had itself written' },
    { rule: 'incompatible-order', operations: [0], says: 'made version 1 in place of itself' },
    {
      rule: 'incompatible-order',
      operations: [1, 2],
      says: 'replaced the state at the start, which another write replaced too',
    },
  ]);
});

test('that a level is broken is told whatever the budget, with some cycle', () => {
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

test('versions that replace each other in a circle', () => {
  const log = parseVersionedLog(['0: w x 1<3', '1: w x 2<1', '2: w x 3<2', '3: r x 3']);
  expect(checkKnownOrder(log, 'read-committed', createSearchBudget()).anomalies[0]).toEqual({
    rule: 'incompatible-order',
    operations: [2, 0, 1],
    says: 'made a version that replaces its own successor',
  });
});

test('what an aborted write replaced nobody need have made', () => {
  const log = parseVersionedLog(['0 fail: w x 2<1', '1: r x 2', '2 info: w x ?']);
  for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[])
    expect(checkAndVerify(log, level)).toBe('G1a, pair');
});

test('where one write must have made two versions, no cycle by way of the one it may have made proves anything', () => {
  const log = parseVersionedLog(['0: r x 1', '1 info: w x ?', '2: r x 2; w x 3<-', '0: w y 1<-; w x 4<3']);
  expect(checkAndVerify(log, 'strong-session-serializable')).toBe('thin-air, unproved');
});

/** Of a database that does one transaction after the other, at some time while it lasts, and often does not answer. */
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
    // Who is not answered is a session of his own from then on.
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

test('of a right database some guess nearly always explains everything, however seldom it answers', () => {
  const verdicts = Array.from({ length: 60 }, (_, seed) => {
    const { anomalies, unknown } = checkKnownOrder(logWithManyTimeouts(seed, 60), 'serializable', createSearchBudget());
    return { seed, rules: anomalies.map(({ rule }) => rule), unknown };
  });
  expect(verdicts.filter(({ rules }) => rules.length > 0)).toEqual([]);
  expect(verdicts.filter(({ unknown }) => unknown !== undefined).length).toBeLessThan(4);
});
