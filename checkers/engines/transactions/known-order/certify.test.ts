import { findCertificateFlaw } from '../../../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../../../src/history/certificate.js';
import { parseListLog, parseVersionedLog } from '../../../../test/support/transactions/parse-ordered-log.js';
import { createSplitMixRandom, randomTransactions } from '../../../../test/support/transactions/random-transactions.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import { certifyKnownOrderPass } from './certify.js';
import { indexListLog } from './index-lists.js';
import { indexVersionedLog } from './index-versioned.js';

/** The search finds only valid orders, so these tests hand wrong ones to the safeguard that replays them. */

/** `order` lists transactions, such as `1 0`, or their begins and commits, such as `b0 b1 c0 c1`. Returns the flaw. */
function replay(lines: string[], level: IsolationLevel, order: string): string | undefined {
  const isList = !lines.some((line) => line.includes('w '));
  const index = isList ? indexListLog(parseListLog(lines)) : indexVersionedLog(parseVersionedLog(lines));
  const isPoints = order.startsWith('b');
  const entries = Int32Array.from(order.split(' '), (entry) =>
    isPoints ? 2 * Number(entry.slice(1)) + Number(entry[0] === 'c') : Number(entry),
  );
  const { unknown } = certifyKnownOrderPass(index, level, { order: entries, isPoints }, {});
  return unknown?.why.replace('the order that was found is invalid: ', '');
}

const READS_FROM = ['0: a x 1', '1: r x 1'];
const ONE_SESSION = ['0 0..1: a x 1', '0 2..3: a y 1'];
const IN_TURN = ['0 0..1: a x 1', '1 2..3: a y 1'];
const TWO_WRITERS = ['0: w x 1<-', '1: w x 2<1'];
const SKEW = ['0: r x -; a y 1', '1: r y -; a x 1'];

test.each<[lines: string[], level: IsolationLevel, valid: string, invalid: string, flaw: string]>([
  [READS_FROM, 'serializable', '0 1', '0', 'transactions are missing'],
  [READS_FROM, 'serializable', '0 1 2', '1 0', 'a read returned a different version'],
  [READS_FROM, 'prefix', '0 1', '1 0', 'a read returned a different version'],
  [READS_FROM, 'snapshot-isolation', 'b0 c0 b1 c1 b2', 'b0 b1 c0 c1', 'a read returned a different version'],
  [READS_FROM, 'causal', '0 1', '1 0', 'a transaction precedes one that it read from'],
  [['0: r x 1', '1: a x 1'], 'causal', '1 0', '0 1', 'a transaction precedes one that it read from'],
  [['0: a y 1', '1: a x 1', '2: r x 1'], 'causal', '1 2 0', '2 1 0', 'a transaction precedes one that it read from'],
  [[...READS_FROM, '2: a x 2'], 'serializable', '0 1 2', '2 0 1', 'a read returned a list of a different length'],
  [ONE_SESSION, 'strong-session-serializable', '0 1', '1 0', 'it violates session order'],
  [ONE_SESSION, 'strong-session-snapshot-isolation', 'b0 c0 b1 c1', 'b1 b0 c0 c1', 'it violates session order'],
  [IN_TURN, 'strict-serializable', '0 1', '1 0', 'it violates real-time order'],
  [IN_TURN, 'strict-snapshot-isolation', 'b0 c0 b1 c1', 'b1 b0 c0 c1', 'it violates real-time order'],
  [TWO_WRITERS, 'serializable', '0 1', '1 0', 'a write replaced a different version'],
  [TWO_WRITERS, 'snapshot-isolation', '0 1', '1 0', 'a write replaced a different version'],
  [TWO_WRITERS, 'snapshot-isolation', 'b0 c0 b1 c1', 'b0 b1 c0 c1', 'two writers of a key overlap'],
  [TWO_WRITERS, 'read-committed', '0 1', '1 0', 'the commit order contradicts the version order'],
  [SKEW, 'snapshot-isolation', 'b0 b1 c0 c1', 'b0 c0 b1 c1', 'a read returned a different version'],
])('%j at %s allows the order %s, but not %s', (lines, level, valid, invalid, flaw) => {
  expect([valid, invalid].map((order) => replay(lines, level, order))).toEqual([undefined, flaw]);
});

test.each<[lines: string[], level: IsolationLevel, order: string]>([
  [ONE_SESSION, 'serializable', '1 0'],
  [IN_TURN, 'strong-session-serializable', '1 0'],
  [TWO_WRITERS, 'prefix', 'b0 b1 c0 c1'],
  [['0: a x 1', '1: a x 2'], 'read-committed', '1 0'],
  [['0 info 0..1: a x 1', '1 2..3: a y 1', '2 4..5: r x 1'], 'strict-serializable', '1 0 2'],
])('%j at %s allows the order %s', (lines, level, order) => {
  expect(replay(lines, level, order)).toBeUndefined();
});

test.each(['append', 'versioned'] as const)(
  'certifies a random serial order of %s logs only if the verifier does',
  (model) => {
    const levels = (Object.keys(ISOLATION_LEVELS) as IsolationLevel[]).filter((level) =>
      level.endsWith('serializable'),
    );
    let certified = 0;
    for (let seed = 0; seed < 300; seed++) {
      const random = createSplitMixRandom(seed);
      const log = randomTransactions(seed, {
        model,
        transactions: 3,
        sessions: 2,
        keys: 2,
        operations: 2,
        allCommit: true,
      });
      const index = model === 'append' ? indexListLog(log) : indexVersionedLog(log);
      if (index.anomalies.length > 0) continue;
      const transactions = [0, 1].toSpliced(random(3), 0, 2);
      if (random(2) === 0) transactions.reverse();
      const level = levels[random(levels.length)];
      const { unknown } = certifyKnownOrderPass(
        index,
        level,
        { order: Int32Array.from(transactions), isPoints: false },
        {},
      );
      const isValid = findCertificateFlaw({ kind: 'order', level, transactions } as Certificate, log) === undefined;
      expect({ seed, isValid: unknown === undefined }).toEqual({ seed, isValid });
      certified += Number(isValid);
    }
    expect(certified).toBeGreaterThan(50);
  },
);
