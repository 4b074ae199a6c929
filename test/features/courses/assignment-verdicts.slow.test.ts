import { checkAssignmentOutput } from '../../campaigns/outputs.js';

const LETTERS = '1,"(A, B, 2)","[n1, n2, n3, n4, n5]"\n2,"(C, D, 3)","[n1, n2, n3, n4, n5]"\n';
const NUMBERS = '1,"(11, 12, 4)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"\n,"(13, 14, 25)",\n';
const OUTCOMES = 'Set 1\n(11, 12, 4) committed\n(13, 14, 25) insufficient funds\n';
const ROWS = 'n1: 11=6, 12=14\nn2: 11=6, 12=14\nn3: 11=6, 12=14\n';
const PASS = { verdict: 'pass' };

const atLine = (verdict: string, line: number) => ({
  verdict,
  because: expect.stringContaining(`line ${line} of the output`),
});
const replaceLine = (text: string, line: number, replacement: string) =>
  text
    .split('\n')
    .with(line - 1, replacement)
    .join('\n');

/** Repeats a block for each node, whose number replaces `%`. */
function forNodes(count: number, block: string): string {
  return Array.from({ length: count }, (_, i) => block.replace('%', String(i + 1))).join('');
}

describe('a bank with letters', () => {
  const check = (output: string) => checkAssignmentOutput('paxos-bank', LETTERS, output);
  const print = (heading: string, footer = '') =>
    [
      'Set 1\n(A, B, 2) committed\n',
      forNodes(5, `${heading}\nA: 8\nB: 12\nC: 10\nD: 10\nE: 10\n`),
      footer,
      'Set 2\n(C, D, 3) committed\n',
      forNodes(5, `${heading}\nA: 8\nB: 12\nC: 7\nD: 13\nE: 10\n`),
      footer,
    ].join('');

  test.each(['> db %\nBalances', '> show %\nDatabase:', '> db n%\nBalances', '\nPrintDB(%)'])(
    'blocks below %j can pass and fail',
    (heading) => {
      const output = print(heading);
      expect(check(output)).toMatchObject(PASS);
      expect(check(replaceLine(output, 13, 'B: 49'))).toMatchObject(atLine('fail', heading.includes('n%') ? 10 : 13));
      expect(check(replaceLine(output, 16, 'E: 47')).verdict).toBe('fail');
    },
  );

  test.each(['B: 10', 'B: -1'])('%j without a node may be stale or a placeholder', (row) => {
    expect(check(replaceLine(print('> db %\nBalances'), 13, row))).toMatchObject(atLine('unknown', 13));
  });

  test.each([/^Set.*\n/gm, /^\(.*\n/gm, /^(?:Set|\().*\n/gm, /^(?:Set 2|\(C).*\n/gm])(
    'right blocks do not fail without the lines %s',
    (lines) => {
      expect(check(print('> db %\nBalances').replace(lines, '')).verdict).not.toBe('fail');
    },
  );

  test('a second value for an untouched account is unknown', () => {
    expect(check(print('Database of node n%', 'Balance of E is 47\n')).verdict).not.toBe('pass');
  });

  test.each(['Requests per client', 'Balance changes'])('numbers below %j cannot fail', (title) => {
    expect(check(print('> db %\nBalances', `${title}\nA: 1\nB: 2\n`)).verdict).not.toBe('fail');
  });

  test.each([
    'Leader: n1',
    'Current leader = Node 5',
    'Primary n2',
    'n1 is the leader',
    'Leader: n1 (term 2)',
    'Accounts: [A, B, C, D]',
  ])('%j changes no verdict', (line) => {
    const output = print('== Database of node n% ==', `${line}\n`);
    expect(check(output)).toMatchObject(PASS);
    expect(check(output.replace('B: 12', 'B: 49')).verdict).toBe('fail');
  });
});

describe.each(['paxos-bank', 'shard-bank'])('%s', (system) => {
  const check = (prints: string) => checkAssignmentOutput(system, NUMBERS, OUTCOMES + prints);

  test.each(['11: 6\n12: 14\n15: 10', '11=6, 12=14, 15=10'])('the list %j without a node can pass and fail', (rows) => {
    const output = forNodes(3, `> db %\nBalances\n${rows}\n`);
    expect(check(output)).toMatchObject(PASS);
    expect(check(output.replace('14', '15')).verdict).toBe('fail');
    expect(check(output.replace('10', '47')).verdict).toBe('fail');
  });

  test.each([
    ['Final balances\n11: wanted $6, got $%', 6, 43],
    ['Final balances\n11: wanted $6, got $%', 6, 10],
    ['Self-check\nAccount 11: expected=6 actual=%', 6, 43],
    ['Self-check\nAccount 11 has % (expected 6)', 6, 43],
    ['Final balances\n11: model 6, measured %, change -4', 6, 43],
    ['Final balances\n15: %\n11: 6', 10, 47],
  ])('the summary %j passes with %d, and is unknown with %d', (summary, right, wrong) => {
    const print = (value: number) => `${summary.replace('%', String(value))}\nPrintDB\n${ROWS}`;
    expect(check(print(right))).toMatchObject(PASS);
    expect(check(print(wrong))).toMatchObject(atLine('unknown', 5));
  });

  test.each([
    'Accounts: [11, 12, 13, 14]',
    'Modified items: 11, 12',
    'keys [11 12 13 14]',
    'Touched: {11, 12, 13, 14}',
    'Accounts: [11, 12, 13]',
    'Leader: n1',
    'Contact server: S2',
  ])('%j changes no verdict', (line) => {
    for (const output of [`PrintDB\n${line}\n${ROWS}`, `PrintDB\n${ROWS}${line}\n`]) {
      expect(check(output)).toMatchObject(PASS);
      expect(check(output.replace('11=6', '11=7')).verdict).toBe('fail');
    }
  });

  test.each(['PrintBalance(11)', 'Balances'])('ports below %j are not accused as accounts', (title) => {
    expect(check(`${title}\n2001: 6\n2002: 6\n2003: 6\n`).verdict).not.toBe('fail');
  });

  test('a role inside a block does not take over its balances', () => {
    expect(check(forNodes(3, 'Database of node n%\nLeader: n1\n11: 6\n12: 14\n'))).toMatchObject(PASS);
  });

  test('a refused transfer is not a change', () => {
    expect(check('PrintBalance(13)\nn1: 10, n2: 47, n3: 10\n')).toMatchObject({
      verdict: 'fail',
      because: expect.stringContaining('The account never changed'),
    });
  });
});

describe('mutex-ledger', () => {
  const input =
    'transfer 1 2 3\nbalance 1\nprint blockchain\nprint balance table\ntransfer 1 3 9\ntransfer 1 3 1\nbalance 1\nprint blockchain\n';
  const check = (output: string) => checkAssignmentOutput('mutex-ledger', input, output);
  const print = (label: string) => `SUCCESS
${label}7
Client 1 pays Client 2 $3
Balance table
Client 1: $7
Client 2: $13
Client 3: $10
FAILED
SUCCESS
${label}6
Client 1 pays Client 2 $3
Client 1 pays Client 3 $1
`;

  test.each(['Balance of client 1 is ', 'Balance: $', 'Client 1: $'])('a table does not hide a wrong %j', (label) => {
    const output = print(label);
    expect(check(output)).toMatchObject(PASS);
    for (const line of [2, 10])
      expect(check(replaceLine(output, line, `${label}44`))).toMatchObject(atLine('fail', line));
    expect(check(replaceLine(output, 7, 'Client 3: $47')).verdict).toBe('fail');
    expect(check(replaceLine(output, 2, '')).verdict).toBe('unknown');
  });

  test.each([
    ['Final balances\nClient 1: wanted $6, got $6', 'pass'],
    ['Final balances\nClient 1: wanted $6, got $43', 'unknown'],
    ['Clients: [1, 2, 3]', 'pass'],
    ['Leader: n1', 'pass'],
  ])('with %j at the end: %s', (line, verdict) => {
    expect(check(print('Balance: $') + line)).toMatchObject({ verdict });
  });
});
