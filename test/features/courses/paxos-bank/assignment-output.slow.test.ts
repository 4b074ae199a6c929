import { paxosBank } from '../../../../src/banks/paxos-bank/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { integerIn, keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import { isPossiblePaxosOutput } from '../../../campaigns/outputs/paxos-bank-model.js';
import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

const INPUT = `Set Number,Transactions,Live Nodes
1,"(11, 12, 3)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"
,"(11, 4000, 2)",
,(11),
,"(11, 13, 9)",
,F(n3),
,"(12, 13, 4)",
2,"(11, 12, 1)","[n1, n4, n5, n6, n7, n8]"
,"(4000, 7000, 10)",
`;

/** A correct output, with different wording and status marks than Touchstone's own. */
const OUTPUT = `=== Processing set 1 ===
✅ 11→12: 3
✅ 11→4000: 2 (cross)
Balance(11) = 5
❌ 11→13: 9 - Insufficient balance
F(n3)
✅ 12→13: 4
> PrintBalance(12)
n1 : 9, n2 : 9, n3 : ERROR
> PrintDB
Node 1: 12=9, 11=5, 13=14
Node 2: 11=5, 12=9, 13=14
Node 3: 11=5, 12=13
Node 4: 4000=12
Node 5: 4000=12
Node 6: 4000=12
Node 7: (No modified items)
Node 8: (No modified items)
Node 9: (No modified items)
=== Processing set 2 ===
❌ 11->12: 1 - no quorum
✅ 4000->7000: 10 (cross)
> PrintDB
Node 4: 4000=0
Node 5: 4000=0
Node 6: 4000=0
Node 7: 7000=20
Node 8: 7000=20
Node 1: (No modified items)
Node 2: (No modified items)
Node 3: (No modified items)
Node 9: (No modified items)
`;

function failureReason(change: (output: string) => string): string {
  const output = change(OUTPUT);
  expect(output).not.toBe(OUTPUT);
  const { verdict, because } = checkAssignmentOutput('paxos-bank', INPUT, output);
  return verdict === 'fail' ? because : verdict;
}

test("accepts a correct output in another program's format", () => {
  expect(checkAssignmentOutput('paxos-bank', INPUT, OUTPUT)).toMatchObject({ verdict: 'pass' });
});

test('accepts an output of tables alone, with one for each set or only one for the last', () => {
  const lines = OUTPUT.split('\n').filter((line) => /^Node/.test(line));
  expect(checkAssignmentOutput('paxos-bank', INPUT, lines.join('\n')).verdict).toBe('pass');
  expect(checkAssignmentOutput('paxos-bank', INPUT, lines.slice(9).join('\r\n')).verdict).toBe('pass');
});

test('allows a disconnected node to miss the last transfer before its failure, but not half of it', () => {
  const input = '1,"(1, 2, 3)",\n,"(1, 3, 1)",\n,F(n3),\n,"(2, 3, 5)",\n';
  const output = (third: string) => `Node 1: 1=6, 2=8, 3=16\nNode 2: 1=6, 2=8, 3=16\nNode 3: ${third}\n`;
  const rest = [4, 5, 6, 7, 8, 9].map((node) => `Node ${node}: (No modified items)\n`).join('');
  const verdict = (third: string) => checkAssignmentOutput('paxos-bank', input, output(third) + rest).verdict;
  expect([verdict('1=6, 2=13, 3=11'), verdict('1=7, 2=13'), verdict('1=9, 3=11')]).toEqual(['pass', 'pass', 'pass']);
  expect([verdict('1=6, 2=13'), verdict('1=6, 2=8, 3=16')]).toEqual(['fail', 'fail']);
});

test.each<[string, (output: string) => string, string]>([
  [
    'a transfer that was applied twice',
    (output) => output.replace('Node 2: 11=5, 12=9', 'Node 2: 11=5, 12=12'),
    'a read of account 12 at n2 returned 12, but the balance was 9. The read is consistent with a transfer (amount 3, account 11 → 12) being applied twice',
  ],
  [
    'a credit that never arrived',
    (output) => output.replace('Node 5: 4000=12', 'Node 5: (No modified items)'),
    'a read of account 4000 at n5 returned 10, but the balance was 12. The read appears to miss a transfer (amount 2, account 11 → 4000)',
  ],
  [
    'a refusal despite sufficient funds',
    (output) => output.replace('✅ 12→13: 4', '❌ 12→13: 4 - Insufficient balance'),
    'a transfer (amount 4, account 12 → 13) was refused, but the balance of account 12 was 13 at that point',
  ],
  [
    'a transfer shown as applied without a quorum',
    (output) => output.replace('❌ 11->12: 1 - no quorum', '✅ 11->12: 1'),
    'transfer (11, 12, 1) is shown as applied, but one of its clusters had no quorum',
  ],
  [
    'a connected node shown as not responding',
    (output) => output.replace('n2 : 9, n3', 'n2 : ERROR, n3'),
    'n2 was connected, but the output shows no balances for it',
  ],
])('fails with the reason for %s', (_, change, why) => expect(failureReason(change)).toContain(why));

const ALL_NODES = '"[n1, n2, n3, n4, n5, n6, n7, n8, n9]"';
const PRINT_DB_INPUT = `1,"(5, 6, 4)",${ALL_NODES}\n,PrintDB,\n`;
const PRINT_BALANCE_INPUT = `1,"(5, 6, 4)",${ALL_NODES}\n,PrintBalance(5),\n,PrintBalance(6),\n`;
const READ_INPUT = `1,"(5, 6, 4)",${ALL_NODES}\n,(5),\n`;
const appliedBalances = 'PrintBalance(5)\nn1 : 6, n2 : 6, n3 : 6\nPrintBalance(6)\nn1 : 14, n2 : 14, n3 : 14\n';
const initialBalances = appliedBalances.replaceAll('14', '10').replaceAll(': 6', ': 10');

test.each([
  ['n1: {5: 6, 6: 14}\nn2: {5: 6, 6: 14}\nn3: {5: 6, 6: 14}'],
  ["Node 1 - {'5': 6, '6': 14}\nNode 2 - {'5': 6, '6': 14}\nNode 3 - {'5': 6, '6': 14}"],
  ['n1 [(5, 6), (6, 14)]\nn2 [(5, 6), (6, 14)]\nn3 [(5, 6), (6, 14)]'],
  ['| n1 | 5=$6 | 6=$14 |\n| n2 | 5=$6 | 6=$14 |\n| n3 | 5=$6 | 6=$14 |'],
  ['Node 1:\n  5 = 6\n  6 = 14\nNode 2:\n  5 = 6\n  6 = 14\nNode 3:\n  5 = 6\n  6 = 14\nNode 4:\nNode 5:'],
])('parses the table format %s', (table) => {
  const verdict = (text: string) =>
    checkAssignmentOutput('paxos-bank', PRINT_DB_INPUT, `5->6: 4 ok\nPrintDB\n${text}\n`).verdict;
  expect([verdict(table), verdict(table.replace('14', '18'))]).toEqual(['pass', 'fail']);
});

test.each(['Balance of 5: 6', '(5): 6', 'Read 5 -> 6', 'Item 5 has 6', '5 = $6'])(
  'parses the read format %s',
  (line) => {
    const verdict = (text: string) => checkAssignmentOutput('paxos-bank', READ_INPUT, `5->6: 4 ok\n${text}\n`).verdict;
    expect([verdict(line), verdict(line.replace(/6$/, '999'))]).toEqual(['pass', 'fail']);
  },
);

test.each(['declined', 'not ok', 'success=false', 'rolled back', 'NO', 'unsuccessful', '🚫', 'was not carried out'])(
  'treats the status "%s" as a failed transfer',
  (words) => {
    const verdict = (text: string) =>
      checkAssignmentOutput('paxos-bank', PRINT_BALANCE_INPUT, `5->6: 4 ${words}\n${text}`).verdict;
    expect([verdict(appliedBalances), verdict(initialBalances)]).toEqual(['fail', 'fail']);
    const overdraftInput = PRINT_BALANCE_INPUT.replace('5, 6, 4', '5, 6, 40');
    expect(checkAssignmentOutput('paxos-bank', overdraftInput, `(5, 6, 40) ${words}\n${initialBalances}`).verdict).toBe(
      'pass',
    );
  },
);

test.each(['ok, no error', 'committed, errors=0', 'committed after timeout, retried', 'Success: aborted=False', ''])(
  'accepts an applied transfer with the status "%s"',
  (words) =>
    expect(
      checkAssignmentOutput('paxos-bank', PRINT_BALANCE_INPUT, `5->6: 4 ${words}\n${appliedBalances}`),
    ).toMatchObject({ verdict: 'pass' }),
);

test.each([
  [
    'balances without an account',
    READ_INPUT,
    '5->6: 4 ok\nBalance(5) = 6\nn1 : 6, n2 : 6, n3 : 6\n',
    'no account is named',
  ],
  [
    'a program that crashed',
    PRINT_DB_INPUT,
    '(5, 6, 4) ok\nTraceback (most recent call last):\n',
    'found no output for PrintDB on line 2',
  ],
  ['a read without a result', READ_INPUT, '5->6: 4 ok\n', 'found no output for the read of account 5 on line 2'],
  [
    'a table that omits a node',
    PRINT_DB_INPUT,
    '5->6: 4 ok\nPrintDB\nNode 1: 5=6, 6=14\nNode 2: 5=6, 6=14\n',
    'the balances of n3 are missing',
  ],
  [
    'an unrecognized status',
    PRINT_DB_INPUT.split('\n')[0]!,
    '5->6: 4 blub\n',
    'does not show whether transfer (5, 6, 4) was applied',
  ],
])('returns unknown for %s', (_, input, output, why) => {
  const { verdict, because } = checkAssignmentOutput('paxos-bank', input, output);
  expect([verdict, because]).toEqual(['unknown', expect.stringContaining(why)]);
});

test('requires the balances of a disconnected node to date from a single moment', () => {
  const input = `1,"(1, 2, 5)",${ALL_NODES}\n,F(n3),\n,PrintBalance(1),\n,PrintBalance(2),\n`;
  const output = (first: number, second: number) =>
    `✓ 1→2: 5\nPrintBalance(1)\nn1 : 5, n2 : 5, n3 : ${first}\nPrintBalance(2)\nn1 : 15, n2 : 15, n3 : ${second}\n`;
  const verdicts = [output(5, 15), output(10, 10), output(5, 10)].map(
    (text) => checkAssignmentOutput('paxos-bank', input, text).verdict,
  );
  expect(verdicts).toEqual(['pass', 'pass', 'fail']);
});

/**
 * Generates transfers before and after a read of the latest balance, and then an eventual read with a random result.
 */
function generateEventualRead(seed: number): { input: string; output: string } {
  const random = randomSequence(keyedRandom(seed, 'eventual', 'outputs'));
  const upTo = (max: number) => integerIn(random(), 0, max);
  const balances = [10, 10, 10];
  const nextTransfer = () => {
    const from = upTo(2);
    const amount = 1 + upTo(2);
    const to = (from + 1 + upTo(1)) % 3;
    balances[from]! -= amount;
    balances[to]! += amount;
    return [`(${from + 1}, ${to + 1}, ${amount})`, `✓ ${from + 1}→${to + 1}: ${amount}`];
  };
  const before = [nextTransfer(), nextTransfer()];
  const read = ['(1)', `Balance(1) = ${balances[0]}`];
  const after = [nextTransfer(), nextTransfer()];
  const account = 1 + upTo(2);
  const rows = [...before, read, ...after, [`(${account}, eventual)`, `Balance(${account}) = ${5 + upTo(10)}`]];
  return {
    input: rows.map(([request], i) => `${i === 0 ? 1 : ''},"${request}",`).join('\n'),
    output: `Set 1\n${rows.map(([, printed]) => printed).join('\n')}\n4 done, 0 failed\n`,
  };
}

test('fails an eventual read exactly when no order of the transfers gives the account that balance', () => {
  const possible = Array.from({ length: 150 }, (_, seed) => {
    const { input, output } = generateEventualRead(seed);
    const isPossible = isPossiblePaxosOutput(input, output);
    const { verdict } = checkAssignmentOutput('paxos-bank', input, output);
    expect({ seed, verdict }).toEqual({ seed, verdict: isPossible ? 'pass' : 'fail' });
    return isPossible;
  });
  expect(new Set(possible)).toEqual(new Set([true, false]));
});

test('lists the possible balances when an eventual read returns an impossible one', () => {
  const input = `1,"(5, 6, 4)",${ALL_NODES}\n,"(6, eventual)",\n`;
  const { verdict, because } = checkAssignmentOutput('paxos-bank', input, '5->6: 4 ok\nBalance(6) = 18\n');
  expect([verdict, because]).toEqual([
    'fail',
    expect.stringContaining(
      'a read of account 6 returned 18, but the account never had that balance. Its balance was 10 or 14',
    ),
  ]);
});

const ONE_CLUSTER = `1,"(A, J, 3)","[n1, n2, n3, n4, n5]"\n,"(J, B, 13)",\n,PrintLog,\n`;
const FIRST_ENTRY = 'Seq=1 Txn=(1->10:3) E';
const BOTH_ENTRIES = `${FIRST_ENTRY}, Seq=2 Txn=(10->2:13) E`;
const outputWithLogs = (third: string, others = BOTH_ENTRIES) =>
  `✓ 1→10: 3\n✓ 10→2: 13\nPrintLog\n${[1, 2, 3, 4, 5].map((node) => `n${node}: ${node === 3 ? third : others}\n`).join('')}`;

test.each([
  ['that is correct', outputWithLogs(BOTH_ENTRIES), 'pass', ''],
  ['with letters as accounts', outputWithLogs('Seq: 1 (A, J, 3) committed; Seq: 2 (J, B, 13) executed'), 'pass', ''],
  [
    'with an extra entry that is only accepted',
    outputWithLogs(`${FIRST_ENTRY}, Seq=2 Txn=(10->2:13) E, Seq=3 Txn=(1->10:3) A`),
    'pass',
    '',
  ],
  [
    'in a different order than the others',
    outputWithLogs('Seq=1 Txn=(10->2:13) E, Seq=2 Txn=(1->10:3) E'),
    'fail',
    'n3 shows transfer (J, B, 13) as committed in slot 1, but n1 shows transfer (A, J, 3) as committed in that slot',
  ],
  [
    'with a transfer that is not in the input',
    outputWithLogs(`${BOTH_ENTRIES}, Seq=3 Txn=(7->8:99) A`),
    'fail',
    'n3 has transfer (G, H, 99) in its log, but the input never requested it',
  ],
  [
    'that lacks an applied transfer',
    outputWithLogs(FIRST_ENTRY),
    'unknown',
    'transfer (J, B, 13) is shown as applied, but it is not in the log of n3',
  ],
  [
    'that is empty on every node',
    outputWithLogs('(empty)', '(empty)'),
    'unknown',
    'is not in the log of n1 printed for PrintLog on line 3',
  ],
  ['that is missing for one node', outputWithLogs('').replace('n3: \n', ''), 'unknown', 'the log of n3 is missing'],
  [
    'that is missing for all nodes',
    outputWithLogs('').split('PrintLog')[0]!,
    'unknown',
    'found no output for PrintLog on line 3',
  ],
])('checks a log %s', (_, output, verdict, why) =>
  expect(checkAssignmentOutput('paxos-bank', ONE_CLUSTER, output)).toMatchObject({
    verdict,
    because: expect.stringContaining(why),
  }),
);

test('requires a datastore to contain the applied transfers and no unrequested ones', () => {
  const input = `1,"(5, 6, 4)",${ALL_NODES}\n,PrintDatastore,\n`;
  const stores = (first: string) =>
    Array.from({ length: 9 }, (_, i) => `S${i + 1}: ${i < 3 ? first : '(empty)'}\n`).join('');
  const verdicts = [stores('[<1,S1>, (5, 6, 4)]'), stores('[<1,S1>, (5, 6, 5)]'), stores('(empty)'), ''].map(
    (text) => checkAssignmentOutput('shard-bank', input, `✓ 5→6: 4\n${text}`).verdict,
  );
  expect(verdicts).toEqual(['pass', 'fail', 'unknown', 'unknown']);
});

test('allows a lock conflict with an acknowledged cross-cluster transfer until the next pause', () => {
  const input = (between: string) => `1,"(6001, 1, 3)",${ALL_NODES}\n,${between},\n,"(3002, 1, 6)",\n`;
  const output = (between: string) =>
    `✓ 6001→1: 3\n${between === '(2)' ? 'Balance(2) = 10' : between}\n✗ 3002→1: 6 - aborted: an account was locked\n`;
  const verdicts = ['(2)', 'F(n9)'].map(
    (between) => checkAssignmentOutput('paxos-bank', input(between), output(between)).verdict,
  );
  expect(verdicts).toEqual(['pass', 'fail']);
});

test('warns about print commands whose output is not checked', () => {
  const warnings: string[] = [];
  const input = {
    file: 'input',
    text: `1,"(5, 6, 4)",${ALL_NODES}\n,PrintStatus(1),\n,PrintStatus(2),\n,PrintView,\n`,
  };
  courseOf(paxosBank)!.readOutput(input, [{ file: 'output', text: '✓ 5→6: 4\n' }], (text) => warnings.push(text));
  expect(warnings).toEqual(['the output of PrintStatus and PrintView is not checked and may be absent']);
});

test('fails an output that contains two runs with different balances, without crashing', () => {
  const output = '5->6: 4 ok\nPrintBalance(5)\nn1 : 6, n2 : 6, n3 : 6\nPrintBalance(6)\nn1 : 14, n2 : 14, n3 : 14\n';
  expect(
    checkAssignmentOutput(
      'paxos-bank',
      PRINT_BALANCE_INPUT.replace(',PrintBalance(5)', ',F(n3),\n,PrintBalance(5)'),
      output + output.replaceAll(': 6', ': 2'),
    ),
  ).toMatchObject({
    verdict: 'fail',
  });
});

test('rejects an input that names a nonexistent node', () => {
  const input = (list: string, node: string) => `1,"(5, 6, 4)","${list}"\n,F(${node}),\n`;
  expect(() => checkAssignmentOutput('paxos-bank', input('[n1, n2, n9]', 'n12'), '5->6: 4 ok')).toThrow(
    'input:2: there is no node n12: the bank has 9 nodes',
  );
  expect(() => checkAssignmentOutput('paxos-bank', input('[n1, n2, n10]', 'n1'), '5->6: 4 ok')).toThrow(
    'input:1: there is no node n10',
  );
});

test('requires a transfer from a nonexistent account to fail', () => {
  const input = `1,"(3001, 2, 9)",${ALL_NODES}\n`;
  const verdict = (output: string) => checkAssignmentOutput('shard-bank', input, output).verdict;
  expect([
    verdict('✓ 3001→2: 9\n'),
    verdict('✗ 3001→2: 9 - there is no account 3001\nPrintDB\nNode 1: 2=10\nNode 2: 2=10\nNode 3: 2=10\n'),
  ]).toEqual(['fail', 'pass']);
});

test('rejects an output without any transfer or balance', () => {
  expect(() => checkAssignmentOutput('paxos-bank', INPUT, 'hello\n')).toThrow(
    'output:1: the output has no transfers or balances',
  );
});
