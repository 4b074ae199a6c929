import { checkAssignmentOutput, simulateAssignmentOutput } from '../../../campaigns/outputs.js';

const lines = (...rows: string[]) => `${rows.join('\n')}\n`;
const check = (input: string, output: string) => checkAssignmentOutput('paxos-bank', input, output);

describe('running an input', () => {
  /** Returns the output, after checking that Touchstone accepts its own output. */
  function run(input: string): string {
    const output = simulateAssignmentOutput('paxos-bank', input, 1);
    expect(check(input, output)).toMatchObject({ verdict: 'pass' });
    return output;
  }
  const tripletsIn = (output: string) => output.match(/^\(\d+, c\d, c\d\).*/gm) ?? [];

  test('PrintReshard moves one end of a pair, and not both', () => {
    const output = run(lines('1,"(41, 3042, 1)"', ',"(3042, 41, 1)"', ',PrintReshard', ',"(41, 3042, 2)"'));
    expect([['(41, c1, c2)'], ['(3042, c2, c1)']]).toContainEqual(tripletsIn(output));
    expect(output).toMatch(/cross-shard transfers +2 +0/);
    expect(output).toContain('41→3042: 2 (cross)');
  });

  // Accounts 5 and 6 are tied to each other, so the best plan moves 7000 to them.
  const TRIANGLE = ['1,"(5, 6, 1)"', ',"(6, 5, 1)"', ',"(5, 7000, 3)"', ',PrintBalance(5)', ',"(6, 7000, 1)"'];

  test('later commands follow the accounts that ExecuteReshard moved, until the next set', () => {
    const after = [',"(7000, 5, 2)"', ',(7000)', ',PrintBalance(7000)', ',PrintDB', ',PrintLog', ',PrintReshard'];
    const nextSet = ['2,"(7000, 5, 1)"', ',PrintBalance(7000)'];
    const output = run(lines(...TRIANGLE, ',PrintReshard', ',executereshard', ...after, ...nextSet));
    expect(tripletsIn(output)).toEqual(['(7000, c3, c1)', '(7000, c3, c1)']);
    expect(output).toContain('Moved 1 of 1 account\n✓ 7000→5: 2\nBalance(7000) = 12\n');
    expect(output).toContain('n1 : 12, n2 : 12, n3 : 12');
    expect(output).toContain('Node 3: 5=9, 6=9, 7000=12\n');
    expect(output).toContain('Node 7: (No modified items)');
    expect(output).toContain('0 moves, based on 5 transfers');
    expect(output).toContain('✓ 7000→5: 1 (cross)\nPrintBalance(7000)\nn7 : 9, n8 : 9, n9 : 9');
  });

  test('disconnected nodes miss a move', () => {
    const after = [',"(7000, 5, 2)"', ',PrintBalance(7000)', ',PrintDB'];
    const output = run(lines(...TRIANGLE, ',F(n1)', ',F(n9)', ',ExecuteReshard', ...after));
    expect(output).toContain('✓ 7000→5: 2\nPrintBalance(7000)\nn1 : n/a, n2 : 12, n3 : 12');
    expect(output).toContain('Node 9: 7000=14');
  });

  test('ExecuteReshard marks a move that lacked a quorum', () => {
    const output = run(lines(...TRIANGLE, ',F(n7)', ',F(n8)', ',ExecuteReshard', ',PrintBalance(7000)'));
    expect(output).toContain('(7000, c3, c1) - not moved\nMoved 0 of 1 account');
  });

  test('shard-bank rejects the commands', () => {
    expect(() => simulateAssignmentOutput('shard-bank', '1,"(1, 2, 3)"\n,PrintReshard', 1)).toThrow(
      'input:2: this system cannot reshard',
    );
  });
});

describe('checking triplets', () => {
  const TRANSFERS = ['1,"(41, 3042, 1)"', ',"(3042, 41, 1)"', ',"(11, 12, 3)"', ',"(7000, 3, 2)"'];
  const INPUT = lines(...TRANSFERS, ',PrintReshard');
  const RESULTS = lines('(41, 3042, 1) ok', '(3042, 41, 1) ok', '(11, 12, 3) ok', '(7000, 3, 2) ok');

  test.each([
    '(41, c1, c2)',
    '(41,C1,C2)  [gain: 2]\n(7000,C3,C1)  [gain: 1]',
    'PrintReshard\n=== Resharding ===\nCross-shard: 3 (75%)\nc1 -> c2: 2\nMoves: 1\n  1. (3042, g2, g1)\nCluster 1: 5 items',
    '(7000, 3, 1)',
    '> printreshard\n(7000, 3, 2)',
    'Reshard plan: [(41, 0, 1), (7000, 2, 0)]',
    "[(41, 'c1', 'c2')]",
    'Move item 41 from cluster 1 to cluster 2',
    '(41, c1, c2)\nMigrating (41, c1, c2)... done',
    'No moves needed',
    'Resharding: 0 moves',
    'Reshard plan (1 move):\n(41, c1, c2)',
    '(41, c1, c2)\nResharding complete: 1 move',
    'Resharding with at most 50 moves\n(41, c1, c2)',
    'PrintReshard\n[]',
  ])('accepts %j', (print) => expect(check(INPUT, RESULTS + print)).toMatchObject({ verdict: 'pass' }));

  test.each([
    ['(41, c3, c2)', 'the move (41, c3, c2), but account 41 is in c1'],
    ['(41, 2, 1)', 'account 41 is in c1'],
    ['(41, c1, c2)\n(41, c1, c2)', 'line 5 already moves account 41'],
    ['(41, c1, c2)\n(41, c2, c3)', 'line 5 already moves account 41'],
    ['(41, c1, c1)', 'the source and the target are the same cluster'],
    ['(41, c1, c4)', 'there is no cluster c4'],
    ['(9001, c3, c1)', 'there is no account 9001'],
    ['(11, c1, c2)', 'raise the number of cross-shard transfers from 3 to 4 of 4'],
    ['(41, c1, c2)\n(11, 2, 3) ok', 'shows transfer (11, 2, 3), but the input has no such transfer'],
  ])('rejects %j', (print, why) => {
    expect(check(INPUT, RESULTS + print)).toMatchObject({ verdict: 'fail', because: expect.stringContaining(why) });
  });

  test.each([
    ['', 'cannot identify the output for PrintReshard on line 5'],
    ['PrintReshard\nforty-one goes to the second cluster', 'cannot identify the output'],
    ['(41, c1, c2)\n(7000, c3)', 'line 6 is not a triplet'],
    ['2 moves\n(41, c1, c2)', 'it announces 2 moves, but 1 triplet could be parsed'],
    ['Resharding: 2 moves\n(11, c1, c2)', 'it announces 2 moves'],
    ['Reshard plan (3 moves):\n(41, c1, c2)', 'it announces 3 moves'],
    ['PrintReshard\nMoving 3 items\n(41, c1, c2)', 'it announces 3 moves'],
    ['(41, c1, c2)\nResharding complete: 2 moves', 'it announces 2 moves'],
    ['(11, c1, c2)\n... and 1 more', 'line 6 shortens the list'],
    ['PrintReshard\nMoving 4 accounts (first 1 shown):\n(11, c1, c2)', 'line 6 shortens the list'],
    ['(41, c1, c2)\n(-5, c1, c2)', 'line 6 is not a triplet'],
    ['[(41, c1, c2), (4.5, c1, c2)]', 'line 5 is not a triplet'],
    ['PrintReshard\nError: resharding crashed, no moves computed', 'line 6 reports an error'],
  ])('cannot decide %j', (print, why) => {
    expect(check(INPUT, RESULTS + print)).toMatchObject({ verdict: 'unknown', because: expect.stringContaining(why) });
  });

  test.each([
    ['(41, c1, c2)', 'pass'],
    ['(3042, c2, c1)', 'pass'],
    ['(11, c1, c2)', 'fail'],
  ])('after another move was planned, executing %s is a %s', (move, verdict) => {
    const output = RESULTS + lines('PrintReshard', '(41, c1, c2)', 'ExecuteReshard', move);
    expect(check(INPUT + lines(',ExecuteReshard'), output).verdict).toBe(verdict);
  });

  test('does not take a transfer after the print for a triplet', () => {
    const input = lines('1,"(41, 3042, 1)"', ',PrintReshard', ',"(4000, 1, 2)"', ',PrintBalance(1)');
    const output = lines('(41, 3042, 1)', 'PrintReshard', '(41, 1, 2)', '(4000, 1, 2)', 'n1 : 12, n2 : 12, n3 : 12');
    expect(check(input, output)).toMatchObject({ verdict: 'pass' });
  });

  test('does not take a log entry for a triplet', () => {
    const log = 'n1: [<1,n1>, P, (7000, 3, 2)] -> [<1,n1>, C, (7000, 3, 2)]';
    expect(check(INPUT, RESULTS + lines('PrintReshard', '(41, c1, c2)', log)).verdict).toBe('pass');
  });

  test('allows an abort if the receiver has moved, but not if the sender has', () => {
    const verdict = (transfer: string) =>
      check(
        lines('1,"(41, 3042, 1)"', 'ExecuteReshard', transfer),
        lines('(41, 3042, 1) ok', '(41, c1, c2)', `${transfer} aborted`),
      ).verdict;
    expect([verdict('(7000, 41, 5)'), verdict('(41, 7000, 5)')]).toEqual(['pass', 'fail']);
  });

  test('checks triplets that the input did not ask for', () => {
    const verdicts = ['(41, c1, c2)', '(41, c2, c1)'].map(
      (print) => check(lines(...TRANSFERS), RESULTS + print).verdict,
    );
    expect(verdicts).toEqual(['pass', 'fail']);
  });

  test('allows a cluster to grow by 30%, and no more', () => {
    const moving = (count: number) => lines(...Array.from({ length: count }, (_, i) => `(${100 + i}, c1, c2)`));
    expect(check(INPUT, RESULTS + moving(900)).verdict).toBe('pass');
    expect(check(INPUT, RESULTS + moving(901)).because).toContain('c2 gets 3,901 of 9,000 accounts');
  });

  test.each([
    ['only applied transfers', ['"(1, 2, 50)"', '"(1, 2, 60)"', '"(1, 4000, 1)"'], ['failed', 'failed', 'ok']],
    ['amounts', ['"(1, 2, 1)"', '"(2, 1, 1)"', '"(1, 4000, 9)"'], ['ok', 'ok', 'ok']],
  ])('accepts a plan that counts %s', (_, transfers, results) => {
    const output = lines(...transfers.map((transfer, i) => `${transfer} ${results[i]}`), '(1, c1, c2)');
    expect(check(lines(...transfers, 'PrintReshard'), output).verdict).toBe('pass');
  });

  test.each([
    ['(41, c1, c2)', 'pass'],
    ['(41, c2, c3)', 'pass'],
    ['(41, c3, c1)', 'fail'],
  ])('in a later set, %s is a %s: a program may keep its moves or not', (print, verdict) => {
    const input = lines('1,"(41, 3042, 1)"', ',PrintReshard', '2,"(41, 7000, 1)"', ',PrintReshard');
    const output = lines('(41, 3042, 1) ok', '(41, c1, c2)', '(41, 7000, 1) ok', print);
    expect(check(input, output).verdict).toBe(verdict);
  });

  test.each([
    ['PrintReshard', ['41=9', '3042=11'], 'pass'],
    ['PrintReshard', ['none', '41=9, 3042=11'], 'pass'],
    ['PrintReshard', ['none', '3042=11'], 'fail'],
    ['ExecuteReshard', ['none', '41=9, 3042=11'], 'pass'],
    ['ExecuteReshard', ['41=9', '41=9, 3042=11'], 'fail'],
    ['ExecuteReshard', ['none', '3042=11'], 'fail'],
  ])('after %s, the tables %j are a %s', (command, tables, verdict) => {
    const rows = [1, 2, 3, 4, 5, 6].map((node) => `Node ${node}: ${tables[node <= 3 ? 0 : 1]}`);
    const output = lines('(41, 3042, 1) ok', '(41, c1, c2)', ...rows);
    expect(check(lines('1,"(41, 3042, 1)"', command, 'PrintDB'), output).verdict).toBe(verdict);
  });
});

describe('checking the nodes of PrintBalance', () => {
  /** The balances of n1 to n9, given per cluster. An empty string leaves the cluster out. */
  const replicas = (...balances: string[]) =>
    balances.flatMap((balance, i) => (balance === '' ? [] : [1, 2, 3].map((n) => `n${3 * i + n} : ${balance}`)));
  const MOVE = '(41, c1, c2)';

  test.each([
    ['ExecuteReshard', MOVE, ['', '9'], 'pass'],
    ['ExecuteReshard', MOVE, ['N/A', '9', 'N/A'], 'pass'],
    ['ExecuteReshard', MOVE, ['None', '9', 'None'], 'pass'],
    ['ExecuteReshard', MOVE, ['0', '9', '10'], 'pass'],
    ['ExecuteReshard', MOVE, ['9'], 'fail'],
    ['ExecuteReshard', MOVE, ['9', '9'], 'fail'],
    ['ExecuteReshard', MOVE, ['', '', '9'], 'fail'],
    ['ExecuteReshard', MOVE, ['N/A', '10'], 'fail'],
    ['ExecuteReshard', MOVE, ['N/A', 'N/A'], 'fail'],
    ['ExecuteReshard', MOVE, ['10'], 'unknown'],
    ['ExecuteReshard', `${MOVE}\nMigration failed, rolled back`, ['9'], 'pass'],
    ['ExecuteReshard', `${MOVE}\nResharding aborted`, ['9'], 'pass'],
    ['ExecuteReshard', `${MOVE}\nMoved 0 of 1 accounts`, ['9'], 'pass'],
    ['ExecuteReshard', `${MOVE}\nMigrating ${MOVE} failed`, ['9'], 'pass'],
    ['ExecuteReshard', '(7, c1, c2)\n... and 1 more', ['', '9'], 'unknown'],
    ['PrintReshard', MOVE, ['9', '10', '-1'], 'pass'],
    ['PrintReshard', MOVE, ['N/A', '9'], 'pass'],
    ['PrintReshard', MOVE, ['10', 'N/A'], 'fail'],
    ['PrintReshard', MOVE, ['N/A', 'N/A'], 'unknown'],
    ['PrintView', '', ['9', 'N/A', '10'], 'pass'],
    ['PrintView', '', ['', '', '9'], 'fail'],
  ])('after %s and %j, the balances %j are a %s', (command, print, balances, verdict) => {
    const input = lines('1,"(41, 3042, 1)"', command, 'PrintBalance(41)');
    for (const separator of [', ', '\n']) {
      const output = lines('(41, 3042, 1) ok', print, 'PrintBalance(41)', replicas(...balances).join(separator));
      expect(check(input, output).verdict).toBe(verdict);
    }
  });

  test('does not accuse a program that numbers the nodes of every cluster from 1', () => {
    const input = lines('1,"(41, 3042, 1)"', 'PrintBalance(3042)');
    const output = lines('(41, 3042, 1) ok', 'PrintBalance(3042)', replicas('11').join(', '));
    expect(check(input, output).verdict).toBe('unknown');
  });

  test('separates the outputs of commands that are not echoed', () => {
    const input = lines('1,"(41, 3042, 1)"', 'PrintBalance(41)', 'PrintBalance(3042)');
    expect(check(input, lines('(41, 3042, 1) ok', ...replicas('9', '11'))).verdict).toBe('pass');
  });
});

test('decides an output with more concurrent transfers than the search can order', () => {
  const chain = Array.from({ length: 200 }, (_, i) => `(${i + 1}, ${i + 2}, 10)`);
  const table = (balances: string) => [1, 2, 3].map((node) => `Node ${node}: ${balances}`);
  const verdict = (balances: string) =>
    check(lines(...chain), lines(...chain.map((one) => `${one} ok`), ...table(balances))).verdict;
  expect(verdict('1=0, 201=20')).toBe('pass');
  expect(verdict('1=0, 201=21')).not.toBe('pass');
});
