import { ISOLATION_LEVELS, type IsolationLevel } from '../../../../checkers/engines/transactions/levels.js';
import { isAllowedByBruteForce } from '../../../../test/support/transactions/brute-force.js';
import { randomTransactions } from '../../../../test/support/transactions/random-transactions.js';
import type { Certificate, CycleEdge } from '../../../history/certificate.js';
import { createTransactionsBuilder } from '../../../history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../history/transactions/model.js';
import { findCertificateFlaw } from './verify.js';

type Model = Transactions['model'];

/**
 * Parses one transaction per line, in order of completion. "c1 ok 0-3: w x 1, r y [2 3]" gives the session, the
 * outcome, the invoke and completion events, and the operations. `-` is the initial state, `?` is unknown, and "w x
 * 2>1" replaces version 1.
 */
function parseLog(model: Model, ...lines: string[]): Transactions {
  const builder = createTransactionsBuilder(model, { hasRealTime: true, enforcesSessionOrder: false });
  for (const line of lines) {
    const [, session, outcome, invoked, completed, rest] = /^c(\d+) (\w+) (\d+)-(\d*): (.*)$/.exec(line)!;
    const end = completed === '' ? -1 : Number(completed);
    builder.begin(Number(session), TX_OUTCOME[outcome as 'ok'], Number(invoked), end);
    for (const operation of rest!.split(', ')) {
      const [, kind, key, value] = /^([rw]) (\w+) (.*)$/.exec(operation)!;
      const parseValue = (text: string | undefined) =>
        text === undefined || text === '?' ? undefined : text === '-' ? null : Number(text);
      const [made, replaced] = value!.split('>');
      if (kind === 'w') builder.write(key!, parseValue(made) ?? undefined, parseValue(replaced));
      else if (value!.startsWith('[')) builder.readList(key!, (value!.match(/\d+/g) ?? []).map(Number));
      else builder.read(key!, parseValue(value));
    }
    builder.end();
  }
  return builder.done();
}

const order = (level: string, ...transactions: number[]): Certificate => ({ kind: 'order', level, transactions });
const commits = (level: string, ...transactions: number[]): Certificate => ({
  kind: 'commit-order',
  level,
  transactions,
});
const points = (level: string, ...list: number[]): Certificate => ({ kind: 'begin-commit-order', level, points: list });
const cycle = (level: string, ...edges: CycleEdge[]): Certificate => ({ kind: 'cycle', level, edges });
const pair = (level: string, anomaly: string, ...operations: number[]): Certificate => ({
  kind: 'pair',
  level,
  anomaly,
  operations,
});

describe('order certificate', () => {
  const lists = parseLog(
    'append',
    'c0 ok 0-1: w x 1',
    'c1 ok 2-3: w x 2, r x [1 2]',
    'c0 fail 4-5: w x 3',
    'c2 ok 6-8: r x [1]',
    'c3 info 7-: w y 4',
  );

  test('accepts an order that explains every read, unless it violates a required real-time order', () => {
    expect(findCertificateFlaw(order('serializable', 0, 3, 1), lists)).toBeUndefined();
    expect(findCertificateFlaw(order('strong-session-serializable', 4, 0, 3, 1), lists)).toBeUndefined();
    expect(findCertificateFlaw(order('strict-serializable', 0, 3, 1), lists)).toEqual(
      'transaction 3 begins before transaction 1 commits, but it was invoked after that transaction completed',
    );
  });

  test.each([
    [[0, 1, 3], 'transaction 3 reads x = 1, which is not the latest version visible to it'],
    [[3, 0, 1], 'transaction 3 reads x = 1, which is not the latest version visible to it'],
    [[1, 0, 3], 'the write of x by transaction 1 contradicts the version order in the log'],
    [[0, 3], 'transaction 1 committed but is not in the order'],
    [[0, 3, 1, 0], 'transaction 0 is listed twice or is not in the log'],
    [[0, 3, 1, 2], 'transaction 2 aborted but is in the order'],
  ])('rejects %j', (transactions, why) => {
    expect(findCertificateFlaw(order('serializable', ...transactions), lists)).toEqual(why);
  });

  test('enforces the version order, in which an indeterminate write may fill a gap', () => {
    const versions = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>-',
      'c2 ok 4-5: w x 3>2',
      'c1 ok 6-7: r x 3',
      'c3 info 2-: w x ?>?',
    );
    expect(findCertificateFlaw(order('strict-serializable', 0, 3, 1, 2), versions)).toBeUndefined();
    const other = 'the write of x by transaction 1 contradicts the version order in the log';
    expect(findCertificateFlaw(order('serializable', 0, 1, 2, 3), versions)).toEqual(other);
    expect(findCertificateFlaw(order('serializable', 3, 0, 1, 2), versions)).toEqual(
      'the write of x by transaction 0 contradicts the version order in the log',
    );
  });
});

describe('begin-commit-order certificate', () => {
  const skew = parseLog('register', 'c0 ok 0-2: r x -, w y 1', 'c1 ok 1-3: r y -, w x 2', 'c0 ok 4-5: r x 2, w x 3');

  test('requires each transaction to read the state at its begin', () => {
    expect(findCertificateFlaw(points('strict-snapshot-isolation', 0, 2, 1, 3, 4, 5), skew)).toBeUndefined();
    expect(findCertificateFlaw(points('serializable', 0, 2, 1, 3, 4, 5), skew)).toEqual(
      'transaction 1 reads y = nil, which is not the latest version visible to it',
    );
  });

  test.each([
    [[0, 1, 2, 3, 4, 5], 'transaction 1 reads y = nil, which is not the latest version visible to it'],
    [[0, 2, 1, 4, 3, 5], 'transaction 2 begins before transaction 1 commits, but both write x'],
    [[1, 0, 2, 3, 4, 5], 'transaction 0 commits before it begins'],
    [[0, 0, 2, 1, 3, 4, 5], 'a transaction begins twice or never commits'],
    [[0, 2, 1, 3, 4], 'a transaction begins twice or never commits'],
    [[2, 3, 4, 5], 'transaction 0 committed but is not in the order'],
  ])('rejects %j', (list, why) => {
    expect(findCertificateFlaw(points('snapshot-isolation', ...list), skew)).toEqual(why);
  });
});

describe('commit-order certificate', () => {
  const fork = parseLog(
    'append',
    'c0 ok 0-1: w x 1',
    'c1 ok 2-3: w y 2',
    'c2 ok 4-5: r x [1], r y []',
    'c3 ok 6-7: r x [], r y [2]',
    'c3 ok 8-9: r x [1], r y [2]',
  );
  const fractured = parseLog('register', 'c0 ok 0-1: w x 1, w y 2', 'c1 ok 2-3: r x 1, r y -', 'c1 ok 4-5: r x -');

  test('accepts a long fork at causal but not at prefix', () => {
    expect(findCertificateFlaw(commits('causal', 0, 1, 2, 3, 4), fork)).toBeUndefined();
    const old = 'transaction 3 reads x = nil, which is not the latest version visible to it';
    expect(findCertificateFlaw(commits('prefix', 0, 1, 2, 3, 4), fork)).toEqual(old);
    expect(findCertificateFlaw(commits('serializable', 0, 1, 2, 3, 4), fork)).toEqual(
      'transaction 2 reads y = nil, which is not the latest version visible to it',
    );
  });

  test('rejects a fractured read at read-atomic, and at read-committed if session order is enforced', () => {
    const seen = 'transaction 1 reads y = nil, which is not the latest version visible to it';
    expect(findCertificateFlaw(commits('read-atomic', 0, 1, 2), fractured)).toEqual(seen);
    const withSessions = { ...fractured, enforcesSessionOrder: true };
    expect(findCertificateFlaw(commits('read-committed', 0, 1, 2), withSessions)).toEqual(seen);
    expect(findCertificateFlaw(commits('read-committed', 0, 1, 2), fractured)).toBeUndefined();
  });

  test('requires monotonic reads within a session at causal', () => {
    const back = parseLog('register', 'c0 ok 0-1: w x 1', 'c1 ok 2-3: r x 1', 'c1 ok 4-5: r x -');
    expect(findCertificateFlaw(commits('read-atomic', 0, 1, 2), back)).toBeUndefined();
    expect(findCertificateFlaw(commits('causal', 0, 1, 2), back)).toEqual(
      'transaction 2 reads x = nil, which is not the latest version visible to it',
    );
    expect(findCertificateFlaw(commits('causal', 0, 2, 1), back)).toEqual(
      'transaction 2 begins before transaction 1 commits, but it comes later in the same session',
    );
  });
});

describe('cycle certificate', () => {
  const skew = parseLog(
    'append',
    'c0 ok 0-2: r x [], w y 1',
    'c1 ok 1-3: r y [], w x 2',
    'c0 ok 4-5: r x [2], r y [1]',
  );
  const rw = (from: number, to: number, ...by: [number, number]): CycleEdge => ({ from, to, type: 'rw', by });
  const edges = [rw(0, 1, 0, 3), rw(1, 0, 2, 1)];

  test('accepts write skew as a violation of serializable but not of snapshot-isolation', () => {
    expect(findCertificateFlaw(cycle('serializable', ...edges), skew)).toBeUndefined();
    expect(findCertificateFlaw(cycle('snapshot-isolation', ...edges), skew)).toEqual(
      'the level allows a cycle of rw, rw',
    );
  });

  test.each<[string, CycleEdge[], string]>([
    ['one edge dropped', [edges[0]!], 'the edges do not form a cycle'],
    ['two operations swapped', [edges[0]!, rw(1, 0, 1, 2)], 'the log does not support the edge 1 -rw-> 0'],
    ['one operation changed', [edges[0]!, rw(1, 0, 2, 0)], 'the log does not support the edge 1 -rw-> 0'],
    [
      'an edge of another type',
      [edges[0]!, { ...edges[1]!, type: 'ww' }],
      'the log does not support the edge 1 -ww-> 0',
    ],
    [
      'a session edge between different sessions',
      [edges[0]!, { from: 1, to: 0, type: 'so' }],
      'the log does not support the edge 1 -so-> 0',
    ],
    [
      'a real-time edge at a level that ignores real time',
      [edges[0]!, { from: 1, to: 0, type: 'rt' }],
      'the log does not support the edge 1 -rt-> 0',
    ],
    ['a self-loop', [rw(0, 0, 0, 1)], 'the log does not support the edge 0 -rw-> 0'],
  ])('rejects a cycle with %s', (_, list, why) => {
    expect(findCertificateFlaw(cycle('serializable', ...list), skew)).toEqual(why);
  });

  test('requires lemmas for an inferred write order', () => {
    const registers = parseLog(
      'register',
      'c0 ok 0-1: w x 1',
      'c1 ok 2-3: w x 2, w y 3',
      'c2 ok 4-5: r y 3, r x 1',
      'c3 ok 6-7: r x 1, w z 4',
      'c4 ok 8-9: r z 4, r x 2',
    );
    const wr = (from: number, to: number, ...by: [number, number]): CycleEdge => ({ from, to, type: 'wr', by });
    // The reader of y had seen the writer of x = 2 and still read x = 1, so x = 1 is the later version.
    const lemmas = [wr(1, 2, 2, 3), wr(0, 3, 0, 5), wr(3, 4, 6, 7)];
    const forced: CycleEdge = { from: 1, to: 0, type: 'ww', by: [1, 0], shownBy: 4, because: [0] };
    const old: CycleEdge = { from: 0, to: 1, type: 'ww', by: [0, 1], shownBy: 8, because: [1, 2] };
    const claim = (level: string, ...edges: CycleEdge[]): Certificate => ({ kind: 'cycle', level, edges, lemmas });
    expect(findCertificateFlaw(claim('causal', forced, old), registers)).toBeUndefined();
    expect(findCertificateFlaw(claim('read-atomic', forced, old), registers)).toEqual(
      'the log does not support the edge 0 -ww-> 1',
    );
    for (const because of [undefined, [], [1], [3], [-1]]) {
      const other = { ...forced, because } as CycleEdge;
      expect(findCertificateFlaw(claim('causal', other, old), registers)).toEqual(
        'the log does not support the edge 1 -ww-> 0',
      );
    }
  });

  test('rejects a lemma that cites a later lemma', () => {
    const registers = parseLog('register', 'c0 ok 0-1: w x 1', 'c1 ok 2-3: w x 2');
    const lemmas: CycleEdge[] = [
      { from: 0, to: 1, type: 'ww', by: [0, 1], because: [1] },
      { from: 0, to: 1, type: 'ww', by: [0, 1], because: [0] },
    ];
    const certificate: Certificate = { kind: 'cycle', level: 'serializable', edges: lemmas.slice(1), lemmas };
    expect(findCertificateFlaw(certificate, registers)).toEqual('the log does not support the edge 0 -ww-> 1');
  });

  test('accepts a ww edge that starts at a read only from snapshot isolation up', () => {
    const both = parseLog('append', 'c0 ok 0-2: r x [], w x 1', 'c1 ok 1-3: r x [], w x 2');
    const edges: CycleEdge[] = [
      { from: 0, to: 1, type: 'rw', by: [0, 3] },
      { from: 1, to: 0, type: 'ww', by: [2, 1] },
    ];
    expect(findCertificateFlaw(cycle('snapshot-isolation', ...edges), both)).toBeUndefined();
    expect(findCertificateFlaw(cycle('prefix', ...edges), both)).toEqual('the log does not support the edge 1 -ww-> 0');
    expect(findCertificateFlaw(cycle('snapshot-isolation', edges[0]!, { ...edges[1]!, type: 'rw' }), both)).toEqual(
      'the level allows a cycle of rw, rw',
    );
  });
});

describe('pair certificate', () => {
  const lists = parseLog(
    'append',
    'c0 fail 0-1: w x 1',
    'c1 ok 2-3: w y 2, w y 3',
    'c2 ok 4-5: r x [1], r y [2], r z [9 9]',
    'c3 ok 6-7: w y 4, r y [3]',
    'c4 ok 8-9: r w [5 6]',
    'c5 ok 10-11: r w [6]',
  );

  test('rejects thin-air for a version that an indeterminate write may have created', () => {
    const versions = parseLog('versioned', 'c0 ok 0-1: r x 1', 'c1 ok 2-3: r x 2', 'c2 info 4-: w x ?>?');
    const one = parseLog('versioned', 'c0 ok 0-1: r x 1', 'c1 ok 2-3: r y 2', 'c2 info 4-: w x ?>?');
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 0), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 1), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 0), one)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 1), one)).toBeUndefined();
  });

  test('accepts a cycle of one or two versions only if all its writes are named', () => {
    const versionCycle = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>1',
      'c1 ok 2-3: w x 2>3',
      'c2 ok 4-5: w x 3>2',
      'c3 ok 6-7: w x ?>?',
    );
    for (const operations of [[0], [1, 2], [2, 1]])
      expect(
        findCertificateFlaw(pair('serializable', 'incompatible-order', ...operations), versionCycle),
      ).toBeUndefined();
    for (const operations of [[1], [2], [3]])
      expect(findCertificateFlaw(pair('serializable', 'incompatible-order', ...operations), versionCycle)).toEqual(
        expect.any(String),
      );
  });

  test('rejects incompatible-order for an append and a list that contains it', () => {
    const appended = parseLog('append', 'c0 ok 0-1: w x 1, w x 2', 'c1 ok 2-3: r x [1 2]');
    expect(findCertificateFlaw(pair('serializable', 'incompatible-order', 1, 2), appended)).toEqual(expect.any(String));
  });

  test.each<[string, number[], number[], string]>([
    ['G1a', [3, 0], [3, 1], '1, 2'],
    ['G1b', [4, 1], [4], '2'],
    ['internal', [7, 6], [6], '3'],
    ['duplicate-elements', [5], [4], '2'],
    ['thin-air', [8], [4], '2'],
    ['incompatible-order', [8, 9], [3], '2'],
  ])('accepts %s with the right operations and rejects it with others', (anomaly, right, other, order) => {
    expect(findCertificateFlaw(pair('read-committed', anomaly, ...right), lists)).toBeUndefined();
    expect(findCertificateFlaw(pair('read-committed', anomaly, ...other), lists)).toEqual(
      `the order ${order} is valid`,
    );
  });

  test('checks a lost update and a non-repeatable read', () => {
    const versions = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>-',
      'c1 ok 2-3: w x 2>1',
      'c2 ok 4-5: w x 3>1',
      'c3 ok 6-7: r x 1, r x 2',
    );
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 0, 1, 2), versions)).toBeUndefined();
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 1, 2), versions)).toEqual('the order 1, 2 is valid');
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 0, 1), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('read-atomic', 'non-repeatable-read', 3, 4, 0, 1), versions)).toBeUndefined();
    expect(findCertificateFlaw(pair('read-committed', 'non-repeatable-read', 3, 4, 0, 1), versions)).toEqual(
      expect.any(String),
    );
  });
});

describe('exhausted certificate', () => {
  test.each(['append', 'register', 'versioned'] as const)(
    '%s: accepts exactly when brute force finds no order',
    (model) => {
      const answers = { violated: 0, allowed: 0 };
      for (let seed = 1; seed <= 60; seed++) {
        const shape = {
          model,
          transactions: 2 + (seed % 3),
          sessions: 3,
          keys: 2,
          operations: 3,
          enforcesSessionOrder: seed % 3 === 0,
        };
        const all = randomTransactions(seed, shape);
        const transactions = Array.from(all.outcome, (_, t) => t).filter((t) => all.outcome[t] !== TX_OUTCOME.fail);
        for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[]) {
          const answer = findCertificateFlaw({ kind: 'exhausted', level, transactions }, all);
          if (answer !== undefined && !answer.startsWith('the order')) continue;
          const isAllowed = isAllowedByBruteForce(all, level);
          expect({ seed, level, isAccepted: answer === undefined }).toEqual({ seed, level, isAccepted: !isAllowed });
          answers[isAllowed ? 'allowed' : 'violated']++;
        }
      }
      expect(Math.min(answers.violated, answers.allowed)).toBeGreaterThan(30);
    },
  );

  test('limits the number of transactions, and ignores writes from outside the set', () => {
    const lists = parseLog(
      'append',
      'c0 ok 0-1: w x 1',
      'c1 ok 2-3: r x [1]',
      ...Array.from({ length: 10 }, (_, i) => `c2 ok ${4 + 2 * i}-${5 + 2 * i}: w y ${i}`),
    );
    const part = (...transactions: number[]) =>
      findCertificateFlaw({ kind: 'exhausted', level: 'serializable', transactions }, lists);
    expect(part(1)).toEqual('the order 1 is valid');
    expect(part(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)).toEqual('it names more than 10 transactions');
    expect(part(0, 1)).toEqual('the order 0, 1 is valid');
  });
});

const ONE = parseLog('append', 'c0 ok 0-1: w x 1, r x [1]');

test.each<[string, Certificate, string]>([
  ['an unknown name', order('linearizable', 0), 'unknown isolation level "linearizable"'],
  ['a qualifier on a weak level', order('strict-causal', 0), 'unknown isolation level "strict-causal"'],
])('rejects a level with %s', (_, certificate, message) => {
  expect(findCertificateFlaw(certificate, ONE)).toEqual(message);
});

test.each<[string, Certificate]>([
  ['a transaction', commits('causal', 0, 1)],
  ['a begin', points('snapshot-isolation', 2, 0, 1)],
  ['an exhausted transaction', { kind: 'exhausted', level: 'serializable', transactions: [0, 7] }],
  ['an edge', cycle('strict-serializable', { from: 7, to: 8, type: 'rt' }, { from: 8, to: 7, type: 'so' })],
  ['operations of an edge', cycle('serializable', { from: 0, to: 0, type: 'ww', by: [7, 8] })],
  ['a lemma', cycle('serializable', { from: 0, to: 0, type: 'ww', by: [0, 0], because: [4] })],
  ['operations of a pair', pair('serializable', 'G1a', 7, 8)],
  ['an operation of a pair', pair('serializable', 'incompatible-order', 1, 9)],
])('rejects an out-of-range index: %s', (_, certificate) => {
  expect(findCertificateFlaw(certificate, ONE)).toEqual(expect.any(String));
});
