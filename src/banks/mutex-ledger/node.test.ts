import { createLedgerDeployment } from '../../../test/support/systems/mutex-ledger-deployment.js';
import { program } from './node.js';

const transfer = (to: string, amount: number, tx: string) => ({ type: 'transfer', to, amount, tx });

describe('a single transfer', () => {
  test('requests the lock, enters, appends, broadcasts, releases and replies, in that order', () => {
    const deployment = createLedgerDeployment(program, {}, { nodes: ['n1', 'n2'] });
    deployment.request('n1', transfer('n2', 4, 't1'));
    deployment.run();
    expect(deployment.trace).toEqual([
      'n1 request',
      'n1>n2 REQUEST',
      'n2>n1 REPLY',
      'n1 enter',
      'n1 block',
      'n1>n2 BLOCK',
      'n1 leave',
      'n1>n2 RELEASE',
      'n1>c1 transfer_ok',
      'n2 block',
    ]);
    expect(deployment.replies).toEqual([
      {
        type: 'transfer_ok',
        in_reply_to: 1,
        result: 'applied',
        tx: 't1',
        account: 'n1',
        legs: [
          { account: 'n1', previous: 0, version: 1, balance: 6 },
          { account: 'n2', previous: 0, version: 1, balance: 14 },
        ],
      },
    ]);
  });

  test('that exceeds the balance is refused with that balance, appends no block, and releases the lock', () => {
    const deployment = createLedgerDeployment(program, {}, { nodes: ['n1', 'n2'] });
    deployment.request('n1', transfer('n2', 11, 't1'));
    deployment.run();
    deployment.request('n2', transfer('n1', 1, 't2'));
    deployment.run();
    expect(deployment.replies[0]).toEqual({
      type: 'transfer_ok',
      in_reply_to: 1,
      result: 'refused',
      tx: 't1',
      account: 'n1',
      version: 0,
      balance: 10,
    });
    expect(deployment.replies[1]!.result).toBe('applied');
    expect(deployment.events.filter(({ kind }) => kind === 'block').map(({ fields }) => fields.tx)).toEqual([
      't2',
      't2',
    ]);
  });

  test('in a one-node cluster is answered without any messages to peers', () => {
    const deployment = createLedgerDeployment(program, {}, { nodes: ['n1'] });
    deployment.request('n1', transfer('n1', 1, 't1'));
    deployment.request('n1', { type: 'balance' });
    expect(deployment.replies.map(({ type }) => type)).toEqual(['error', 'balance_ok']);
  });
});

test.each([
  ['without a transaction ID', { type: 'transfer', to: 'n2', amount: 1 }, 'a transfer needs a tx'],
  ['to the same account', transfer('n1', 1, 't'), 'an account cannot pay itself'],
  ['to an unknown account', transfer('n9', 1, 't'), 'there is no account n9'],
  ['of zero', transfer('n2', 0, 't'), 'the amount must be a positive integer'],
  ['of a negative amount', transfer('n2', -1, 't'), 'the amount must be a positive integer'],
  ['of a fraction', transfer('n2', 0.5, 't'), 'the amount must be a positive integer'],
  ['whose amount is a string', transfer('n2', '3' as never, 't'), 'the amount must be a positive integer'],
])('a transfer %s is a definite error and has no effect', (_what, request, text) => {
  const deployment = createLedgerDeployment(program);
  deployment.request('n1', request);
  expect(deployment.replies).toEqual([{ type: 'error', in_reply_to: 1, code: 12, text }]);
  expect(deployment.trace).toEqual(['n1>c1 error']);
});

describe('a repeated transaction ID', () => {
  test('is applied once, and retries before and after completion get the same reply', () => {
    const deployment = createLedgerDeployment(program);
    deployment.request('n1', transfer('n2', 4, 't1'));
    deployment.request('n1', transfer('n2', 4, 't1'));
    deployment.run();
    deployment.request('n1', transfer('n2', 4, 't1'));
    deployment.run();
    const [first, ...others] = deployment.replies.map(({ in_reply_to: _, ...reply }) => reply);
    expect(others).toEqual([first, first]);
    expect(deployment.events.filter(({ node, kind }) => node === 'n1' && kind === 'block').length).toBe(1);
  });

  test('is an error for a different transfer or a different account', () => {
    const deployment = createLedgerDeployment(program);
    deployment.request('n1', transfer('n2', 4, 't1'));
    deployment.run();
    deployment.request('n1', transfer('n2', 5, 't1'));
    deployment.request('n2', transfer('n1', 4, 't1'));
    deployment.run();
    expect(deployment.replies.map(({ type, code }) => [type, code])).toEqual([
      ['transfer_ok', undefined],
      ['error', 12],
      ['error', 30],
    ]);
  });
});

test.each(Array.from({ length: 20 }, (_, i) => i + 1))(
  'under contention, nodes enter one at a time and agree on the chain (seed %i)',
  (seed) => {
    const deployment = createLedgerDeployment(program, { holdMs: seed % 2 }, { seed, copies: 1 + (seed % 3) });
    for (let i = 0; i < 12; i++) {
      const from = `n${(i % 3) + 1}`;
      const to = `n${((i + 1 + (i % 2)) % 3) + 1}`;
      deployment.request(from, transfer(to, 1 + ((i * 7) % 6), `t${i}`));
    }
    deployment.run();
    const sectionEvents = deployment.events.filter(({ kind }) => kind === 'enter' || kind === 'leave');
    expect(sectionEvents.length).toBe(24);
    for (let i = 0; i < sectionEvents.length; i += 2) {
      expect(sectionEvents.slice(i, i + 2).map(({ node, kind }) => [node, kind])).toEqual([
        [sectionEvents[i]!.node, 'enter'],
        [sectionEvents[i]!.node, 'leave'],
      ]);
    }
    const chains = ['n1', 'n2', 'n3'].map((node) =>
      deployment.events.filter((event) => event.node === node && event.kind === 'block').map(({ fields }) => fields),
    );
    expect(chains[1]).toEqual(chains[0]);
    expect(chains[2]).toEqual(chains[0]);
    expect(deployment.events.filter(({ kind }) => kind === 'reject').length).toBe(0);
    const clocks = deployment.events.filter(({ node, fields }) => node === 'n1' && 'clock' in fields);
    expect(clocks.every(({ fields }, i) => i === 0 || fields.clock! > clocks[i - 1]!.fields.clock!)).toBe(true);
  },
);

test('a block that does not extend the chain is rejected', () => {
  const deployment = createLedgerDeployment(program, {}, { nodes: ['n1', 'n2'] });
  const block = { height: 1, prev: '1'.repeat(64), hash: '0'.repeat(64), from: 'n2', to: 'n1', amount: 1, tx: 't' };
  deployment.request('n1', { type: 'BLOCK', clock: 1, ...block });
  expect(deployment.events).toEqual([{ node: 'n1', kind: 'reject', fields: block }]);
});

test('a block that arrives before its predecessor from another node is buffered', () => {
  const deployment = createLedgerDeployment(program);
  deployment.request('n2', transfer('n1', 1, 't1'));
  for (const [from, to] of ['n2>n1', 'n2>n3', 'n1>n2', 'n3>n2'].map((channel) => channel.split('>'))) {
    deployment.deliver(from!, to!);
  }
  deployment.request('n3', transfer('n1', 1, 't2'));
  const untilBlock = ['n2>n3', 'n2>n3', 'n3>n1', 'n3>n2', 'n1>n3', 'n2>n3', 'n3>n1'];
  for (const [from, to] of untilBlock.map((channel) => channel.split('>'))) deployment.deliver(from!, to!);
  deployment.run();
  const blocksAtN1 = deployment.events.filter(({ node, kind }) => node === 'n1' && kind === 'block');
  expect(blocksAtN1.map(({ fields }) => fields.tx)).toEqual(['t1', 't2']);
  expect(deployment.trace.indexOf('n3>n1 BLOCK')).toBeLessThan(deployment.trace.indexOf('n1 block'));
});

test('dump returns all accounts page by page', () => {
  const nodes = Array.from({ length: 501 }, (_, i) => `n${i + 1}`);
  const deployment = createLedgerDeployment(program, {}, { nodes });
  deployment.request('n7', { type: 'dump' });
  const first = deployment.replies[0] as unknown as { accounts: { account: string }[]; more: boolean };
  expect([first.accounts.length, first.accounts[0], first.more]).toEqual([
    500,
    { account: 'n1', version: 0, balance: 10 },
    true,
  ]);
  deployment.request('n7', { type: 'dump', after: first.accounts.at(-1)!.account });
  expect(deployment.replies[1]).toEqual({
    type: 'dump_ok',
    in_reply_to: 2,
    accounts: [{ account: 'n99', version: 0, balance: 10 }],
    more: false,
  });
});

test('the outcome of a transaction is applied, never, or unknown', () => {
  const deployment = createLedgerDeployment(program);
  deployment.request('n1', transfer('n2', 4, 't1'));
  deployment.request('n1', transfer('n2', 40, 't2'));
  deployment.run();
  for (const [node, tx] of ['n1 t1', 'n3 t1', 'n1 t2', 'n3 t2', 'n1 t3'].map((each) => each.split(' '))) {
    deployment.request(node!, { type: 'outcome', tx });
  }
  expect(deployment.replies.slice(2).map(({ tx, outcome }) => `${tx} ${outcome}`)).toEqual([
    't1 applied',
    't1 applied',
    't2 never',
    't2 unknown',
    't3 unknown',
  ]);
});
