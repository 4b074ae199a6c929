import { checkAssignmentOutput } from '../../campaigns/outputs.js';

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
