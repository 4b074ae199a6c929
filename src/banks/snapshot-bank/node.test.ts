import { createSnapshotDeployment } from '../../../test/support/systems/snapshot-bank-deployment.js';

const send = (to: string, amount: number, tx = 't1') => ({ type: 'send', to, amount, tx });
const snapshot = (name: string) => ({ type: 'snapshot', snapshot: name });
const collect = (name?: string) => ({ type: 'collect', ...(name !== undefined && { snapshot: name }) });
const two = ['n1', 'n2'];

describe('a transfer', () => {
  test('is debited before it is sent and credited when it is consumed', () => {
    const deployment = createSnapshotDeployment({}, two);
    expect(deployment.request('n1', send('n2', 100))).toEqual({
      type: 'send_ok',
      result: 'applied',
      tx: 't1',
      account: 'n1',
      previous: 0,
      version: 1,
      balance: 0,
    });
    deployment.settle();
    expect(deployment.trace).toEqual(['n1 join', 'n2 join', 'n1 debit', 'n1>n2 Transfer', 'n2 credit']);
    expect(deployment.events.slice(2).map(({ fields }) => fields)).toEqual([
      { tx: 't1', account: 'n1', amount: 100, previous: 0, version: 1, balance: 0, vclock: { n1: 2 } },
      { tx: 't1', account: 'n2', amount: 100, previous: 0, version: 1, balance: 200, vclock: { n1: 3, n2: 2 } },
    ]);
    expect(deployment.sent[0]!.body).toEqual({ type: 'Transfer', amount: 100, tx: 't1', vclock: { n1: 3 }, msg_id: 1 });
  });

  test('that exceeds the balance is refused with that balance', () => {
    const deployment = createSnapshotDeployment({}, two);
    expect(deployment.request('n1', send('n2', 101))).toEqual({
      type: 'send_ok',
      result: 'refused',
      tx: 't1',
      account: 'n1',
      version: 0,
      balance: 100,
    });
    expect(deployment.request('n1', { type: 'outcome', tx: 't1' })!.outcome).toBe('never');
    expect(deployment.trace).toEqual(['n1 join', 'n2 join']);
  });

  test('that is retried is sent once and gets the same reply', () => {
    const deployment = createSnapshotDeployment({}, two);
    const first = deployment.request('n1', send('n2', 10));
    expect(deployment.request('n1', send('n2', 10))).toEqual(first);
    expect(deployment.request('n1', send('n2', 11))).toMatchObject({
      code: 12,
      text: 'transaction ID t1 is already used by a different transfer',
    });
    expect(deployment.sent).toHaveLength(1);
    expect(deployment.request('n1', { type: 'outcome', tx: 't1' })!.outcome).toBe('applied');
    expect(deployment.request('n2', { type: 'outcome', tx: 't1' })!.outcome).toBe('unknown');
  });

  test('that the network duplicates is credited once', () => {
    const deployment = createSnapshotDeployment({}, two);
    deployment.request('n1', send('n2', 10));
    deployment.duplicate(deployment.sent[0]!);
    deployment.request('n1', send('n2', 5, 't2'));
    deployment.settle();
    deployment.duplicate(deployment.sent[0]!);
    deployment.settle();
    expect(deployment.request('n2', { type: 'dump' })!.accounts).toEqual([{ account: 'n2', version: 2, balance: 115 }]);
  });

  test.each([
    [{ type: 'send', to: 'n2', amount: 1 }, 12, 'a transfer needs a tx'],
    [send('n2', 0), 12, 'the amount must be a positive integer'],
    [send('n2', -1), 12, 'the amount must be a positive integer'],
    [send('n2', 1.5), 12, 'the amount must be a positive integer'],
    [send('n1', 1), 1, 'n1 has no channel to n1'],
    [send('n9', 1), 1, 'n1 has no channel to n9'],
    [{ type: 'receive' }, 10, 'this request requires manual: true in the configuration'],
    [collect(), 11, 'the snapshot is not complete at this node'],
  ])('%j is a definite error and has no effect', (request, code, text) => {
    const deployment = createSnapshotDeployment({}, two);
    expect(deployment.request('n1', request)).toEqual({ type: 'error', code, text });
    expect(deployment.trace).toEqual(['n1 join', 'n2 join']);
  });
});

describe('a snapshot', () => {
  test('records the state, sends markers, and then records each channel until its marker arrives', () => {
    const deployment = createSnapshotDeployment({}, two);
    deployment.request('n2', send('n1', 30));
    expect(deployment.request('n1', snapshot('s'))).toEqual({ type: 'snapshot_ok', result: 'begun', snapshot: 's' });
    expect(deployment.request('n1', collect('s'))).toMatchObject({ code: 11 });
    deployment.settle();
    expect(deployment.trace.slice(4)).toEqual([
      'n1 record',
      'n1>n2 SnapshotToken',
      'n1 credit',
      'n2 record',
      'n2>n1 SnapshotToken',
      'n2 channel',
      'n1 channel',
    ]);
    const collected = ['n1', 'n2'].map((node) => deployment.request(node, collect('s')));
    expect(collected).toEqual([
      {
        type: 'collect_ok',
        result: 'collected',
        snapshot: 's',
        account: 'n1',
        balance: 100,
        channels: [{ from: 'n2', amount: 30 }],
      },
      {
        type: 'collect_ok',
        result: 'collected',
        snapshot: 's',
        account: 'n2',
        balance: 70,
        channels: [{ from: 'n1', amount: 0 }],
      },
    ]);
    expect(deployment.events.at(-1)).toMatchObject({ node: 'n1', fields: { amount: 30, transfers: ['t1'] } });
  });

  test('is identified by its name and starts only once', () => {
    const deployment = createSnapshotDeployment({}, two);
    deployment.request('n1', snapshot('a'));
    deployment.request('n2', snapshot('b'));
    expect(deployment.request('n1', snapshot('a'))).toMatchObject({ type: 'snapshot_ok' });
    deployment.settle();
    expect(deployment.request('n1', snapshot('b'))).toMatchObject({ code: 21, text: 'snapshot b already exists' });
    const recorded = deployment.events.filter(({ kind }) => kind === 'record' || kind === 'channel');
    expect(recorded.map(({ node, kind, fields }) => `${node} ${kind} ${fields.snapshot}`).sort()).toEqual([
      'n1 channel a',
      'n1 channel b',
      'n1 record a',
      'n1 record b',
      'n2 channel a',
      'n2 channel b',
      'n2 record a',
      'n2 record b',
    ]);
    expect(deployment.request('n1', collect())!.snapshot).toBe('a');
    expect(deployment.request('n2', collect())!.snapshot).toBe('b');
  });

  test('of a one-node bank is complete immediately', () => {
    const deployment = createSnapshotDeployment({}, ['n1']);
    deployment.request('n1', snapshot('s'));
    expect(deployment.request('n1', collect())).toMatchObject({ balance: 100, channels: [] });
  });
});

describe('manual mode', () => {
  test('messages wait in their channels in FIFO order', () => {
    const deployment = createSnapshotDeployment({ manual: true });
    deployment.request('n1', send('n3', 1, 'a'));
    deployment.request('n1', send('n3', 2, 'b'));
    deployment.request('n2', send('n3', 3, 'c'));
    expect(deployment.request('n3', { type: 'receive', from: 'n1' })).toMatchObject({
      code: 22,
      text: 'no message from n1 is waiting',
    });
    expect(deployment.request('n3', { type: 'receive' })).toMatchObject({ code: 22, text: 'no message is waiting' });
    deployment.settle();
    expect(deployment.trace.filter((line) => line.startsWith('n3'))).toEqual(['n3 join']);
    expect(deployment.request('n3', { type: 'receive', from: 'n2' })).toEqual({
      type: 'receive_ok',
      result: 'received',
      message: 'Transfer',
      from: 'n2',
      amount: 3,
      tx: 'c',
      account: 'n3',
      version: 1,
      balance: 103,
    });
    expect(deployment.request('n3', { type: 'receive', from: 'n1' })).toMatchObject({ tx: 'a' });
    expect(deployment.request('n3', { type: 'receive' })).toMatchObject({ tx: 'b', balance: 106 });
    expect(deployment.trace.filter((line) => line.includes('consumes'))).toEqual([
      'n3 consumes Transfer from n2',
      'n3 consumes Transfer from n1',
      'n3 consumes Transfer from n1',
    ]);
  });

  test('receive without a sender picks a random nonempty channel', () => {
    const firsts = Array.from({ length: 20 }, (_, seed) => {
      const deployment = createSnapshotDeployment({ manual: true }, ['n1', 'n2', 'n3', 'n4'], seed);
      deployment.request('n1', send('n4', 1, 'a'));
      deployment.request('n2', send('n4', 1, 'b'));
      deployment.settle();
      return deployment.request('n4', { type: 'receive' })!.from;
    });
    expect(new Set(firsts)).toEqual(new Set(['n1', 'n2']));
  });

  test('receiveAll also consumes markers that arrive later, and keep resumes buffering', () => {
    const deployment = createSnapshotDeployment({ manual: true }, two);
    deployment.request('n2', send('n1', 30, 'a'));
    deployment.request('n1', snapshot('s'));
    deployment.settle();
    expect(two.map((node) => deployment.request(node, { type: 'receiveAll' }))).toEqual([undefined, undefined]);
    deployment.settle();
    expect(deployment.deferredReplies.map(({ type }) => type)).toEqual(['receiveAll_ok', 'receiveAll_ok']);
    expect(two.map((node) => deployment.request(node, { type: 'keep' })!.type)).toEqual(['keep_ok', 'keep_ok']);
    expect(deployment.request('n1', collect('s'))).toMatchObject({
      balance: 100,
      channels: [{ from: 'n2', amount: 30 }],
    });
    deployment.request('n2', send('n1', 1, 'b'));
    deployment.settle();
    expect(deployment.request('n1', { type: 'balance' })).toMatchObject({ version: 1, balance: 130 });
  });

  test('keep replies only after the waiting messages have been consumed', () => {
    const deployment = createSnapshotDeployment({ manual: true }, two);
    deployment.request('n2', send('n1', 30, 'a'));
    deployment.deliver('n2', 'n1');
    expect(deployment.request('n1', { type: 'receiveAll' })).toBeUndefined();
    expect(deployment.request('n1', { type: 'keep' })).toBeUndefined();
    deployment.settle();
    expect(deployment.deferredReplies.map(({ type }) => type)).toEqual(['receiveAll_ok', 'keep_ok']);
  });
});

describe('a late node', () => {
  test('joins on create, and all other nodes learn of it', () => {
    const deployment = createSnapshotDeployment({ late: ['n3'] });
    expect(deployment.request('n3', { type: 'balance' })).toMatchObject({ balance: 100 });
    expect(deployment.request('n3', send('n1', 1))).toMatchObject({ code: 11, text: 'n3 has not been created yet' });
    expect(deployment.request('n1', send('n3', 1))).toMatchObject({ code: 1, text: 'n1 has no channel to n3' });
    deployment.request('n1', snapshot('before'));
    deployment.settle();
    expect(deployment.request('n1', collect('before'))!.channels).toEqual([{ from: 'n2', amount: 0 }]);
    expect(deployment.request('n3', { type: 'create' })).toBeUndefined();
    deployment.settle();
    expect(deployment.deferredReplies).toEqual([{ type: 'create_ok', result: 'created' }]);
    expect(deployment.request('n3', { type: 'create' })).toEqual({ type: 'create_ok', result: 'created' });
    deployment.request('n1', snapshot('after'));
    deployment.settle();
    for (const [node, others] of [
      ['n1', ['n2', 'n3']],
      ['n3', ['n1', 'n2']],
    ] as const) {
      const channels = others.map((from) => ({ from, amount: 0 }));
      expect(deployment.request(node, collect('after'))!.channels).toEqual(channels);
    }
    expect(deployment.request('n1', send('n3', 1))).toMatchObject({ result: 'applied' });
  });

  test('without peers joins immediately', () => {
    const deployment = createSnapshotDeployment({ late: ['n1'] }, ['n1']);
    expect(deployment.request('n1', { type: 'create' })).toEqual({ type: 'create_ok', result: 'created' });
  });
});
