import type { EventLine } from '../../../../history/event.js';
import { createMessageLog } from './message-log.js';
import { createLedgerPrinter } from './printer.js';

const config = { balances: { n1: 1000, n2: 1000, n3: 1000 }, holdMs: 0, hashProfile: 'netstring', decimals: 2 };
const nodes = ['n1', 'n2', 'n3'];

function block(node: string, height: number, from: string, to: string, amount: number): EventLine {
  const body = JSON.stringify({ height, from, to, amount, prev: `a${height - 1}`, hash: `a${height}` });
  return { v: 'node', k: 'block', node, life: 1, seq: height, body };
}

test("prints every client's balance at startup", () => {
  expect(createLedgerPrinter(config, nodes).onStart()).toEqual(['Balance: $10', 'Balance: $10', 'Balance: $10']);
});

test('prints the chain and table of the named client, or else of the longest chain', () => {
  const printer = createLedgerPrinter(config, nodes);
  expect(printer.print('blockchain')).toEqual(['']);
  printer.onEvent(block('n2', 1, 'n2', 'n3', 150));
  printer.onEvent(block('n1', 1, 'n2', 'n3', 150));
  const second = block('n2', 2, 'n1', 'n2', 400);
  printer.onEvent({ ...second, body: Buffer.from(second.body as string) });
  expect(printer.print('blockchain')).toEqual([
    '|Client<2> pays Client<3> $1.5, prev a0, hash a1|',
    '-> |Client<1> pays Client<2> $4.0, prev a1, hash a2|',
  ]);
  expect(printer.print('blockchain', 'n1')).toEqual(['|Client<2> pays Client<3> $1.5, prev a0, hash a1|']);
  expect(printer.print('balance table')).toEqual([
    'Balance Table',
    ' Client 1: $6.0, Client 2: $12.5, Client 3: $11.5',
  ]);
  expect(printer.print('balance table', 'n3')).toEqual([
    'Balance Table',
    ' Client 1: $10.0, Client 2: $10.0, Client 3: $10.0',
  ]);
});

test('if nodes report no blocks, takes the final table from the final read and never prints stale initial balances', () => {
  const printer = createLedgerPrinter(config, nodes);
  const transfer = { at: 'n1', operation: 'transfer', arguments: { to: 'n2', amount: 300 } };
  printer.onReply(transfer, { result: { result: 'applied', account: 'n1' } });
  expect(printer.print('balance table')).toEqual(['The balance table is not known: no node has reported a block.']);
  expect(printer.finalOutput(new Map())).toEqual(['']);
  const accounts = (version: number, ...balances: number[]) =>
    new Map(nodes.map((node, i) => [node, { version, balance: balances[i]! }]));
  const finalBalances = new Map([
    ['n1', accounts(0, 1000, 1000, 1000)],
    ['n2', accounts(1, 700, 1300, 1000)],
  ]);
  expect(printer.finalOutput(finalBalances)).toEqual([
    '',
    'Balance Table',
    ' Client 1: $7.0, Client 2: $13.0, Client 3: $10.0',
  ]);
});

test("prints a transfer's result with the balance before and after", () => {
  const printer = createLedgerPrinter(config, nodes);
  const transfer = { at: 'n1', operation: 'transfer', arguments: { to: 'n2', amount: 400 } };
  const legs = [
    { account: 'n1', previous: 0, version: 1, balance: 600 },
    { account: 'n2', previous: 0, version: 1, balance: 1400 },
  ];
  expect(printer.onReply(transfer, { result: { result: 'applied', account: 'n1', legs } })).toEqual([
    'Balance before: $10.0',
    'Transaction SUCCESS!',
    'Balance after: $6.0',
  ]);
  expect(printer.onReply(transfer, { result: { result: 'refused', account: 'n1', version: 3, balance: 399 } })).toEqual(
    [
      'Balance before: $3.99',
      'Cannot perform transaction: Transaction amount is higher than the balance!',
      'Transaction FAILED!',
      'Balance after: $3.99',
    ],
  );
  expect(printer.onReply(transfer, { why: 'timeout' })).toEqual([
    'Cannot perform transaction: timeout!',
    'Transaction FAILED!',
  ]);
  const balance = { at: 'n1', operation: 'balance', arguments: {} };
  expect(printer.onReply(balance, { result: { result: 'read', account: 'n1', version: 0, balance: 1000 } })).toEqual([
    'Balance: $10.0',
  ]);
});

test('the message log shows each message with the resulting clock, and receipts at the point of consumption', () => {
  const log = createMessageLog(['n1', 'n2', 'n3']);
  const send = (node: string, seq: number, to: string, type: string, clock: number, seen: number): EventLine => ({
    v: 'relay',
    k: 'send',
    node,
    life: 1,
    seq,
    to,
    type,
    clock,
    seen,
  });
  const deliver = (node: string, delivery: number, from: string, fromSeq: number): EventLine => ({
    v: 'relay',
    k: 'deliver',
    node,
    life: 1,
    delivery,
    from,
    fromLife: 1,
    fromSeq,
  });
  log.onEvent({ v: 'node', k: 'request', node: 'n1', life: 1, seq: 1, clock: 1, seen: 0 });
  log.onEvent(send('n1', 2, 'n2', 'REQUEST', 2, 0));
  log.onEvent(deliver('n2', 1, 'c9', 1));
  log.onEvent(deliver('n2', 2, 'n1', 2));
  log.onEvent(send('n1', 3, 'n3', 'REQUEST', 3, 0));
  log.onEvent({ v: 'node', k: 'enter', node: 'n2', life: 1, seq: 1, clock: 9, seen: 1 });
  log.onEvent(send('n2', 2, 'n1', 'REPLY', 11, 2));
  log.onEvent(deliver('n1', 1, 'n2', 2));
  expect(log.lines('n1')).toEqual([
    '[Event - Broadcast - REQUEST] - [Clock - 3] - [Sent from Client 1]',
    '[Event - REPLY] - [Clock - 12] - [Received from Client 2]',
  ]);
  expect(log.lines('n2')).toEqual([
    '[Event - REQUEST] - [Clock - 10] - [Received from Client 1]',
    '[Event - REPLY] - [Clock - 11] - [Sent to Client 1]',
  ]);
  expect(log.lines('n3')).toEqual([]);
});
