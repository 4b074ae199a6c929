import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

const INPUT = 'Set Number,Transactions,Live Nodes\n1,"(41, 42, 4)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"\n';
const check = (text: string, input = INPUT) =>
  checkAssignmentOutput('paxos-bank', input, `(41, 42, 4) success\n${text}\n`);

test.each([
  'PrintBalance(41) => n1 : #, n2 : #, n3 : #',
  '> printbalance 41: S1=$6 S2=$# S3=$6',
  'Account: 41\nn1 = #\nn2 = #\nn3 = #',
  '--- client 41 ---\nServer S1 has 6 units\nServer S2 has 6 units\nServer S3 has # units',
  'Balance of 41: map[1:6 2:# 3:6]',
  'n1 has 6 for account 41\nn2 has # for account 41\nn3 has 6 for account 41',
  'Node   41   42\nn1   6   14\nn2   #   14\nn3   6   14',
  'PrintBalance(41)\nNode 1\n  balance: 6\nNode 2\n  balance: #\nNode 3\n  balance: 6',
  'Performance\nThroughput: 41.5 tx/s\nAccount 41: n1=6, n2=6, n3=#',
  '1) Balance 2) Datastore 3) Next\n1\nWhich client?\n41\nS1 6\nS2 #\nS3 6',
  '[b]alance [d]b [n]ext: id? Node 1 client 41 balnce #\nNode 2 client 41 balnce 6\nNode 3 client 41 balnce 6',
  '(2pc) pb 41\nservers [S1, S2, S3] balances [6, #, 6]',
  '> balance 41\nServer |  S1  S2  S3\nBalance |  6  #  6\nLocked |  0  0  0',
  'On n1, item 41 has a balance of 6.\nOn n2, item 41 has a balance of #.\nOn n3, item 41 has a balance of 6.',
  'PrintDB\nn1 (applied 1): 41=6, 42=14\nn2 (applied 1): 41=#, 42=14\nn3 (applied 1): 41=6, 42=14',
  'PrintDB\nnode1-1 | 41=6\nnode2-1 | 41=#\nnode2-1 | 42=14\nnode1-1 | 42=14\nnode3-1 | 41=6\nnode3-1 | 42=14',
  'PrintDB\nn1 (up=true, applied=1) map[41:6 42:14]\nn2 (up=true, applied=1) map[41:# 42:14]\nn3 map[41:6 42:14]',
  'Node   41   42\nn1   6   14\nn2   #   14   (follower)\nn3   6   14',
  'PrintDB\nn1 [applied=1, 41=6, 42=14]\nn2 [applied=1, 41=#, 42=14]\nn3 [applied=1, 41=6, 42=14]',
  'Set 1 done. Commands: bal <id> | db | next\nbal 41\nn1 => 6\nn2 => #\nn3 => 6',
  'cmd> balance 41\nn1 6\nn2 #\nn3 6',
])('compares the balances in %j', (text) => {
  const verdicts = ['6', '9'].map((balance) => check(text.replaceAll('#', balance)).verdict);
  expect(verdicts).toEqual(['pass', 'fail']);
});

test.each([
  'n1 : 9, n2 : 9, n3 : 9',
  'PrintBalance(41): 9 9 9',

  'Account 41: n1=6, n2=6.5, n3=6',
  'Account 41: n0=6, n1=6, n2=6',
  'Konto 41: Knoten 1 hält 9',
  'Balance(41) = 9',
  'Balance(41) = nine',
  'Balance on each server: 9',
  'Balance of the account: 9',
  'n1: Balance(9)',
  'Saldo: 9',
  '41: n1=6, n2=9, n3=6 (in sync)',
  '[9, 9, 9]',
  '(41, 42, 4) success, new balance 9',
  'Transaction failed',
])('names the unreadable line %j', (text) => {
  const { verdict, because } = check(text);
  expect([verdict, because]).toEqual(['unknown', expect.stringMatching(/line 2 of the output/)]);
});

test.each([
  'Node 1 listening on port 5001',
  'n2 became the leader in term 3',
  '1. PrintBalance\n2. PrintDB\n3. Exit\nEnter choice: 3',
  'Committed: 1, Aborted: 0',
  'Processed 1 transactions in 0.41 s (2.4 tps)',
  'Initialized 9000 accounts with initial balance 10',
  'Press Enter to run set 2',
  '[n2] committed (41, 42, 4)',
  'PrintLog\nServer S1:\n  1. (0, 0, 0) no-op',
])('ignores %j', (text) => expect(check(text).verdict).toBe('pass'));

test('names a connected node that shows no number', () => {
  expect(check('Account 41: n1=6, n2=six, n3=6')).toMatchObject({
    verdict: 'unknown',
    because: expect.stringMatching(/balance of n2 is missing .* line 2/),
  });
});

test('does not fail a table because one of its lines is unread', () => {
  const rows = ['n1:\n  41 = 6\n  42 is roughly 13 or 14', 'n2: 41=6, 42=14', 'n3: 41=6, 42=14'];
  expect(check(`PrintDB\n${rows.join('\n')}`)).toMatchObject({
    verdict: 'unknown',
    because: expect.stringContaining('line 5'),
  });
});

test('does not compare the balances of one account with the PrintBalance of another', () => {
  const { verdict, because } = check('Account 42: n1=14, n2=14, n3=14', `${INPUT},PrintBalance(41),\n`);
  expect([verdict, because]).toEqual(['unknown', expect.stringContaining('found no output for PrintBalance(41)')]);
});

test('checks the entries of a datastore that has one per line', () => {
  const datastore = (amount: number) => `PrintDatastore\nServer S1:\n  1. (41, 42, ${amount}) committed`;
  expect([check(datastore(4)).verdict, check(datastore(5)).verdict]).toEqual(['pass', 'fail']);
});

test.each([
  'Requests per leader\n  n1: 3\n  n4: 0\n  n7: 2',
  'ports = {n1: 5001, n2: 5002, n3: 5003, n4: 5004}',
  'Node | Role | Applied\nn1 | leader | 41\nn2 | follower | 3',
  'PrintBalance <id>   e.g. PrintBalance 4005',
  'Cross-shard before: 4, after: 1',
  'n1 [{{1 1} P {41 42 4}} {{1 1} C {41 42 4}}]',
  '127.0.0.1 - - "GET /balance/41 HTTP/1.1" 200 -',
])('decides by the print, although %j follows it', (text) => {
  const verdicts = [6, 9].map((balance) => check(`Account 41\nn1: 6\nn2: ${balance}\nn3: 6\n${text}`).verdict);
  expect(verdicts).toEqual(['pass', 'fail']);
});

test.each([
  ['read 41 served by n2: balance=#', 'fail'],
  ['read reply &{Item:41 Bal:# Leader:1}', 'fail'],
  ['| 2 | (41) | read | # |', 'fail'],
  ['Balance query for account 41\n  Response: #', 'fail'],
  ['peeked at 41 and saw #', 'unknown'],
])('finds the answer to a read in %j', (text, ifWrong) => {
  const verdicts = ['6', '9', ''].map((balance) => check(text.replace('#', balance), `${INPUT},(41),\n`).verdict);
  expect(verdicts).toEqual(['pass', ifWrong, 'unknown']);
});

test('fails an omitted account only in a print that is certainly a PrintDB', () => {
  const rows = 'n1: 41=6, 42=14\nn2: 41=6\nn3: 41=6, 42=14';
  expect(check(`PrintDB\n${rows}`).verdict).toBe('fail');
  expect(check(rows)).toMatchObject({
    verdict: 'unknown',
    because: expect.stringContaining('no balance of account 42'),
  });
});

test.each(['Read request for account 41 from client 3', 'read 41 timeout 500', 'routing 41 to worker 6'])(
  'does not take %j for the answer to a read',
  (text) => {
    const verdicts = [text, `${text}\nBalance(41) = 6`].map((one) => check(one, `${INPUT},(41),\n`).verdict);
    expect(verdicts).toEqual(['unknown', 'pass']);
  },
);

test.each(['n3', 'n3: 41=6, ... (1 more)'])('does not fail a PrintDB that ends with %j', (row) => {
  expect(check(`PrintDB\nn1: 41=6, 42=14\nn2: 41=6, 42=14\n${row}`, `${INPUT},PrintDB,\n`).verdict).toBe('unknown');
});

test('does not pass if a doubt withholds the failure of one check', () => {
  const rows = 'n1: 41=6, 42=14\nn2: 41=6, 42=14, 99=13\nn3: 41=6, 42=14\n... 3 more';
  expect(check(`PrintDB\n${rows}`).verdict).toBe('unknown');
});

test('accepts an empty cell only for a node that is down', () => {
  const table = '(42, 43, 1) ok\nPrintDB\nItem | n1 | n2 | n3\n41 | 6 | 6 | 6\n42 | 13 | 13 | 14\n43 | 11 | 11 | -';
  const verdicts = [',F(n3),\n', ''].map((row) => check(table, `${INPUT}${row},"(42, 43, 1)",\n`).verdict);
  expect(verdicts).toEqual(['pass', 'unknown']);
});
