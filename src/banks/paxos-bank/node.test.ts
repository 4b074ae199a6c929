import { createTestContext } from '../../../test/support/node-api/test-context.js';
import { createMemoryDisk } from '../../hosts/node-api/memory-disk.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import { configureClusterBank } from '../common/cluster/config.js';
import { program } from './node.js';

const NODES = ['n1', 'n2', 'n3'];

/**
 * Three clusters of one node each, with the accounts 1..10, 11..20 and 21..30. Messages, syncs and timers without a delay
 * run in order. Other timers never fire after the election, so nothing is resent.
 */
function createBank(isLost: (message: Message) => boolean = () => false) {
  const config = configureClusterBank({ clusters: 3, items: 30, initialBalance: 1000 }, NODES);
  const pending: (() => void)[] = [];
  const timers: (() => void)[] = [];
  const sent: Message[] = [];
  const deliver = (src: string, dest: string, body: Body) =>
    void pending.push(() => handlers[dest]![body.type]!({ src, dest, body }));
  const sends = (src: string, dest: string, original: Body) => {
    const body = JSON.parse(JSON.stringify(original)) as Body;
    sent.push({ src, dest, body });
    if (NODES.includes(dest) && !isLost({ src, dest, body })) deliver(src, dest, body);
  };
  const start = (id: string) => {
    const context = createTestContext(id, { nodes: NODES, sends, records() {}, timers });
    const after = (ms: number, action: () => void) =>
      ms === 0 ? { cancel() {}, at: pending.push(action) } : context.after(ms, action);
    return program({ ...context, after, disk: createMemoryDisk((done) => void pending.push(() => done())) }, config);
  };
  const handlers = Object.fromEntries(NODES.map((id) => [id, start(id)]));
  const run = () => {
    while (pending.length > 0) pending.shift()!();
  };
  run();
  let lastMsgId = 0;
  function request(node: string, body: Body): Body | undefined {
    const msgId = ++lastMsgId;
    deliver('c1', node, { ...body, msg_id: msgId });
    run();
    return sent.findLast(({ dest, body }) => dest === 'c1' && body.in_reply_to === msgId)?.body;
  }
  return { sent, deliver, run, request };
}

const transfer = (tx: string, from: string, to: string, amount = 1) => ({ type: 'transfer', tx, from, to, amount });
const migrate = (tx: string, accounts: unknown, from: string, to: string) => ({
  type: 'migrate',
  tx,
  accounts,
  from,
  to,
});
const balance = (account: string) => ({ type: 'balance', account, read: 'eventual' });
const outcome = (tx: string) => ({ type: 'outcome', tx });
const commandOf = (tx: string, from: string, to: string, ...clusters: string[]) => ({
  tx,
  from,
  to,
  amount: 1,
  clusters,
});

test.each([
  [migrate('', ['1'], 'g1', 'g2'), 'requires a tx'],
  [migrate('m', ['11'], 'g2', 'g1'), 'this node is in g1'],
  [migrate('m', ['1'], 'g1', 'constructor'), 'no cluster constructor'],
  [migrate('m', ['1'], 'g1', 'g1'), 'different clusters'],
  [migrate('m', [], 'g1', 'g2'), 'between 1 and 1000'],
  [migrate('m', '1', 'g1', 'g2'), 'between 1 and 1000'],
  [migrate('m', ['1', '31'], 'g1', 'g2'), 'no account "31"'],
  [migrate('m', ['1', '1'], 'g1', 'g2'), 'twice'],
  [transfer('t', '11', '1'), 'not in the cluster of n1'],
  [balance('11'), 'not in the cluster of n1'],
])('rejects the invalid request %j', (body, text) => {
  expect(createBank().request('n1', body)).toMatchObject({ code: 12, text: expect.stringContaining(text) });
});

test('redirects requests for a moved account, and refuses to migrate it again', () => {
  const { request } = createBank();
  expect(request('n1', migrate('m1', ['1'], 'g1', 'g2'))).toMatchObject({ result: 'moved' });
  expect(request('n1', migrate('m1', ['1'], 'g1', 'g2'))).toMatchObject({ result: 'moved' });
  for (const node of ['n1', 'n3']) expect(request(node, balance('1'))).toMatchObject({ code: 11, owners: { 1: 'g2' } });
  expect(request('n1', migrate('m2', ['1', '2'], 'g1', 'g3'))).toMatchObject({ code: 14, owners: { 1: 'g2' } });
  expect(request('n1', balance('2'))).toMatchObject({ balance: 1000 });
});

test('returns the original outcomes of transfers after their sender has moved twice, in batches of bounded size', () => {
  const { request, sent } = createBank();
  const transfers = Array.from({ length: 300 }, (_, i) =>
    transfer(`t${i}`, '1', i % 2 ? '2' : '21', i % 50 ? 1 : 5000),
  );
  const repliesAt = (node: string) => transfers.map((body) => ({ ...request(node, body), in_reply_to: 0 }));
  const original = repliesAt('n1');
  expect(original.slice(0, 2)).toMatchObject([{ result: 'refused' }, { result: 'applied' }]);
  request('n1', migrate('m1', ['1'], 'g1', 'g2'));
  request('n2', migrate('m2', ['1'], 'g2', 'g3'));
  expect(repliesAt('n3')).toEqual(original);
  const batches = sent.filter(({ body }) => body.type === 'MIGRATE-BATCH');
  expect(batches.map(({ body }) => (body.outcomes as unknown[]).length)).toEqual([250, 50, 250, 50]);
});

test('aborts one transfer to learn a new owner if the notice is lost, and none otherwise', () => {
  for (const isLost of [false, true]) {
    const { request } = createBank(({ body }) => isLost && body.type === 'MIGRATE-NOTICE');
    request('n1', migrate('m1', ['1'], 'g1', 'g2'));
    expect(request('n3', transfer('t1', '21', '1'))).toMatchObject(isLost ? { code: 14 } : { result: 'applied' });
    expect(request('n3', transfer('t2', '21', '1'))).toMatchObject({ result: 'applied' });
  }
});

test('votes on a transfer to an arriving account once the migration has committed', () => {
  const { request, deliver, run, sent } = createBank(({ body }) => body.type === 'MIGRATE-COMMIT');
  request('n1', migrate('m1', ['1'], 'g1', 'g2'));
  expect(request('n3', transfer('t1', '21', '1'))).toBeUndefined();
  deliver('n1', 'n2', sent.find(({ body }) => body.type === 'MIGRATE-COMMIT')!.body);
  run();
  expect(request('n3', outcome('t1'))).toMatchObject({ outcome: 'applied' });
});

describe('a request for a vote from a leader whose own entry was never chosen', () => {
  const stalePrepare = { type: '2PC-PREPARE', command: commandOf('t1', '1', '21', 'g1', 'g3') };

  test('does not abort the transfer at the old owner after the new owner has committed it', () => {
    const { request, deliver } = createBank();
    request('n1', migrate('m1', ['1'], 'g1', 'g2'));
    expect(request('n2', transfer('t1', '1', '21'))).toMatchObject({ result: 'applied' });
    deliver('n1', 'n3', stalePrepare);
    expect(request('n3', balance('21'))).toMatchObject({ balance: 1001 });
    expect(request('n1', outcome('t1'))).toMatchObject({ outcome: 'unknown' });
  });

  test("does not give its vote to the client's retry at the new owner", () => {
    const { request, deliver } = createBank(({ dest, body }) => dest === 'n1' && body.type === '2PC-PREPARED');
    deliver('n1', 'n3', stalePrepare);
    request('n1', migrate('m1', ['1'], 'g1', 'g2'));
    expect(request('n2', transfer('t1', '1', '21'))).toBeUndefined();
  });

  test('prevents a retry once it has been aborted, wherever the accounts move', () => {
    const { request, deliver, run } = createBank();
    request('n1', migrate('m1', ['1'], 'g1', 'g2'));
    // g1 logs a refusal when the vote arrives, and reports the abort when the vote is repeated.
    for (const _ of [1, 2]) {
      deliver('n1', 'n3', stalePrepare);
      run();
    }
    request('n3', migrate('m2', ['21'], 'g3', 'g2'));
    expect(request('n2', transfer('t1', '1', '21'))).toMatchObject({ code: 14 });
  });
});

test('skips a refusal that was proposed before a freeze and is executed after it', () => {
  const { request, deliver, run } = createBank();
  const abort = { type: '2PC-ABORT', command: commandOf('t1', '21', '1', 'g3', 'g1') };
  deliver('c1', 'n1', migrate('m1', ['1'], 'g1', 'g2'));
  deliver('n3', 'n1', abort);
  run();
  expect(request('n1', outcome('t1'))).toMatchObject({ outcome: 'unknown' });
  deliver('n3', 'n1', abort);
  run();
  expect(request('n1', outcome('t1'))).toMatchObject({ outcome: 'never' });
});

test('keeps new transfers off the accounts of a migration that is waiting for a lock', () => {
  const { request, deliver, run, sent } = createBank(({ body }) => body.type === '2PC-PREPARED');
  request('n1', transfer('t1', '1', '21'));
  expect(request('n1', migrate('m1', ['1', '2'], 'g1', 'g2'))).toBeUndefined();
  expect(request('n1', transfer('t2', '2', '3'))).toMatchObject({ code: 30 });
  deliver('n3', 'n1', sent.find(({ body }) => body.type === '2PC-PREPARED')!.body);
  run();
  expect(request('n2', balance('1'))).toMatchObject({ version: 1, balance: 999 });
});
