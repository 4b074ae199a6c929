import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { probeProgram, testUnlessMissing } from '../../../../test/support/external-programs.js';
import { openGroupStore, type StoreServer, startStoreServer } from '../../../../test/support/run/store-servers.js';
import type { StoreChange } from '../../../history/trial-events.js';
import type { CombinedStores } from './stores.js';

const testServer = testUnlessMissing(probeProgram('Redis', '.', 'redis-server', '--version'));

let server: StoreServer | undefined;
let store: CombinedStores;
const clients: Redis[] = [];

/** The function runs commands that semicolons separate, and returns the last reply. */
function connect() {
  const client = new Redis(server!.port, '127.0.0.1', { protocol: 2 });
  clients.push(client);
  const call = ([name, ...args]: string[]) => client.call(name!, ...args.map((arg) => Buffer.from(arg, 'latin1')));
  return async (commands: string) =>
    (await Promise.all(commands.split('; ').map((one) => call(one.split(' '))))).at(-1);
}

afterEach(() => {
  for (const client of [store, ...clients.splice(0)]) client?.disconnect();
});
afterAll(() => server?.stop());

describe.each([1, 1000])('with %d other keys', (size) => {
  async function saveKeys(commands: string, method: 'save' | 'mark' = 'save') {
    server ??= await startStoreServer('exec redis-server --bind 127.0.0.1 --port $PORT --save ""');
    const run = connect();
    await run(`FLUSHALL; MSET ${Array.from({ length: size }, (_, i) => `other${i} 1`).join(' ')}; ${commands}`);
    store = openGroupStore('redis', `redis://127.0.0.1:${server.port}`);
    await store[method]();
    return run;
  }

  testServer('writes strings and hashes, even those that a restore has deleted', async () => {
    const run = await saveKeys('SET a 1 EX 900; HSET h n 1 m 2; RPUSH l 1');
    await run('INCR a; HINCRBY h n 1; SELECT 3; HINCRBY new value 1; EXPIRE new 900; SELECT 0');
    const moves = (await store.read()).map((change) => {
      const field = change.name === 'h' ? 'n' : 'value';
      return { ...change, added: [{ ...change.added[0], [field]: '5000' }] };
    });
    await store.restore();
    for (const move of moves) await store.write('db', move);
    expect([moves.length, await store.read()]).toEqual([3, moves]);
    expect([await run('TTL a'), await run('SELECT 3; HGET new value')]).toEqual([expect.closeTo(900, -2), '5000']);
    await expect(store.write('db', moves[0]!)).rejects.toThrow('a does not have the row');
    const push: StoreChange = { name: 'l', kind: 'key', added: [{ value: '2' }], removed: [{ value: '1' }] };
    await expect(store.write('db', push)).rejects.toThrow('l is a list');
    await store.restore();
    expect(await store.read()).toEqual([]);
  });

  testServer('reads and restores every type of key', async () => {
    const run = await saveKeys('SET a {"n":1}; HSET h x 1 y 2; RPUSH l 1 2; SADD s 1; ZADD z 1 m');
    for (let trial = 0; trial < 2; trial++) {
      await run('EXPIRE a 900; HSET h x 2; LPUSH l 2; DEL s; ZADD z 2 m; SELECT 3; SET \xff\0 \xc3\xa9; SELECT 0');
      expect(await store.read()).toEqual([
        { name: 'a', kind: 'key', added: [{ value: '{"n":1}', expires: true }], removed: [{ value: '{"n":1}' }] },
        { name: 'h', kind: 'key', added: [{ x: '2', y: '2' }], removed: [{ x: '1', y: '2' }] },
        { name: 'l', kind: 'key', isList: true, added: [{ value: '2' }], removed: [] },
        { name: 's', kind: 'key', added: [], removed: [{ value: '1' }] },
        { name: 'z', kind: 'key', added: [{ value: 'm', score: '2' }], removed: [{ value: 'm', score: '1' }] },
        { name: '\\xff00', kind: 'key', added: [{ value: 'é' }], removed: [] },
      ]);
      await store.restore();
      expect([await store.read(), await run('LRANGE l 0 -1'), await run('TTL a')]).toEqual([[], ['1', '2'], -1]);
    }
  });

  testServer('removes a key that a worker creates during a restore', async () => {
    const run = await saveKeys('SET a 0');
    await run('RPUSH jobs 1');
    const { multi } = Redis.prototype;
    const spy = jest.spyOn(Redis.prototype, 'multi').mockImplementationOnce(function (this: Redis) {
      void this.rename('jobs', 'done');
      return (multi as Redis['pipeline']).call(this);
    });
    await store.restore();
    spy.mockRestore();
    expect([await run('EXISTS jobs done'), await store.read()]).toEqual([0, []]);
  });

  testServer('rewinds nested marks', async () => {
    const run = await saveKeys('SET a 0', 'mark');
    for (let start = 0; start < 2; start++) {
      await run('MSET a 1 b 1');
      await store.mark();
      for (const saves of [false, true, true, false]) {
        await run('SET c 2');
        expect(await store.read()).toMatchObject([{ name: 'c' }]);
        if (saves) {
          await store.save();
          await run('DEL a');
          await store.restore();
          expect(await run('MGET a b c')).toEqual(['1', '1', '2']);
        }
        await store.rewind(1);
        expect([await run('MGET a b c'), await store.read()]).toEqual([['1', '1', null], []]);
      }
      await store.rewind(0);
      expect(await run('MGET a b c')).toEqual(['0', null, null]);
    }
  });

  testServer('notices a flush, and writes while it was disconnected', async () => {
    const run = await saveKeys('SELECT 1; SET a 1');
    for (const commands of ['FLUSHDB', 'CLIENT KILL TYPE pubsub; CLIENT KILL TYPE normal; DEL a']) {
      await run(commands);
      expect(await store.read()).toMatchObject([{ name: 'a', added: [] }]);
      await store.restore();
      expect(await run('GET a')).toBe('1');
    }
  });

  testServer('an expired key is no change, but a deleted one is', async () => {
    const run = await saveKeys('SET long 1 EX 900; SET short 1 PX 300');
    await run('DEL long');
    await sleep(310);
    expect(await store.read()).toMatchObject([{ name: 'long' }]);
    await store.restore();
    expect(await run('TTL long')).toBeGreaterThan(0);
  });

  testServer('blocked readers outlast a restore, and get no old entry', async () => {
    const run = await saveKeys('XGROUP CREATE old g $ MKSTREAM; XADD old 1 n 1; XREADGROUP GROUP g c STREAMS old >');
    await run('XGROUP CREATE new g $ MKSTREAM; XACK old g 1; XADD old 2 n 2; XREADGROUP GROUP g c STREAMS old >');
    const readers = ['old', 'new'].map((key) => connect()(`XREADGROUP GROUP g c BLOCK 0 STREAMS ${key} >`));
    while (!`${await run('INFO clients')}`.includes('blocked_clients:2')) await sleep(5);
    expect(await store.read()).toEqual([{ name: 'old', kind: 'stream', added: [{ n: '2' }], removed: [] }]);
    await store.restore();
    await store.restore();
    expect(await run('XPENDING old g')).toEqual([1, '1-0', '1-0', [['c', '1']]]);
    await run('XADD old 2 n 3; XADD new 2 n 4');
    expect((await Promise.all(readers)).map(String)).toEqual(['old,2-0,n,3', 'new,2-0,n,4']);
  });
});
