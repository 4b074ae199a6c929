import {
  formatReplicaRun,
  generateReplicaRun,
  isPossibleReplicaRun,
} from '../../../campaigns/outputs/lagging-replica.js';
import { checkAssignmentOutput } from '../../../campaigns/outputs.js';
import {
  type ClusterOutputShape,
  generateClusterOutput,
  withWrongBalance,
} from '../../../generators/cluster-output.js';

/** A row of the input, and what the program printed for it. */
type Row = readonly [command: string, printed: string];

function check(rows: readonly Row[], system = 'paxos-bank'): { verdict: string; because: string } {
  const input = rows.map(([command]) => `1,"${command}",\n`).join('');
  return checkAssignmentOutput(system, input, rows.map(([, printed]) => `${printed}\n`).join(''));
}

const verdictWith = (verdict: string, why = '') => ({ verdict, because: expect.stringContaining(why) });
const transfer = (tuple: string, status = 'success'): Row => [`(${tuple})`, `(${tuple}) ${status}`];
const command = (text: string): Row => [text, text];
const replicas = (balances: readonly (number | string)[], first = 1) =>
  balances.map((balance, i) => `n${first + i} : ${balance}`).join(', ');
const print = (account: number | string, ...balances: (number | string)[]): Row => [
  `PrintBalance(${account})`,
  `PrintBalance(${account})\n${replicas(balances)}`,
];
const table = (rows: readonly string[]) => rows.map((row, i) => `Node ${i + 1}: ${row}\n`).join('');

describe('a long set of concurrent transfers', () => {
  const shape = (transfers: number, accounts: number, order: string, system = 'paxos-bank') => {
    const [execution, outcomes] = order.split('/');
    return { system, transfers, accounts, execution, outcomes } as ClusterOutputShape;
  };

  test.each([
    shape(32, 8, 'input/input'),
    shape(1000, 10, 'input/none', 'shard-bank'),
    shape(300, 100, 'shuffled/execution'),
    shape(300, 10, 'shuffled/input', 'shard-bank'),
    shape(300, 6, 'shuffled/none'),
  ])('passes, and fails at the line of a wrong balance: %j', (one) => {
    const { input, output } = generateClusterOutput(one, 1);
    const verdictOf = (text: string) => checkAssignmentOutput(one.system, input, text);
    expect(verdictOf(output)).toMatchObject({ verdict: 'pass' });
    const line = output.split('\n').findIndex((text) => text.startsWith('Node 2:')) + 1;
    expect(verdictOf(withWrongBalance(output, [2]))).toMatchObject(verdictWith('fail', `line ${line} of the output`));
    expect(verdictOf(withWrongBalance(output, [1, 2, 3]))).toMatchObject(verdictWith('fail', 'of the output'));
  });

  test('passes with a node that failed in the middle of it', () => {
    const { input, output } = generateClusterOutput(shape(500, 30, 'input/input'), 1);
    const earlier = /^Node 3:.*/m.exec(generateClusterOutput(shape(490, 30, 'input/input'), 1).output)![0];
    const stale = output.replace(/^Node 3:.*/m, earlier);
    expect(stale).not.toBe(output);
    expect(checkAssignmentOutput('paxos-bank', `${input},F(n3),\n`, stale)).toMatchObject({ verdict: 'pass' });
  });
});

describe('a node that fails and recovers', () => {
  const pay = transfer('1, 2, 1');
  const run = (down: number, first: number | string, second: number) => [
    ...[pay, print(1, 9, 9, 9), pay, print(1, 8, 8, 8), command('F(n3)'), pay, print(1, 7, 7, down)],
    ...[command('R(n3)'), pay, print(1, 6, 6, first), pay, print(1, 5, 5, second)],
  ];

  test.each([
    ['catches up at once', run(8, 6, 5), 'pass', ''],
    ['catches up after the first commit', run(8, 8, 5), 'pass', ''],
    ['goes backwards', run(8, 6, 8), 'fail', 'on line 17, which is older than the state that it shows on line 14'],
    ['loses a transfer while it is down', run(9, 6, 5), 'fail', 'n3 shows balance 9 for account 1'],
    ['never catches up', run(8, 8, 8), 'unknown', 'has committed 2 transfers since it recovered'],
    ['stops after it has caught up', run(8, 7, 7), 'unknown', 'does not show that it catches up'],
    ['does not respond after its recovery', run(8, 'ERROR', 5), 'unknown', 'n3 has recovered'],
  ])('%s', (_, rows, verdict, why) => expect(check(rows)).toMatchObject(verdictWith(verdict, why)));

  test('must not show a transfer in one account and then lack it in the other', () => {
    const rows = (credited: number) => [
      command('F(n3)'),
      pay,
      command('R(n3)'),
      print(1, 9, 9, 9),
      print(2, 11, 11, credited),
    ];
    expect([check(rows(11)).verdict, check(rows(10)).verdict]).toEqual(['pass', 'fail']);
  });

  test('may lag in later sets until its cluster commits a transfer', () => {
    const all = '"[S1, S2, S3, S4, S5, S6, S7, S8, S9]"';
    const verdictAfter = (tuple: string) => {
      const input = `1,"(1, 2, 1)",${all.replace('S3, ', '')}\n2,"(${tuple})",${all}\n3,PrintBalance(1),${all}\n`;
      const output = `Set 1\n(1, 2, 1) ok\nSet 2\n(${tuple}) ok\nSet 3\n${print(1, 9, 9, 10)[1]}\n`;
      return checkAssignmentOutput('shard-bank', input, output).verdict;
    };
    expect([verdictAfter('1001, 1002, 1'), verdictAfter('3, 4, 1')]).toEqual(['pass', 'fail']);
  });

  test('a failed leader excuses one lagging node, not two', () => {
    const rows = (second: number) => [command('LF'), transfer('A, B, 1'), print(1, 10, second, 9, 9, 9)];
    expect([check(rows(9)).verdict, check(rows(10)).verdict]).toEqual(['pass', 'unknown']);
  });

  test('agrees with a brute-force model', () => {
    const outcomes = Array.from({ length: 100 }, (_, seed) => {
      const steps = generateReplicaRun(seed);
      const { input, output } = formatReplicaRun(steps);
      const { verdict } = checkAssignmentOutput('paxos-bank', input, output);
      expect({ seed, verdict }).not.toEqual({ seed, verdict: isPossibleReplicaRun(steps) ? 'fail' : 'pass' });
      return verdict;
    });
    expect(new Set(outcomes)).toEqual(new Set(['pass', 'fail', 'unknown']));
  });
});

describe('several lines for one transfer', () => {
  const lines = (tuple: string, ...statuses: string[]): Row => [
    `(${tuple})`,
    statuses.map((status) => `(${tuple}) ${status}`).join('\n'),
  ];

  test.each(['pending', 'queued', 'accepted', 'timed out, retrying', 'locked, will retry', 'committed'])(
    'the outcome after "%s" is checked',
    (first) => {
      const verdict = (balance: number) =>
        check([lines('1, 2, 4', first, 'committed'), print(1, balance, balance, balance)]).verdict;
      expect([verdict(6), verdict(10)]).toEqual(['pass', 'fail']);
    },
  );

  test.each([
    ['pending', 'success', 'pending', 'insufficient funds'],
    ['pending', 'pending', 'success', 'insufficient funds'],
    ['success', 'success', 'insufficient funds', 'insufficient funds'],
  ])('two equal requests keep their own outcomes: %s, %s, %s, %s', (...statuses) => {
    const rows = [lines('1, 2, 7', ...statuses.slice(0, 2)), lines('1, 2, 7', ...statuses.slice(2))];
    expect(check([...rows, print(1, 3, 3, 3)]).verdict).toBe('pass');
  });

  test('a transfer that waits for a quorum may commit after a recovery, but not without one', () => {
    const start = [command('F(n2)'), command('F(n3)'), transfer('1, 2, 4', 'queued')];
    const end: Row = ['PrintBalance(1)', `(1, 2, 4) committed\n${print(1, 6, 6, 10)[1]}`];
    expect([check([...start, command('R(n2)'), end]).verdict, check([...start, end]).verdict]).toEqual([
      'pass',
      'fail',
    ]);
  });

  test.each(['', 'PrintBalance(1)\nn1 : 10, n2 : 10, n3 : 10\n'])(
    'balances after a late commit must include it %#',
    (early) => {
      const start = [command('F(n2)'), command('F(n3)'), transfer('1, 2, 4', 'queued')];
      const before: Row[] = early === '' ? [] : [['PrintBalance(1)', early]];
      const verdict = (balance: number) =>
        check([...start, ...before, ['R(n2)', 'R(n2)\n(1, 2, 4) committed'], print(1, balance, balance, 10)]).verdict;
      expect([verdict(6), verdict(10)]).toEqual(['pass', 'fail']);
    },
  );

  test('balances after a commit in a later set must include it', () => {
    const input = '1,"(1, 2, 4)","[S1]"\n,"PrintBalance(1)",\n2,"(3, 4, 1)","[S1, S2, S3]"\n,"PrintBalance(1)",\n';
    const verdict = (balance: number) => {
      const first = `Set 1\n(1, 2, 4) queued\n${print(1, 10, 10, 10)[1]}`;
      const second = `Set 2\n(1, 2, 4) committed\n(3, 4, 1) committed\n${print(1, balance, balance, balance)[1]}`;
      return checkAssignmentOutput('shard-bank', input, `${first}\n${second}`).verdict;
    };
    expect([verdict(6), verdict(10)]).toEqual(['pass', 'fail']);
  });

  test.each([
    ['committed: N', 'unknown'],
    ['aborted: N', 'unknown'],
    ['executed (NSF)', 'unknown'],
    ['\nResult: executed (NSF)', 'unknown'],
    ['in unknown words', 'pass'],
    ['err=<nil>', 'fail'],
    ['aborted=False', 'fail'],
    ['aborted=True', 'pass'],
    ['PREPARE ok\n(1, 2, 18) failed', 'pass'],
  ])('an overdraft that is shown as %j: %s', (status, verdict) =>
    expect(check([transfer('1, 2, 18', status), print(1, 10, 10, 10)]).verdict).toBe(verdict),
  );

  test.each([
    ['1-6, 2--14', 'unknown'],
    ['2=NaN, 1=6', 'unknown'],
    ['2=None, 1=6', 'unknown'],
    ['1: 10 -> 6, 2: 10 -> 14', 'pass'],
    ['1: 10 -> 6, 2: 10 -> 15', 'fail'],
    ['1=6 (was 10), 2=14 (was 10)', 'pass'],
  ])('the row "%s": %s', (row, verdict) =>
    expect(check([transfer('1, 2, 4'), ['PrintDB', table([row, row, row])]]).verdict).toBe(verdict),
  );

  test('a print in the middle of consecutive transfers must show the transfers so far', () => {
    const verdict = (balance: number) =>
      check([['(1, 2, 4)', `(1, 2, 4) committed\n${print(1, 6, balance, 6)[1]}`], transfer('1, 3, 1')]).verdict;
    expect([verdict(6), verdict(10), verdict(7)]).toEqual(['pass', 'unknown', 'unknown']);
  });

  test('a transfer that timed out may have committed', () => {
    const rows = [transfer('1, 2, 4', 'timeout'), print(1, 6, 6, 6), transfer('3, 4, 1')];
    expect(check(rows).verdict).toBe('pass');
  });

  test.each([
    [['done status=aborted'], 'fail', ''],
    [['done status=wedged'], 'unknown', 'unknown or contradictory words'],
    [['committed, rolled back'], 'unknown', 'unknown or contradictory words'],
    [['aborted', 'committed'], 'unknown', 'contradicts an earlier outcome on line 1'],
  ])('%j is never ignored', (statuses, verdict, why) => {
    expect(check([lines('1, 2, 4', ...statuses), print(1, 6, 6, 6)])).toEqual(
      expect.objectContaining(verdictWith(verdict, why)),
    );
  });
});

test('a print that the input does not request counts where it stands', () => {
  const verdict = (balance: number) => {
    const first: Row = ['(1, 2, 4)', `(1, 2, 4) success\n${print(1, balance, balance, balance)[1]}`];
    return check([first, command('F(n9)'), transfer('1, 2, 1')]).verdict;
  };
  expect([verdict(6), verdict(5)]).toEqual(['pass', 'fail']);
});

test('an unread line gives an unknown verdict that says how to get it read', () => {
  const { verdict, because } = check([transfer('1, 2, 4'), ['PrintBalance(1)', 'n1 holds roughly 6 or 7']]);
  expect(verdict).toBe('unknown');
  expect(because).toMatch(/^line 2 .* --patterns$/);
});

describe('a program that makes no progress', () => {
  const untouched = print(1, 10, 10, 10);
  const all = (status: string, ...tuples: string[]) => [...tuples.map((tuple) => transfer(tuple, status)), untouched];
  const noQuorum = [command('F(n2)'), command('F(n3)')];
  const silent: Row[] = [['(1, 2, 1)', ''], ['(1, 3, 1)', ''], untouched];

  test.each([
    ['queues everything', all('queued', '1, 2, 1', '1, 2, 1'), 'is queued although a majority was up'],
    ['stops after one transfer', [transfer('3, 4, 1'), ...all('pending', '1, 2, 1')], 'on line 2 is queued'],
    ['aborts everything', all('aborted', '1, 2, 1', '1, 3, 1'), 'no other transfer can have held its locks'],
    [
      'times out across clusters',
      all('timeout', '1, 4000, 1', '1, 7000, 1', '4000, 1, 2'),
      'is queued although a majority was up',
    ],
    [
      'aborts across clusters',
      all('aborted', '1, 4000, 1', '1, 7000, 1', '4000, 1, 2'),
      'no transfer that took effect',
    ],
    ['prints only initial balances', silent, 'no transfer that took effect'],
    [
      'ends early',
      [untouched, transfer('3, 4, 1'), ['(5, 6, 1)', ''] as const],
      'whether transfer (5, 6, 1) was applied',
    ],
  ])('is unknown if it %s', (_, rows, why) => expect(check(rows)).toMatchObject(verdictWith('unknown', why)));

  test.each([
    ['there is no majority', [...noQuorum, ...all('queued', '1, 2, 1')]],
    ['two opposite transfers abort each other', all('aborted', '1, 4000, 1', '4000, 1, 1')],
    ['no sender has the money', all('failed', '1, 2, 11', '1, 3, 12', '2, 3, 11')],
    ['a later transfer succeeds', [...all('queued', '1, 2, 1'), transfer('3, 4, 1')]],
    [
      'a queued transfer is applied when the majority returns',
      [...noQuorum, transfer('1, 2, 1', 'queued'), command('R(n2)'), print(1, 9, 9, 10)],
    ],
  ])('is not suspected if %s', (_, rows) => expect(check(rows)).toMatchObject({ verdict: 'pass' }));
});

describe('a print that lacks a node', () => {
  const pay = transfer('1, 2, 1');
  test.each([
    ['in PrintBalance', [pay, print(1, 9)], 'unknown', 'the balance of n2 is missing'],
    ['in a table', [[pay[0], `${pay[1]}\n${table(['1=9, 2=11', '1=9, 2=11'])}`] as const], 'unknown', 'n3 are missing'],
    ['that has recovered', [command('F(n3)'), command('R(n3)'), pay, print(1, 9, 9)], 'unknown', 'n3 is missing'],
    ['that is down', [command('F(n3)'), pay, print(1, 9, 9)], 'pass', ''],
  ])('%s', (_, rows, verdict, why) => expect(check(rows)).toMatchObject(verdictWith(verdict, why)));
});

describe('the edition with letters', () => {
  const input = (nodes: string) => `1,"(A, B, 6)","[${nodes}]"\n2,"(B, C, 15)","[n1, n2, n3, n4, n5]"\n`;
  const output = (status: string, row: string) =>
    `Set 1\n(A, B, 6) success\nSet 2\n(B, C, 15) ${status}\n${table(Array(5).fill(row))}`;

  test.each(['n1, n2, n3, n4, n5', 'n1, n2, n4'])('carries balances over from a set with %s', (nodes) => {
    const verdictOf = (text: string) => checkAssignmentOutput('paxos-bank', input(nodes), text);
    expect(verdictOf(output('success', 'A=4, B=1, C=25'))).toMatchObject({ verdict: 'pass' });
    expect(verdictOf(output('failed', 'A=10, B=10, C=10'))).toMatchObject(verdictWith('fail', 'account B → C'));
  });
});

describe('a later set', () => {
  const input = (live: string) => `1,"(1, 2, 4)","[${live}]"\n2,"(3, 4, 1)","[n1, n2, n3]"\n`;

  test('must be up to date on a node that was down before the reset', () => {
    const output = (last: number) => `Set 1\n(1, 2, 4) ok\nSet 2\n(3, 4, 1) ok\n${print(3, 9, 9, last)[1]}`;
    const verdicts = [9, 10].map((last) => checkAssignmentOutput('paxos-bank', input('n1, n2'), output(last)).verdict);
    expect(verdicts).toEqual(['pass', 'fail']);
  });

  test('may repeat an earlier outcome, but not contradict it', () => {
    const output = 'Set 1\n(1, 2, 4) ok\nSet 2\n[n3] executed (1, 2, 4)\n(3, 4, 1) ok';
    expect(checkAssignmentOutput('shard-bank', input('n1, n2'), output).verdict).toBe('pass');
    expect(
      checkAssignmentOutput('shard-bank', input('n1, n2'), output.replace('[n3] executed', 'aborted')).verdict,
    ).toBe('unknown');
  });

  test('may apply a transfer that lacked a majority, but its own set may not', () => {
    const output = (early: number) =>
      `Set 1\n(1, 2, 4) timed out\n${print(1, early)[1]}\nSet 2\n(3, 4, 1) ok\n${print(1, 6, 6, 6)[1]}`;
    const verdicts = [10, 6].map((early) => checkAssignmentOutput('shard-bank', input('n1'), output(early)).verdict);
    expect(verdicts).toEqual(['pass', 'fail']);
  });
});
