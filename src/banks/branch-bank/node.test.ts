import { createBranchDeployment } from '../../../test/support/systems/branch-bank-deployment.js';
import { program } from './node.js';

const deposit = (amount: number, tx: string, seen = {}) => ({ type: 'deposit', amount, tx, clock: 1, seen });
const withdraw = (amount: number, tx: string, seen = {}) => ({ type: 'withdraw', amount, tx, clock: 1, seen });
const query = (seen = {}) => ({ type: 'query', clock: 1, seen });
const start = () => createBranchDeployment(program);
const clocksOf = ({ events }: ReturnType<typeof start>, id: string) =>
  events.filter(({ node, kind }) => node === id && kind === 'receive').map(({ fields }) => fields.clock);

describe('a deposit', () => {
  test('is applied, propagated with a separate clock per branch, and acknowledged', () => {
    const branches = start();
    branches.request('n1', { ...deposit(40, 't1'), request: 7 });
    expect(branches.events).toEqual([
      { node: 'n1', kind: 'receive', fields: { clock: 2, interface: 'deposit', from: 'c1', request: 7 } },
      {
        node: 'n1',
        kind: 'apply',
        fields: { by: 'n1', seq: 1, tx: 't1', account: 'joint', change: 40, balance: 140 },
      },
    ]);
    const write = { by: 'n1', seq: 1, tx: 't1', amount: 40, balance: 140, seen: {}, request: 7 };
    expect(branches.channel('n1', 'n2')).toEqual([{ type: 'propagate_deposit', msg_id: 1, clock: 3, ...write }]);
    expect(branches.channel('n1', 'n3')).toEqual([{ type: 'propagate_deposit', msg_id: 2, clock: 4, ...write }]);
    expect(branches.replies).toEqual([
      {
        type: 'deposit_ok',
        in_reply_to: 1,
        result: 'applied',
        tx: 't1',
        account: 'joint',
        write: ['n1', 1],
        balance: 140,
        seen: { n1: 1 },
      },
    ]);
  });

  test('reaches every branch, and each acknowledges it', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.deliver('n1', 'n2');
    expect(branches.channel('n2', 'n1')).toEqual([
      { type: 'propagate_deposit_ok', msg_id: 1, in_reply_to: 1, by: 'n1', seq: 1 },
    ]);
    branches.run();
    for (const node of ['n2', 'n3']) branches.request(node, query());
    expect(branches.replies.slice(1).map(({ balance, seen }) => [balance, seen])).toEqual([
      [140, { n1: 1 }],
      [140, { n1: 1 }],
    ]);
  });
});

describe('a withdrawal', () => {
  test('that exceeds the local balance is refused and not propagated', () => {
    const branches = start();
    branches.request('n1', withdraw(101, 't1'));
    branches.request('n1', withdraw(100, 't2'));
    expect(branches.replies.map(({ result, balance, seen }) => [result, balance, seen])).toEqual([
      ['refused', 100, {}],
      ['applied', 0, { n1: 1 }],
    ]);
    expect(branches.channel('n1', 'n2').map(({ type, tx }) => [type, tx])).toEqual([['propagate_withdraw', 't2']]);
  });
});

describe('causal order', () => {
  test("a request is held until the branch has its customer's write set", () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.request('n2', query({ n1: 1 }));
    branches.request('n2', withdraw(140, 't2', { n1: 1 }));
    branches.request('n2', query());
    expect(branches.replies.slice(1).map(({ type, balance }) => [type, balance])).toEqual([['query_ok', 100]]);
    expect(branches.events.filter(({ kind }) => kind === 'hold')).toEqual([
      { node: 'n2', kind: 'hold', fields: { interface: 'query', from: 'c1' } },
      { node: 'n2', kind: 'hold', fields: { interface: 'withdraw', from: 'c1' } },
    ]);
    branches.deliver('n1', 'n2');
    expect(branches.replies.slice(2).map(({ result, balance }) => [result, balance])).toEqual([
      ['read', 140],
      ['applied', 0],
    ]);
  });

  test('a write waits for its dependencies and is acknowledged only when it is applied', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.deliver('n1', 'n2');
    branches.request('n2', withdraw(140, 't2'));
    branches.deliver('n2', 'n3');
    expect(branches.channel('n3', 'n2')).toEqual([]);
    branches.deliver('n1', 'n3');
    expect(branches.channel('n3', 'n2').map(({ type }) => type)).toEqual(['propagate_withdraw_ok']);
    const applied = branches.events.filter(({ node, kind }) => node === 'n3' && kind === 'apply');
    expect(applied.map(({ fields }) => [fields.tx, fields.balance])).toEqual([
      ['t1', 140],
      ['t2', 0],
    ]);
  });
});

describe('lost and duplicate messages', () => {
  test('a duplicate write is applied once, but is acknowledged and advances the clock twice', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.deliver('n1', 'n2', 'keep');
    branches.deliver('n1', 'n2');
    expect(branches.channel('n2', 'n1')).toHaveLength(2);
    expect(clocksOf(branches, 'n2')).toEqual([4, 5]);
    branches.request('n2', query());
    expect(branches.replies.at(-1)!.balance).toBe(140);
  });

  test('an unacknowledged write is retransmitted with a new clock after one to two intervals', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.deliver('n1', 'n2');
    branches.deliver('n2', 'n1');
    branches.fireTimers();
    expect(branches.channel('n1', 'n3')).toHaveLength(1);
    branches.fireTimers();
    expect(branches.channel('n1', 'n2')).toHaveLength(0);
    expect(branches.channel('n1', 'n3').map(({ clock }) => clock)).toEqual([4, 5]);
    branches.run();
    branches.fireTimers();
    branches.fireTimers();
    expect(branches.channel('n1', 'n3')).toEqual([]);
  });

  test('a retried request is applied once, and reusing its tx for another request is an error', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.request('n1', deposit(40, 't1'));
    branches.request('n1', deposit(41, 't1'));
    branches.request('n1', withdraw(40, 't1'));
    expect(branches.replies.map(({ type, balance, code }) => [type, balance ?? code])).toEqual([
      ['deposit_ok', 140],
      ['deposit_ok', 140],
      ['error', 12],
      ['error', 12],
    ]);
  });

  test('a request that another branch has already applied gets the ID of that write', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.deliver('n1', 'n2');
    branches.request('n2', deposit(40, 't1'));
    branches.request('n2', withdraw(40, 't1'));
    expect(branches.replies[2]).toMatchObject({ type: 'error', code: 12 });
    expect(branches.replies[1]).toMatchObject({ result: 'applied', write: ['n1', 1], balance: 140 });
  });

  test('a held request that is retried is applied once, and every copy gets a reply', () => {
    const branches = start();
    branches.request('n1', deposit(40, 't1'));
    branches.request('n2', deposit(5, 't2', { n1: 1 }));
    branches.request('n2', deposit(5, 't2', { n1: 1 }));
    branches.run();
    expect(branches.replies.slice(1).map(({ in_reply_to, balance }) => [in_reply_to, balance])).toEqual([
      [2, 145],
      [3, 145],
    ]);
  });
});

test.each([
  [{ type: 'deposit', amount: 4, clock: 1, seen: {} }, 'a deposit request needs a tx'],
  [deposit(0, 't1'), 'the amount must be a positive integer'],
  [withdraw(-4, 't1'), 'the amount must be a positive integer'],
  [deposit(0.5, 't1'), 'the amount must be a positive integer'],
])('%j is a definite error', (body, text) => {
  const branches = start();
  branches.request('n1', body);
  expect(branches.replies).toEqual([{ type: 'error', in_reply_to: 1, code: 12, text }]);
});

test('dump returns the account with its write set, and outcome returns what the branch knows', () => {
  const branches = start();
  branches.request('n1', deposit(40, 't1'));
  branches.request('n1', withdraw(500, 't2'));
  branches.request('n1', { type: 'dump' });
  branches.request('n1', { type: 'dump', after: 'joint' });
  for (const tx of ['t1', 't2', 't3']) branches.request('n1', { type: 'outcome', tx });
  const account = { account: 'joint', version: 1, balance: 140, seen: { n1: 1 } };
  expect(branches.replies.slice(2)).toEqual([
    { type: 'dump_ok', in_reply_to: 3, accounts: [account], more: false },
    { type: 'dump_ok', in_reply_to: 4, accounts: [], more: false },
    { type: 'outcome_ok', in_reply_to: 5, tx: 't1', outcome: 'applied' },
    { type: 'outcome_ok', in_reply_to: 6, tx: 't2', outcome: 'never' },
    { type: 'outcome_ok', in_reply_to: 7, tx: 't3', outcome: 'unknown' },
  ]);
});
