import { WHOLE_RESULT } from '../../../history/event.js';
import { type Adapter, type AdapterMember, createRequestHandler } from './adapter.js';

const member = { name: 'n0', index: 0, host: '127.0.0.1', ports: {}, dir: '' } as AdapterMember;
const cluster = { members: [member], groups: {}, config: {}, password: 'hunter22' };
const fail = () => Promise.reject(new Error('refused hunter22'));
const handlerOf = (adapter: Partial<Adapter>, timeoutMs = 60_000, onMistake = (_problem: string) => {}) =>
  createRequestHandler(
    { open: () => ({}), invoke() {}, ...adapter },
    {
      member,
      cluster,
      timeoutMs,
      replyFields: { read_ok: ['value'], list_ok: [WHOLE_RESULT] },
      readOnly: { lookup: true, poll: false },
      ownCodes: [],
      notify: (notice) => notice.adapter === 'mistake' && onMistake(notice.text),
    },
  );

test.each<[string, Partial<Adapter>, string, object]>([
  ['a reply', { invoke: () => ({ value: 1 }) }, 'read', { type: 'read_ok', value: 1 }],
  ['a definite error', { invoke: () => ({ error: 22 }) }, 'cas', { type: 'error', code: 22 }],
  ['a named failure', { invoke: () => ({ error: 'failed' }) }, 'write', { code: 11 }],
  ['a named unknown outcome', { invoke: () => ({ error: 'unknown' }) }, 'write', { code: 13 }],
  ["gRPC's UNAVAILABLE", { invoke: () => ({ error: 14 }) }, 'write', { code: 13 }],
  ["gRPC's CANCELLED", { invoke: () => ({ error: 1 }) }, 'write', { code: 13 }],
  ['a failed write', { invoke: fail }, 'write', { type: 'error', code: 13, text: 'refused hunter22' }],
  ['a failed read', { invoke: fail }, 'read', { type: 'error', code: 11 }],
  ['a failed get', { invoke: fail }, 'get', { code: 11 }],
  ['a failed request that is declared read-only', { invoke: fail }, 'lookup', { code: 11 }],
  ['a failed request that is declared an update', { invoke: fail }, 'poll', { code: 13 }],
  ['a write that was never sent', { open: fail }, 'write', { type: 'error', code: 11 }],
])('classifies %s', async (_name, adapter, type, reply) => {
  expect(await handlerOf(adapter)('c1', { type })).toMatchObject(reply);
});

test.each<[string, Adapter['invoke'], RegExp | undefined]>([
  ['a bare value', () => 5, /^for a read, "invoke" must return nothing, or an object .* returned 5$/],
  ['a read without a value', () => {}, /with the field "value", but it returned undefined/],
  ['a long text', () => `${'x'.repeat(36)}hunter22`, /xhunter22'$/],
  ['an error without a code', () => ({ error: 'no' }), /as a code, .* returned \{ error: 'no' \}/],
  ['a cycle', () => ({ value: globalThis }), /only JSON values/],
  ['an undefined name', () => Promise.reject(new ReferenceError('x')), /^x \(adapter\.test\.[jt]s:\d+\)$/],
  ['a missing method', (connection) => Object(connection).fetchAll(), /fetchAll is not a function/],
  ['a response that is no list', () => JSON.parse('{}').map(Number), undefined],
  ['a failed fetch', () => Promise.reject(new TypeError('fetch failed')), undefined],
  ['an exception', fail, undefined],
])('tells whether %s is a mistake in the adapter', async (_name, invoke, expected) => {
  const mistakes: string[] = [];
  await handlerOf({ invoke }, 50, (problem) => mistakes.push(problem))('c1', { type: 'read' });
  expect(mistakes).toEqual(expected === undefined ? [] : [expect.stringMatching(expected)]);
});

test.each([[[1]], [0], [''], [null], [{ type: 'hat' }]])('keeps the result %j for rules', async (result) =>
  expect((await handlerOf({ invoke: () => result })('c1', { type: 'list' }))![WHOLE_RESULT]).toEqual(result),
);

test('a Response is a mistake only if rules would get it', async () => {
  const mistakes: string[] = [];
  const handle = handlerOf({ invoke: () => new Response() }, 60_000, (problem) => mistakes.push(problem));
  expect(await handle('c1', { type: 'write' })).toMatchObject({ type: 'write_ok' });
  await handle('c1', { type: 'list' });
  expect(mistakes).toEqual([expect.stringContaining('response.json()')]);
});

test('a required field may be named "text"', async () => {
  const adapter = { open: () => ({}), invoke: () => ({ text: 'a' }) };
  const options = {
    member,
    cluster,
    timeoutMs: 60_000,
    replyFields: { read_ok: ['text'] },
    readOnly: {},
    ownCodes: [],
    notify() {},
  };
  expect(await createRequestHandler(adapter, options)('c1', { type: 'read' })).toEqual({ type: 'read_ok', text: 'a' });
});

test('a write that never returns has an unknown outcome', async () => {
  const handle = handlerOf({ invoke: () => new Promise(() => {}) }, 10);
  expect(await handle('c1', { type: 'write' })).toMatchObject({ code: 13, text: 'invoke timed out' });
});

test('each client keeps its own connection until a request throws', async () => {
  let opened = 0;
  const closed: unknown[] = [];
  const handle = handlerOf({
    open: () => ++opened,
    invoke: (connection, { type }) => (type === 'write' ? fail() : { value: connection }),
    close: (connection) => closed.push(connection),
  });
  const used = [];
  for (const step of ['c1 read', 'c2 read', 'c1 read', 'c1 write', 'c1 read']) {
    const [client, type] = step.split(' ');
    used.push((await handle(client!, { type: type! }))!.value);
  }
  expect(used).toEqual([1, 2, 1, undefined, 3]);
  expect(closed).toEqual([1]);
});
