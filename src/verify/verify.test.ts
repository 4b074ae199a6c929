import { ISOLATION_LEVELS, type IsolationLevel } from '../../checkers/serializability/levels.js';
import { isAllowedByBruteForce } from '../../test/support/transactions/brute-force.js';
import { randomTransactions } from '../../test/support/transactions/random-transactions.js';
import type { Certificate, CycleEdge } from '../history/certificate.js';
import { createTransactionsBuilder } from '../history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../history/transactions/model.js';
import { findCertificateFlaw } from './verify.js';

type Model = Transactions['model'];

/**
 * A log of transactions in the order of their ends, "c1 ok 0-3: w x 1, r y [2 3]": session, outcome, rows of invoke and
 * completion, operations. A read of `-` found nothing, of `?` is not known; "w x 2>1" replaced version 1.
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

describe('an order', () => {
  const lists = parseLog(
    'append',
    'c0 ok 0-1: w x 1',
    'c1 ok 2-3: w x 2, r x [1 2]',
    'c0 fail 4-5: w x 3',
    'c2 ok 6-8: r x [1]',
    'c3 info 7-: w y 4',
  );

  test('explains every read, as far as time and sessions are free', () => {
    expect(findCertificateFlaw(order('serializable', 0, 3, 1), lists)).toBeUndefined();
    expect(findCertificateFlaw(order('strong-session-serializable', 4, 0, 3, 1), lists)).toBeUndefined();
    expect(findCertificateFlaw(order('strict-serializable', 0, 3, 1), lists)).toEqual(
      'transaction 3 begins before transaction 1 commits: that had ended before it was invoked',
    );
  });

  test.each([
    [[0, 1, 3], 'transaction 3 reads x = 1, which is not the last of it that it sees'],
    [[3, 0, 1], 'transaction 3 reads x = 1, which is not the last of it that it sees'],
    [[1, 0, 3], 'transaction 1 did not replace the version of x before it in the order'],
    [[0, 3], 'transaction 1 is ok and not in it'],
    [[0, 3, 1, 0], 'transaction 0 is in it twice, or not in the log'],
    [[0, 3, 1, 2], 'transaction 2 failed and is in it'],
  ])('%j is none', (transactions, why) => {
    expect(findCertificateFlaw(order('serializable', ...transactions), lists)).toEqual(why);
  });

  test('versions follow the ones that they replaced; an unanswered write may be the one between', () => {
    const versions = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>-',
      'c2 ok 4-5: w x 3>2',
      'c1 ok 6-7: r x 3',
      'c3 info 2-: w x ?>?',
    );
    expect(findCertificateFlaw(order('strict-serializable', 0, 3, 1, 2), versions)).toBeUndefined();
    const other = 'transaction 1 did not replace the version of x before it in the order';
    expect(findCertificateFlaw(order('serializable', 0, 1, 2, 3), versions)).toEqual(other);
    expect(findCertificateFlaw(order('serializable', 3, 0, 1, 2), versions)).toEqual(
      'transaction 0 did not replace the version of x before it in the order',
    );
  });
});

describe('begins and commits', () => {
  const skew = parseLog('register', 'c0 ok 0-2: r x -, w y 1', 'c1 ok 1-3: r y -, w x 2', 'c0 ok 4-5: r x 2, w x 3');

  test('each reads what was committed at its begin', () => {
    expect(findCertificateFlaw(points('strict-snapshot-isolation', 0, 2, 1, 3, 4, 5), skew)).toBeUndefined();
    expect(findCertificateFlaw(points('serializable', 0, 2, 1, 3, 4, 5), skew)).toEqual(
      'transaction 1 reads y = nothing, which is not the last of it that it sees',
    );
  });

  test.each([
    [[0, 1, 2, 3, 4, 5], 'transaction 1 reads y = nothing, which is not the last of it that it sees'],
    [[0, 2, 1, 4, 3, 5], 'transaction 2 begins before transaction 1 commits: both write x'],
    [[1, 0, 2, 3, 4, 5], 'transaction 0 commits before it begins'],
    [[0, 0, 2, 1, 3, 4, 5], 'something begins twice, or does not commit'],
    [[0, 2, 1, 3, 4], 'something begins twice, or does not commit'],
    [[2, 3, 4, 5], 'transaction 0 is ok and not in it'],
  ])('%j are none', (list, why) => {
    expect(findCertificateFlaw(points('snapshot-isolation', ...list), skew)).toEqual(why);
  });
});

describe('an order of commits', () => {
  const fork = parseLog(
    'append',
    'c0 ok 0-1: w x 1',
    'c1 ok 2-3: w y 2',
    'c2 ok 4-5: r x [1], r y []',
    'c3 ok 6-7: r x [], r y [2]',
    'c3 ok 8-9: r x [1], r y [2]',
  );
  const fractured = parseLog('register', 'c0 ok 0-1: w x 1, w y 2', 'c1 ok 2-3: r x 1, r y -', 'c1 ok 4-5: r x -');

  test('a long fork is causal and no prefix', () => {
    expect(findCertificateFlaw(commits('causal', 0, 1, 2, 3, 4), fork)).toBeUndefined();
    const old = 'transaction 3 reads x = nothing, which is not the last of it that it sees';
    expect(findCertificateFlaw(commits('prefix', 0, 1, 2, 3, 4), fork)).toEqual(old);
    expect(findCertificateFlaw(commits('serializable', 0, 1, 2, 3, 4), fork)).toEqual(
      'transaction 2 reads y = nothing, which is not the last of it that it sees',
    );
  });

  test('half of a transaction is no read-atomic, and where sessions count no read-committed of registers', () => {
    const seen = 'transaction 1 reads y = nothing, which is not the last of it that it sees';
    expect(findCertificateFlaw(commits('read-atomic', 0, 1, 2), fractured)).toEqual(seen);
    const withSessions = { ...fractured, enforcesSessionOrder: true };
    expect(findCertificateFlaw(commits('read-committed', 0, 1, 2), withSessions)).toEqual(seen);
    expect(findCertificateFlaw(commits('read-committed', 0, 1, 2), fractured)).toBeUndefined();
  });

  test('what a session has seen counts at causal', () => {
    const back = parseLog('register', 'c0 ok 0-1: w x 1', 'c1 ok 2-3: r x 1', 'c1 ok 4-5: r x -');
    expect(findCertificateFlaw(commits('read-atomic', 0, 1, 2), back)).toBeUndefined();
    expect(findCertificateFlaw(commits('causal', 0, 1, 2), back)).toEqual(
      'transaction 2 reads x = nothing, which is not the last of it that it sees',
    );
    expect(findCertificateFlaw(commits('causal', 0, 2, 1), back)).toEqual(
      'transaction 2 begins before transaction 1 commits: it is the later one of a session',
    );
  });
});

describe('a cycle', () => {
  const skew = parseLog(
    'append',
    'c0 ok 0-2: r x [], w y 1',
    'c1 ok 1-3: r y [], w x 2',
    'c0 ok 4-5: r x [2], r y [1]',
  );
  const rw = (from: number, to: number, ...by: [number, number]): CycleEdge => ({ from, to, type: 'rw', by });
  const edges = [rw(0, 1, 0, 3), rw(1, 0, 2, 1)];

  test('write skew contradicts serializable, and no less', () => {
    expect(findCertificateFlaw(cycle('serializable', ...edges), skew)).toBeUndefined();
    expect(findCertificateFlaw(cycle('snapshot-isolation', ...edges), skew)).toEqual(
      'the level allows a cycle of rw, rw',
    );
  });

  test.each<[string, CycleEdge[], string]>([
    ['one edge dropped', [edges[0]!], 'its edges do not lead from each to the next, and back'],
    ['two operations swapped', [edges[0]!, rw(1, 0, 1, 2)], 'nothing in the log shows that 1 -rw-> 0'],
    ['one operation changed', [edges[0]!, rw(1, 0, 2, 0)], 'nothing in the log shows that 1 -rw-> 0'],
    ['an edge of another type', [edges[0]!, { ...edges[1]!, type: 'ww' }], 'nothing in the log shows that 1 -ww-> 0'],
    [
      'an order of sessions that is none',
      [edges[0]!, { from: 1, to: 0, type: 'so' }],
      'nothing in the log shows that 1 -so-> 0',
    ],
    [
      'real time where it does not count',
      [edges[0]!, { from: 1, to: 0, type: 'rt' }],
      'nothing in the log shows that 1 -rt-> 0',
    ],
    ['the same to and fro', [rw(0, 0, 0, 1)], 'nothing in the log shows that 0 -rw-> 0'],
  ])('%s', (_, list, why) => {
    expect(findCertificateFlaw(cycle('serializable', ...list), skew)).toEqual(why);
  });

  test('an order of registers needs what forces it', () => {
    const registers = parseLog(
      'register',
      'c0 ok 0-1: w x 1',
      'c1 ok 2-3: w x 2, w y 3',
      'c2 ok 4-5: r y 3, r x 1',
      'c3 ok 6-7: r x 1, w z 4',
      'c4 ok 8-9: r z 4, r x 2',
    );
    const wr = (from: number, to: number, ...by: [number, number]): CycleEdge => ({ from, to, type: 'wr', by });
    // Who read y had seen the writer of x = 2 and read x = 1: that was later.
    const lemmas = [wr(1, 2, 2, 3), wr(0, 3, 0, 5), wr(3, 4, 6, 7)];
    const forced: CycleEdge = { from: 1, to: 0, type: 'ww', by: [1, 0], shownBy: 4, because: [0] };
    const old: CycleEdge = { from: 0, to: 1, type: 'ww', by: [0, 1], shownBy: 8, because: [1, 2] };
    const claim = (level: string, ...edges: CycleEdge[]): Certificate => ({ kind: 'cycle', level, edges, lemmas });
    expect(findCertificateFlaw(claim('causal', forced, old), registers)).toBeUndefined();
    expect(findCertificateFlaw(claim('read-atomic', forced, old), registers)).toEqual(
      'nothing in the log shows that 0 -ww-> 1',
    );
    for (const because of [undefined, [], [1], [3], [-1]]) {
      const other = { ...forced, because } as CycleEdge;
      expect(findCertificateFlaw(claim('causal', other, old), registers)).toEqual(
        'nothing in the log shows that 1 -ww-> 0',
      );
    }
  });

  test('a lemma rests on lemmas before it alone', () => {
    const registers = parseLog('register', 'c0 ok 0-1: w x 1', 'c1 ok 2-3: w x 2');
    const lemmas: CycleEdge[] = [
      { from: 0, to: 1, type: 'ww', by: [0, 1], because: [1] },
      { from: 0, to: 1, type: 'ww', by: [0, 1], because: [0] },
    ];
    const certificate: Certificate = { kind: 'cycle', level: 'serializable', edges: lemmas.slice(1), lemmas };
    expect(findCertificateFlaw(certificate, registers)).toEqual('nothing in the log shows that 0 -ww-> 1');
  });

  test('from snapshot isolation up, who changed what another changed unseen was first', () => {
    const both = parseLog('append', 'c0 ok 0-2: r x [], w x 1', 'c1 ok 1-3: r x [], w x 2');
    const edges: CycleEdge[] = [
      { from: 0, to: 1, type: 'rw', by: [0, 3] },
      { from: 1, to: 0, type: 'ww', by: [2, 1] },
    ];
    expect(findCertificateFlaw(cycle('snapshot-isolation', ...edges), both)).toBeUndefined();
    expect(findCertificateFlaw(cycle('prefix', ...edges), both)).toEqual('nothing in the log shows that 1 -ww-> 0');
    expect(findCertificateFlaw(cycle('snapshot-isolation', edges[0]!, { ...edges[1]!, type: 'rw' }), both)).toEqual(
      'the level allows a cycle of rw, rw',
    );
  });
});

describe('a pair', () => {
  const lists = parseLog(
    'append',
    'c0 fail 0-1: w x 1',
    'c1 ok 2-3: w y 2, w y 3',
    'c2 ok 4-5: r x [1], r y [2], r z [9 9]',
    'c3 ok 6-7: w y 4, r y [3]',
    'c4 ok 8-9: r w [5 6]',
    'c5 ok 10-11: r w [6]',
  );

  test('of two versions that nobody made and one write that nobody was told of, neither is thin air for certain', () => {
    const versions = parseLog('versioned', 'c0 ok 0-1: r x 1', 'c1 ok 2-3: r x 2', 'c2 info 4-: w x ?>?');
    const one = parseLog('versioned', 'c0 ok 0-1: r x 1', 'c1 ok 2-3: r y 2', 'c2 info 4-: w x ?>?');
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 0), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 1), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 0), one)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('serializable', 'thin-air', 1), one)).toBeUndefined();
  });

  test('versions in a circle, of one or of two', () => {
    const circle = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>1',
      'c1 ok 2-3: w x 2>3',
      'c2 ok 4-5: w x 3>2',
      'c3 ok 6-7: w x ?>?',
    );
    for (const operations of [[0], [1, 2], [2, 1]])
      expect(findCertificateFlaw(pair('serializable', 'incompatible-order', ...operations), circle)).toBeUndefined();
    for (const operations of [[1], [2], [3]])
      expect(findCertificateFlaw(pair('serializable', 'incompatible-order', ...operations), circle)).toEqual(
        expect.any(String),
      );
  });

  test('an append and a list that has it are no incompatible order', () => {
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
  ])('%s', (anomaly, right, other, order) => {
    expect(findCertificateFlaw(pair('read-committed', anomaly, ...right), lists)).toBeUndefined();
    expect(findCertificateFlaw(pair('read-committed', anomaly, ...other), lists)).toEqual(`the order ${order} will do`);
  });

  test('two that replace one version, and one that reads two', () => {
    const versions = parseLog(
      'versioned',
      'c0 ok 0-1: w x 1>-',
      'c1 ok 2-3: w x 2>1',
      'c2 ok 4-5: w x 3>1',
      'c3 ok 6-7: r x 1, r x 2',
    );
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 0, 1, 2), versions)).toBeUndefined();
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 1, 2), versions)).toEqual('the order 1, 2 will do');
    expect(findCertificateFlaw(pair('serializable', 'lost-update', 0, 1), versions)).toEqual(expect.any(String));
    expect(findCertificateFlaw(pair('read-atomic', 'non-repeatable-read', 3, 4, 0, 1), versions)).toBeUndefined();
    expect(findCertificateFlaw(pair('read-committed', 'non-repeatable-read', 3, 4, 0, 1), versions)).toEqual(
      expect.any(String),
    );
  });
});

describe('a part of which every order is tried', () => {
  test.each(['append', 'register', 'versioned'] as const)('%s: none will do where the twin finds none', (model) => {
    const answers = { agree: 0, allowed: 0 };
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
        expect({ seed, level, noneWillDo: answer === undefined }).toEqual({ seed, level, noneWillDo: !isAllowed });
        answers[isAllowed ? 'allowed' : 'agree']++;
      }
    }
    expect(Math.min(answers.agree, answers.allowed)).toBeGreaterThan(30);
  });

  test('it must be small, and what others wrote does not count', () => {
    const lists = parseLog(
      'append',
      'c0 ok 0-1: w x 1',
      'c1 ok 2-3: r x [1]',
      ...Array.from({ length: 10 }, (_, i) => `c2 ok ${4 + 2 * i}-${5 + 2 * i}: w y ${i}`),
    );
    const part = (...transactions: number[]) =>
      findCertificateFlaw({ kind: 'exhausted', level: 'serializable', transactions }, lists);
    expect(part(1)).toEqual('the order 1 will do');
    expect(part(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)).toEqual('it has more than 10 transactions');
    expect(part(0, 1)).toEqual('the order 0, 1 will do');
  });
});

const ONE = parseLog('append', 'c0 ok 0-1: w x 1, r x [1]');

test.each<[string, Certificate, string]>([
  ['another level', order('linearizable', 0), 'there is no level "linearizable"'],
  ['a weak level made strong', order('strict-causal', 0), 'there is no level "strict-causal"'],
])('of no meaning: %s', (_, certificate, message) => {
  expect(findCertificateFlaw(certificate, ONE)).toEqual(message);
});

test.each<[string, Certificate]>([
  ['a transaction', commits('causal', 0, 1)],
  ['a begin', points('snapshot-isolation', 2, 0, 1)],
  ['transactions of which all were tried', { kind: 'exhausted', level: 'serializable', transactions: [0, 7] }],
  ['an edge', cycle('strict-serializable', { from: 7, to: 8, type: 'rt' }, { from: 8, to: 7, type: 'so' })],
  ['operations of an edge', cycle('serializable', { from: 0, to: 0, type: 'ww', by: [7, 8] })],
  ['a lemma', cycle('serializable', { from: 0, to: 0, type: 'ww', by: [0, 0], because: [4] })],
  ['operations of a pair', pair('serializable', 'G1a', 7, 8)],
  ['an operation of a pair', pair('serializable', 'incompatible-order', 1, 9)],
])('of something beyond the log: %s', (_, certificate) => {
  expect(findCertificateFlaw(certificate, ONE)).toEqual(expect.any(String));
});
