import { parseSnapshotScript } from './script.js';

const read = (text: string) => parseSnapshotScript(text, 'bank.txt');

test('parses commands with their line numbers', () => {
  const script = `StartMaster

# 0 is a valid node number
CreateNode 10 1000
  CreateNode   0 0   // no money
Send 10 0 1000
Send 0 10 1
Receive 0 10
Receive 0
BeginSnapshot 0
ReceiveAll
CollectState
PrintSnapshot
KillAll
this is never read`;
  expect(read(script)).toEqual([
    { command: 'StartMaster', line: 1 },
    { command: 'CreateNode', node: 10, balance: 1000, line: 4 },
    { command: 'CreateNode', node: 0, balance: 0, line: 5 },
    { command: 'Send', from: 10, to: 0, amount: 1000, line: 6 },
    { command: 'Send', from: 0, to: 10, amount: 1, line: 7 },
    { command: 'Receive', at: 0, from: 10, line: 8 },
    { command: 'Receive', at: 0, line: 9 },
    { command: 'BeginSnapshot', at: 0, line: 10 },
    { command: 'ReceiveAll', line: 11 },
    { command: 'CollectState', line: 12 },
    { command: 'PrintSnapshot', line: 13 },
    { command: 'KillAll', line: 14 },
  ]);
});

test('accepts consecutive snapshots with nodes created in between', () => {
  const script = `StartMaster
CreateNode 1 5
BeginSnapshot 1
CollectState
CreateNode 2 5
BeginSnapshot 2
CollectState
PrintSnapshot
PrintSnapshot`;
  expect(read(script)).toHaveLength(9);
});

const two = 'StartMaster\nCreateNode 1 5\nCreateNode 2 5\n';

test.each([
  [
    'StartMaster\nCreatNode 1 5',
    2,
    'unknown command "CreatNode": expected one of StartMaster, CreateNode, Send, Receive, ReceiveAll, BeginSnapshot, CollectState, PrintSnapshot, KillAll',
  ],
  ['StartMaster\nCreateNode 1', 2, 'expected "CreateNode NODE BALANCE", found "1" after the command name'],
  ['StartMaster now', 1, 'expected "StartMaster", found "now" after the command name'],
  [`${two}Receive`, 4, 'expected "Receive RECEIVER [SENDER]", found nothing after the command name'],
  [`${two}Receive 1 2 3`, 4, 'expected "Receive RECEIVER [SENDER]", found "1 2 3" after the command name'],
  [`${two}Send 1 2 3.5`, 4, '"3.5" is not a valid integer'],
  [`${two}Send 1 two 3`, 4, '"two" is not a valid integer'],
  [`${two}Send 1 2 9007199254740992`, 4, '"9007199254740992" is not a valid integer'],
  [`${two}Send 1 2 -3`, 4, 'an amount must be at least 1, found -3'],
  [`${two}Send 1 2 0`, 4, 'an amount must be at least 1, found 0'],
  [`${two}Send 1 3 3`, 4, 'there is no node 3: the nodes are 1, 2'],
  [`${two}Send 1 1 3`, 4, 'a node has no channel to itself'],
  [`${two}Receive 2 2`, 4, 'a node has no channel to itself'],
  [`${two}Receive 3`, 4, 'there is no node 3: the nodes are 1, 2'],
  [`${two}BeginSnapshot 3`, 4, 'there is no node 3: the nodes are 1, 2'],
  ['StartMaster\nSend 1 2 3', 2, 'there is no node 1: no node has been created yet'],
  [`${two}CreateNode 2 7`, 4, 'node 2 already exists'],
  [`${two}CreateNode -1 7`, 4, 'invalid node -1: node numbers must be 0 or greater'],
  [`${two}CreateNode 3 -7`, 4, 'a balance must be at least 0, found -7'],
  [
    `${two}CreateNode 3 9007199254740991`,
    4,
    'the total of all balances is too large to represent exactly: keep it below 2^53',
  ],
  [`${two}StartMaster`, 4, 'the master is already started'],
  [
    `${two}BeginSnapshot 1\nCreateNode 3 5`,
    5,
    'CreateNode during a snapshot: create nodes before BeginSnapshot or after CollectState',
  ],
  [
    `${two}BeginSnapshot 1\nBeginSnapshot 2`,
    5,
    'BeginSnapshot during a snapshot: the previous one has not been collected',
  ],
  [`${two}CollectState`, 4, 'CollectState without a snapshot: expected BeginSnapshot before it'],
  [
    `${two}BeginSnapshot 1\nCollectState\nCollectState`,
    6,
    'CollectState without a snapshot: expected BeginSnapshot before it',
  ],
  [
    `${two}BeginSnapshot 1\nPrintSnapshot`,
    5,
    'PrintSnapshot without a collected snapshot: expected CollectState before it',
  ],
  ['# nothing', 1, 'the script creates no node: expected lines such as "StartMaster" and "CreateNode 1 1000"'],
])('rejects %j with a line number and a reason', (text, line, reason) => {
  expect(() => read(text)).toThrow(new Error(`bank.txt:${line}: ${reason}`));
});

test('rejects more than 100 nodes', () => {
  const nodes = Array.from({ length: 101 }, (_, i) => `CreateNode ${i} 1`).join('\n');
  expect(() => read(`StartMaster\n${nodes}`)).toThrow('bank.txt:102: too many nodes: the limit is 100');
});
