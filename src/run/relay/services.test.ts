import { MAELSTROM_SERVICES } from '../../history/event.js';
import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';
import {
  createLinKvService,
  createLinTsoService,
  createLwwKvService,
  createSeqKvService,
  SEQ_KV_STATES,
} from './key-value-services.js';
import { startService } from './services.js';

const read = (key: unknown) => ({ type: 'read', key });
const write = (key: unknown, value: unknown) => ({ type: 'write', key, value });
const cas = (key: unknown, from: unknown, to: unknown, create = false) => ({
  type: 'cas',
  key,
  from,
  to,
  create_if_not_exists: create,
});
const seeded = (seed: number) => randomSequence(keyedRandom(seed, 'test', ''));
/** Makes seq-kv choose the oldest state that it may. */
const oldest = () => 0;

describe.each([
  ['lin-kv', createLinKvService],
  ['seq-kv, with one sender', () => createSeqKvService(seeded(1))],
  ['lww-kv, on one replica', () => createLwwKvService(() => 0)],
])('%s', (_, create) => {
  test('is a map of registers whose keys and values are compared by structure', () => {
    const service = create();
    const replies = [
      read(1),
      cas(1, 0, 1),
      cas(1, 'ignored', { a: 1, b: 2 }, true),
      cas(1, 0, 5, true),
      read('1'),
      cas(1, { b: 2, a: 1 }, null),
      read(1),
      write({ x: 1, y: 2 }, 7),
      read({ y: 2, x: 1 }),
    ].map((request) => service(request, 'n0')!);
    expect(replies.map((reply) => reply.code ?? ('value' in reply ? [reply.value] : reply.type))).toEqual([
      20,
      20,
      'cas_ok',
      22,
      20,
      'cas_ok',
      [null],
      'write_ok',
      [7],
    ]);
    expect(service({ type: 'delete', key: 1 }, 'n0')).toBeUndefined();
  });
});

describe('seq-kv', () => {
  test('another sender may see an old state until it writes a new value to any key', () => {
    const service = createSeqKvService(oldest);
    service(write('x', 1), 'n0');
    expect(service(read('x'), 'n1')).toMatchObject({ code: 20 });
    service(write('other', 1), 'n1');
    service(write('x', 2), 'n0');
    expect(service(cas('x', 1, 1), 'n1')).toEqual({ type: 'cas_ok' });
    expect(service(read('x'), 'n1')).toMatchObject({ value: 1 });
  });

  test('a cas that would change an old state runs on the newest one', () => {
    const service = createSeqKvService(oldest);
    service(write('x', 1), 'n1');
    service(write('x', 2), 'n0');
    expect(service(cas('x', 1, 9), 'n1')).toMatchObject({ code: 22 });
    expect(service(read('x'), 'n1')).toMatchObject({ value: 2 });
  });

  test('reads stay within the recent states, never go back, and converge', () => {
    const lagging = createSeqKvService(oldest);
    const service = createSeqKvService(seeded(2));
    for (let value = 1; value <= 100; value++) for (const each of [lagging, service]) each(write('x', value), 'n0');
    expect(lagging(read('x'), 'n1')).toMatchObject({ value: 101 - SEQ_KV_STATES });
    const values = Array.from({ length: 40 }, () => service(read('x'), 'n1')!.value as number);
    expect(values).toEqual(values.toSorted((a, b) => a - b));
    expect(values.at(-1)).toBe(100);
  });
});

test('the replicas of lww-kv differ at first, and then converge on a written value', () => {
  const service = createLwwKvService(seeded(3));
  for (let value = 1; value <= 10; value++) service(write('x', value), 'n0');
  const values = Array.from({ length: 200 }, () => service(read('x'), 'n0')!.value);
  expect(new Set(values).size).toBeGreaterThan(1);
  expect([...new Set(values.slice(100))]).toEqual([expect.any(Number)]);
});

test('lin-tso counts from 0 across senders', () => {
  const service = createLinTsoService();
  expect(['n0', 'n1', 'n0'].map((sender) => service({ type: 'ts' }, sender)!.ts)).toEqual([0, 1, 2]);
});

test('a service replies to the sender without a msg_id, and large integers keep their value', () => {
  const lines: string[] = [];
  const handle = startService('lin-kv', 1, (to, payload) => lines.push(`${to} ${payload}`));
  for (const fields of [
    '"type":"write","value":9007199254740993',
    '"type":"cas","from":9007199254740992,"to":0,"msg_id":1',
    '"type":"read","msg_id":18446744073709551615',
  ])
    handle(Buffer.from(`{"src":"n1","dest":"lin-kv","body":{"key":0,${fields}}}`));
  expect(lines[1]).toContain('"code":22');
  expect(lines[2]).toBe(
    'n1 {"src":"lin-kv","dest":"n1","body":{"in_reply_to":18446744073709551615,"type":"read_ok","value":9007199254740993}}',
  );
});

test.each(MAELSTROM_SERVICES)('%s does not reply to an unknown type', (name) => {
  const replies: string[] = [];
  startService(name, 1, (to) => replies.push(to))(Buffer.from('{"src":"n1","body":{"type":"other","msg_id":1}}'));
  expect(replies).toEqual([]);
});
