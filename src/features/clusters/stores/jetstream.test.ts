import { AckPolicy, RetentionPolicy } from 'nats';
import { testUnlessMissing } from '../../../../test/support/external-programs.js';
import { type JetStreamServers, MISSING_NATS_SERVER, startJetStream } from '../../../../test/support/nats/jetstream.js';
import { openGroupStore } from '../../../../test/support/run/store-servers.js';
import type { CombinedStores } from './stores.js';

const testServer = testUnlessMissing(MISSING_NATS_SERVER);
let servers: JetStreamServers;
let store: CombinedStores;

async function start(retention = RetentionPolicy.Limits) {
  servers = await startJetStream({ credentials: { user: 'me', password: 'p@ss' } });
  store = openGroupStore('jetstream', servers.url);
  const connection = await servers.connect();
  const js = connection.jetstream();
  const manager = await connection.jetstreamManager();
  await manager.streams.add({ name: 'JOBS', subjects: ['jobs'], retention });
  await manager.consumers.add('JOBS', { durable_name: 'worker', ack_policy: AckPolicy.Explicit });
  const consumer = await js.consumers.get('JOBS', 'worker');
  async function consume(): Promise<string> {
    const message = (await consumer.next())!;
    await message.ackAck();
    return message.string();
  }
  return { js, manager, consumer, consume };
}

afterEach(async () => {
  store?.disconnect();
  await servers?.stop();
});

for (const retention of [RetentionPolicy.Limits, RetentionPolicy.Workqueue])
  testServer(`each trial can publish the same ID, and nothing is redelivered (${retention})`, async () => {
    const { js, manager, consumer, consume } = await start(retention);
    const isKept = retention === RetentionPolicy.Limits;
    await js.publish('jobs', 'given');
    await consume();
    while (!isKept && (await manager.streams.info('JOBS')).state.messages > 0);
    await store.save();
    for (const data of ['a', 'b', 'c']) {
      expect(await js.publish('jobs', data, { msgID: 'same' })).toMatchObject({ duplicate: false });
      expect(await store.read()).toEqual([
        { name: 'JOBS', kind: 'stream', added: [{ subject: 'jobs', data }], removed: [] },
      ]);
      expect(await (data === 'b' ? (await consumer.next())!.string() : consume())).toBe(data);
      await store.restore();
      expect(await store.read()).toEqual([]);
    }
    expect(await consumer.info()).toMatchObject({ num_pending: 0, num_ack_pending: 0 });
    expect((await manager.streams.info('JOBS')).config.duplicate_window).toBe(120e9);
  });

for (const history of [1, 5])
  testServer(`restores a bucket with a history of ${history}, and tells its watchers`, async () => {
    const { js } = await start();
    const bucket = await js.views.kv('B', { history });
    await js.views.os('files');
    await bucket.put('a', '1');
    await bucket.put('b', '1');
    expect(await store.save()).toEqual(['the stream OBJ_files of the group db']);
    const watcher = (await bucket.watch({ key: 'a' }))[Symbol.asyncIterator]();
    for (let trial = 0; trial < 3; trial++) {
      expect((await watcher.next()).value.string()).toBe('1');
      await bucket.update('a', '2', (await bucket.get('a'))!.revision);
      expect((await watcher.next()).value.string()).toBe('2');
      await bucket.delete('b');
      await bucket.create('c', '3');
      expect(await store.read()).toEqual([
        { name: 'B.a', kind: 'key', added: [{ value: '2' }], removed: [{ value: '1' }] },
        { name: 'B.b', kind: 'key', added: [], removed: [{ value: '1' }] },
        { name: 'B.c', kind: 'key', added: [{ value: '3' }], removed: [] },
      ]);
      await store.restore();
      expect([await store.read(), await bucket.get('c')]).toEqual([[], null]);
    }
  });

testServer('a restore that succeeds lets a publisher expect the saved sequence of its subject', async () => {
  const { js } = await start();
  const publish = (lastSubjectSequence: number) => js.publish('jobs', '', { expect: { lastSubjectSequence } });
  const succeeds = (work: Promise<unknown>) =>
    work.then(
      () => true,
      () => false,
    );
  await store.save();
  await publish(0);
  await store.restore();
  const { seq } = await publish(0);
  await store.save();
  await publish(seq);
  expect(await succeeds(store.restore())).toBe(await succeeds(publish(seq)));
});

testServer('refuses what it cannot undo', async () => {
  const { js, manager } = await start();
  await js.publish('jobs', 'given', { msgID: 'given' });
  await store.save();
  await js.publish('jobs', 'a', { msgID: 'a' });
  await store.restore();
  await js.publish('jobs', 'given', { msgID: 'given', expect: { lastSequence: 2 } });
  await expect(store.read()).rejects.toThrow('forget a Nats-Msg-Id');
  await expect(store.restore()).rejects.toThrow('depends on its last sequence');
  await manager.streams.purge('JOBS');
  await expect(store.restore()).rejects.toThrow('the group db: the stream JOBS has lost saved messages');
  await servers.stopServer(0);
  await expect(store.read()).rejects.toThrow('Check that it is running');
});

testServer('rewinds nested marks of a stream and of a new bucket', async () => {
  const { js, manager } = await start();
  await store.mark();
  const bucket = await js.views.kv('B');
  const dump = async () => [(await manager.streams.info('JOBS')).state.messages, (await bucket.get('a'))?.string()];
  const write = (data: string) => Promise.all([js.publish('jobs', data), bucket.put('a', data)]);
  for (let round = 0; round < 2; round++) {
    await write('given');
    await store.mark();
    for (const saves of [false, true]) {
      await write('request');
      expect(await store.read()).toMatchObject([{ added: [{ data: 'request' }] }, { removed: [{ value: 'given' }] }]);
      if (saves) {
        await store.save();
        await write('trial');
        await store.restore();
        expect(await dump()).toEqual([2, 'request']);
      }
      await store.rewind(1);
      expect([await dump(), await store.read()]).toEqual([[1, 'given'], []]);
    }
    await store.rewind(0);
    expect([await dump(), await store.read()]).toEqual([[0, undefined], []]);
  }
});
