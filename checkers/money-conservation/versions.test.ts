import { GROUPED_HISTORY_FORMAT, type Header } from '../../src/history/header.js';
import type { HandWrittenEvent } from '../../src/history/io/hand-written.js';
import { historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { moneyConservation } from './checker.js';

const POST = { says: 'an account has changed', fields: {} };
const HEADER: Partial<Header> = {
  format: GROUPED_HISTORY_FORMAT,
  spec: { ...minimalHeader().spec, events: { post: POST, lead: POST }, postings: { post: 'post' } },
  accounts: { '1': 10, '2': 10 },
  nodes: ['n1', 'n2'],
  groups: { g1: { nodes: ['n1'], accounts: ['1'] }, g2: { nodes: ['n2'], accounts: ['2'] } },
};

/** A node's posting for transfer c1-1. */
function post(node: string, account: string, change: number, version = 1, life = 1): HandWrittenEvent {
  const balance = 10 + version * change;
  const body = JSON.stringify({ tx: 'c1-1', account, change, version, balance });
  return { v: 'node', k: 'post', node, life, tx: 'c1-1', body };
}

const leg = (account: string, balance: number) => ({ account, previous: 0, version: 1, balance });
const invoked: HandWrittenEvent = {
  ...{ v: 'client', k: 'invoke', node: 'c1', life: 1, op: 1, tx: 'c1-1' },
  body: JSON.stringify({ do: 'transfer', at: 'n1', from: '1', to: '2', amount: 3, tx: 'c1-1' }),
};
const acknowledged: HandWrittenEvent = {
  ...{ v: 'client', k: 'ok', node: 'c1', life: 1, op: 1 },
  body: JSON.stringify({ result: 'applied', tx: 'c1-1', legs: [leg('1', 7), leg('2', 13)] }),
};
const debit = post('n1', '1', -3);
const credit = post('n2', '2', 3);

const violationsOf = (...events: HandWrittenEvent[]) =>
  moneyConservation
    .check(historyFromEvents(HEADER, events), {})
    .violations.map(({ rule, summary }) => `${rule}: ${summary}`);

test('a result may include a change that another cluster has committed but not yet applied', () => {
  expect(violationsOf(invoked, debit, acknowledged, credit)).toEqual([]);
  const silent: HandWrittenEvent = { v: 'node', k: 'lead', node: 'n2', life: 1, body: '{"kind":"lead"}' };
  const never = expect.stringMatching(
    /^balance: transfer c1-1 .* was acknowledged with balance 13 for account 2, but g2 never applied that change\.$/,
  );
  const settled: HandWrittenEvent = { v: 'run', k: 'settled' };
  expect(violationsOf(silent, invoked, debit, acknowledged, settled)).toContainEqual(never);
  expect(violationsOf(silent, invoked, debit, acknowledged)).toEqual([]);
});

test('a node may repeat a posting after a restart, but may not apply the transfer again', () => {
  const crash: HandWrittenEvent = { v: 'run', k: 'crash', node: 'n2', life: 1 };
  expect(violationsOf(invoked, debit, credit, acknowledged, crash, post('n2', '2', 3, 1, 2))).toEqual([]);
  const twice = expect.stringMatching(/^credit: transfer c1-1 was credited twice, by n2/);
  expect(violationsOf(invoked, debit, credit, post('n2', '2', 3, 2), acknowledged)).toContainEqual(twice);
  expect(violationsOf(invoked, debit, credit, acknowledged, crash, post('n2', '2', 3, 2, 2))).toContainEqual(twice);
});

test('a read must return the requested account', () => {
  const request: HandWrittenEvent = {
    ...{ v: 'client', k: 'invoke', node: 'c1', life: 1, op: 1 },
    body: JSON.stringify({ do: 'balance', at: 'n1', account: '1' }),
  };
  const reply = (account: string): HandWrittenEvent => ({
    ...{ v: 'client', k: 'ok', node: 'c1', life: 1, op: 1 },
    body: JSON.stringify({ result: 'read', account, version: 0, balance: 10 }),
  });
  expect(violationsOf(request, reply('1'))).toEqual([]);
  expect(violationsOf(request, reply('2'))).toEqual([
    'balance: c1 asked n1 for account 1, but got the balance of account 2.',
  ]);
});
