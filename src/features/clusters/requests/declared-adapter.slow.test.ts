import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { findErrorRow } from '../../../history/error-table.js';
import { HTTP_STATUS, THROWN, WHOLE_RESULT } from '../../../history/event.js';
import type { SystemSpec } from '../../../history/header.js';
import { type AdapterMember, createRequestHandler } from '../adapter/adapter.js';
import type { AdapterNotice } from '../adapter/api/adapter-protocol.js';
import type { DeclaredRequest, RequestConventions } from '../adapter/api/requests.js';
import { planRetry } from './attempts.js';
import { buildDeclaredRequest } from './build-request.js';
import { createDeclaredAdapter } from './declared-adapter.js';
import { toNatsResult } from './replies.js';
import { createRequestSessions } from './sessions.js';

const declare = (fields: Partial<DeclaredRequest>): DeclaredRequest => ({
  ...{ method: 'POST', target: '/', port: 'http', headers: {}, consumed: [], retries: 0 },
  ...fields,
});
const LARGE = 9007199254740993n;

describe('a request', () => {
  const scope = {
    client: 'c1',
    config: {},
    cookies: [],
    results: new Map([['login', { body: { jwt: 1 } }]]),
  };
  const build = (fields: Partial<DeclaredRequest>, args = {}) =>
    buildDeclaredRequest(declare(fields), { type: 'op', ...args }, scope);

  test.each<[Partial<DeclaredRequest>, object, object]>([
    [
      { target: '/{a}/{b}?q={c}', consumed: ['a', 'b', 'c'] },
      { a: '..', b: '/?{a}', c: '&é', d: LARGE },
      { target: '/%2E%2E/%2F%3F%7Ba%7D?q=%26%C3%A9', payload: '{"d":9007199254740993}' },
    ],
    [{ method: 'GET', target: '/?x=1' }, { a: [1, LARGE], b: null }, { target: '/?x=1&a=1&a=9007199254740993' }],
    [
      { method: 'GET', target: '/', headers: { rev: '{meta.rev}' }, sessionPlaceholder: 'meta.rev' },
      { a: 1, meta: { rev: 7 } },
      { target: '/?a=1', headers: { rev: '7' } },
    ],
    [{ headers: { rev: '{rev}' }, sessionPlaceholder: 'rev' }, { a: 1, rev: 7 }, { payload: '{"a":1}' }],
    [{ headers: { rev: '{rev}' }, sessionPlaceholder: 'rev' }, { a: 1 }, { payload: '{"a":1}' }],
    [{ form: true }, { user: { name: 'a b' }, $type: 1 }, { payload: 'user%5Bname%5D=a%20b&type=1' }],
    [
      { body: { list: ['{a}', '\\{a}{a}'] }, consumed: ['a'] },
      { a: 1, b: 2 },
      { payload: '{"b":2,"list":[1,"{a}1"]}' },
    ],
    [
      { body: { tags: { 'tag-{a}': 1, '/{id}': 2, '\\{a}': 3 } }, keyPlaceholders: ['a'] },
      { a: 1 },
      { payload: '{"tags":{"tag-1":1,"/{id}":2,"{a}":3}}' },
    ],
    [{ target: '{a}', consumed: ['a'] }, { a: '/notes/a%20b' }, { target: '/notes/a%20b' }],
    [
      { target: '{a}/{b}?y=2' },
      { a: 'https://shop.example/notes/1/?x=1#top', b: '/' },
      { target: '/notes/1/%2F?x=1&y=2' },
    ],
    [{ form: true, body: 'a={a}&b=1' }, { a: '&b=+' }, { payload: 'a=%26b%3D%2B&b=1' }],
    [{ headers: { key: '{a}' } }, { a: '1\r\nB: 2' }, { headers: { key: '1%0D%0AB: 2' } }],
    [{ method: undefined, target: 'a.{a}' }, { a: '*.> \n' }, { target: 'a.%2A%2E%3E%20%0A' }],
    [
      { method: undefined, target: 'a', envelope: 'nestjs' },
      { a: 1 },
      { payload: '{"pattern":"a","data":{"a":1},"id":"1"}' },
    ],
  ])('keeps its structure: %j', (fields, args, built) => expect(build(fields, args)).toMatchObject(built));

  test('is not sent without its values', () => {
    expect(() => build({ headers: { a: '{login.body.token}' } })).toThrow('has login.body.jwt');
    expect(() => build({ target: '/items/{a}' }, { a: '' })).toThrow('{a} is empty');
    expect(() => build({ target: '{a}' }, { a: 5 })).toThrow('must be a URL or begin with "/"');
  });
});

test('the first retry comes soon, and the last at the end of the time', () => {
  const plan = (count: number) => Array.from({ length: count }, (_, i) => Math.round(planRetry(i, count, 5000)));
  expect([plan(1), plan(2), plan(3)]).toEqual([[5000], [50, 5000], [50, 500, 5000]]);
});

test('a user has only the own cookies, at every client, and falls back to the results without a user', () => {
  const sessions = createRequestSessions();
  const cookie = (value: string) => ({ name: 'sid', path: '/', value });
  sessions.record({ client: 'given', cookie: cookie('anonymous') });
  sessions.record({ client: 'given', user: 'ann', cookie: cookie('old') });
  sessions.record({ hook: 'save-state' });
  sessions.record({ client: 'c1', user: 'ann', cookie: cookie('renewed') });
  const listValues = () => ['ann', 'bob', undefined].map((user) => sessions.cookiesOf('c2', user)[0]?.value);
  expect(listValues()).toEqual(['renewed', undefined, 'anonymous']);
  sessions.record({ hook: 'restore-state' });
  expect(listValues()[0]).toBe('old');

  sessions.record({ operation: 'shop', result: { id: 7 } });
  sessions.record({ operation: 'login', user: 'ann', result: { token: 'of-ann' } });
  function build(user: string, fields: Partial<DeclaredRequest>) {
    const scope = { client: 'c1', config: {}, cookies: [], listUsers: sessions.listUsers };
    const request = { type: 'op', $user: user };
    return buildDeclaredRequest(declare(fields), request, { ...scope, user, results: sessions.givenResults(user) });
  }
  const fields = { target: '/{shop.id}/{user}', headers: { token: '{login.token}' } };
  expect(build('ann', fields)).toMatchObject({ target: '/7/ann', headers: { token: 'of-ann' }, payload: '{}' });
  expect(build('bob', fields).headers.token).toBeUndefined();
  expect(() => build('bob', { target: '/{login.token}' })).toThrow('"login" has run only for ann');
});

describe('a reply on NATS', () => {
  const read = (reply: unknown, errorCode = '') =>
    toNatsResult({ text: JSON.stringify(reply), errorCode, errorText: '' }, 'nestjs');

  test.each([
    [{ response: [1], isDisposed: true }, { [WHOLE_RESULT]: [1] }],
    [{ err: { statusCode: 409 } }, { status: 409, body: { statusCode: 409 } }],
    [
      { ok: false, error: 'no' },
      { ok: false, [WHOLE_RESULT]: { ok: false, error: 'no' } },
    ],
    [{ error: null }, { [WHOLE_RESULT]: { error: null } }],
  ])('is a result: %j', (reply, result) => expect(read(reply)).toEqual(result));

  test('is no refusal without a status that says so', () => {
    expect(read(null, '404').status).toBe(404);
    expect(() => read(null, '500')).toThrow('500');
    expect(() => read({ error: 'down', password: 'hunter2' })).toThrow('{"error":"down","password":"***"}');
  });
});

describe('over HTTP', () => {
  /** The status 0 is never answered. After the last of these, the server echoes the request. */
  let replies: [status: number, headers?: OutgoingHttpHeaders, body?: string | Buffer][] = [];
  let notices: AdapterNotice[] = [];
  beforeEach(() => void (notices = []));
  const server = createServer(async (request, response) => {
    const echo = JSON.stringify({ url: request.url, ...request.headers, sent: await readText(request) });
    const [status, headers, body] = replies.shift() ?? [200, {}, echo];
    if (status > 0) response.writeHead(status, headers).end(body);
  });
  const folder = mkdtempSync(join(tmpdir(), 'sessions-'));
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => once(server.close(), 'close'));
  // Retries are spread over the timeout, which is long so that no attempt misses it.
  const { setTimeout: sleep } = timers;
  function replaceSleep(replacement: typeof sleep): void {
    timers.setTimeout = replacement;
    syncBuiltinESMExports();
  }
  beforeAll(() => replaceSleep((_delay, value) => sleep(1, value)));
  afterAll(() => replaceSleep(sleep));
  afterAll(() => rmSync(folder, { recursive: true }));

  function open(fields: Partial<DeclaredRequest>, journal?: string, changes?: Partial<RequestConventions>) {
    const ports: AdapterMember['ports'] = { http: (server.address() as AddressInfo).port };
    const member = { name: 'n1', host: '127.0.0.1', ports } as AdapterMember;
    const options = {
      requests: { op: declare(fields) },
      sessions: createRequestSessions(journal),
      timeoutMs: 60_000,
      conventions: { recordedHeaders: { op: [] }, ...changes },
      notify: (notice: AdapterNotice) => void (notice.adapter === 'served' || notices.push(notice)),
    };
    const own = { open: () => 'own', invoke: (token: unknown) => ({ token }) };
    const handle = createRequestHandler(createDeclaredAdapter(options, own), {
      ...options,
      ...{ replyFields: {}, readOnly: {}, ownCodes: [] },
      member,
      cluster: { members: [member], groups: {}, config: {}, password: '' },
    });
    return (client = 'c1', type = 'op') => handle(client, { type });
  }

  test.each<[string, typeof replies, object]>([
    ['an empty reply', [[204]], { status: 204, body: null }],
    ['a text', [[404, { 'content-type': 'text/plain' }, '1.10']], { status: 404, body: '1.10' }],
    ['an error page', [[403, {}, '<html><style>p {}</style>\n<p>CSRF failed</p>']], { body: 'CSRF failed' }],
    ['a large integer', [[200, {}, String(LARGE)]], { body: LARGE }],
    ['a moved path', [[307, { location: '/a/' }]], { body: { url: '/a/', sent: '{}' } }],
    ['a successful retry', [[503]], { status: 200 }],
    ['a refused retry', [[500], [409]], { code: 13, [HTTP_STATUS]: 500 }],
    [
      'different texts',
      [
        [500, {}, 'timeout'],
        [500, {}, 'sold out'],
      ],
      { text: 'the attempts got different errors: 500 timeout, then 500 sold out' },
    ],
    ['different errors', [[500], [503]], { code: 13, text: expect.stringContaining('500, then 503') }],
  ])('reads %s', async (_, scripted, result) => {
    replies = scripted;
    expect(await open({ retries: 1 })()).toMatchObject(result);
  });

  test.each(['{"errors":[{"message":"already booked"}]}', '{"error":{"code":-32000}}', '{"ok":false}'])(
    'a retry that gets %s under the status 200 leaves the outcome unknown',
    async (body) => {
      const send = (scripted: typeof replies) => {
        replies = scripted;
        return open({ retries: 1 })();
      };
      const answer = { status: 200, body: JSON.parse(body) };
      expect(await send([[500], [200, {}, body]])).toMatchObject({ code: 13, [HTTP_STATUS]: 500 });
      expect(await send([[200, {}, body]])).toMatchObject(answer);
    },
  );

  test('so does a retry that gets an error in a field of "errorsIn"', async () => {
    const retry = (userErrors: object[]) => {
      replies = [[500], [200, {}, JSON.stringify({ data: { book: { userErrors } } })]];
      return open({ retries: 1 }, undefined, { errorFields: { op: ['userErrors'] } })();
    };
    expect(await retry([{ message: 'already booked' }])).toMatchObject({ code: 13, [HTTP_STATUS]: 500 });
    expect(await retry([])).toMatchObject({ status: 200 });
  });

  const ZOE = '{"name":"Zoë"}';
  const encodedAs = (coding: string) => ({ 'content-encoding': coding });
  const inCharset = (charset: string) => ({ 'content-type': `application/json; charset=${charset}` });

  test.each<[string, OutgoingHttpHeaders, string | Buffer]>([
    ['gzip', encodedAs('GZIP'), gzipSync(ZOE)],
    ['deflate', encodedAs('deflate'), deflateSync(ZOE)],
    ['deflate without its header', encodedAs('deflate'), deflateRawSync(ZOE)],
    ['Brotli over gzip', encodedAs('gzip, br'), brotliCompressSync(gzipSync(ZOE))],
    ['zstd', encodedAs('zstd'), zstdCompressSync(ZOE)],
    ['a plain body that claims to be gzip', encodedAs('gzip'), ZOE],
    ['a byte order mark', {}, `\ufeff${ZOE}`],
    ['UTF-16', inCharset('utf-8'), Buffer.from(`\ufeff${ZOE}`, 'utf16le').swap16()],
    ['Latin-1', inCharset('"ISO-8859-1"'), Buffer.from(ZOE, 'latin1')],
    ['UTF-8 that claims to be Latin-1', inCharset('ISO-8859-1'), ZOE],
    ['an unknown charset', inCharset('utf8mb4'), ZOE],
  ])('decodes %s', async (_, headers, body) => {
    replies = [[200, headers, body]];
    expect(await open({})()).toMatchObject({ body: { name: 'Zoë' } });
  });

  test('decodes the characters in which Windows-1252 differs from Latin-1', async () => {
    replies = [[200, inCharset('windows-1252'), Buffer.from('{"name":"\x80"}', 'latin1')]];
    expect(await open({})()).toMatchObject({ body: { name: '€' } });
  });

  test.each<[string, OutgoingHttpHeaders, Buffer, string]>([
    ['a long body', {}, Buffer.alloc(17 * 2 ** 20), '16 MiB'],
    ['one that is long after decompression', encodedAs('gzip'), gzipSync(Buffer.alloc(17 * 2 ** 20)), '16 MiB'],
    ['the same with zstd', encodedAs('zstd'), zstdCompressSync(Buffer.alloc(17 * 2 ** 20)), '16 MiB'],
  ])('%s is a limit, and neither an error nor a reason to retry', async (_, headers, body, text) => {
    replies = [[200, headers, body]];
    expect(await open({ retries: 1 })()).toBeUndefined();
    expect(notices).toEqual([{ adapter: 'limit', type: 'op', text: expect.stringContaining(text) }]);
  });

  test.each([
    ['/notes/1', '/notes/1'],
    ['http://localhost/notes/1', 'http://localhost/notes/1'],
    ['1?a', '/notes/1?a'],
  ])('a result has only the headers that are needed, with the Location %s as %s', async (location, Location) => {
    replies = [[201, { location, etag: 'a' }]];
    const reply = await open({ target: '/notes/' }, undefined, { recordedHeaders: { op: ['Location', 'link'] } })();
    expect(reply!.headers).toEqual({ Location });
  });

  test.each([
    ['saved', '/notes/saved'],
    ['http://shop.test/saved?id=1', '/saved?id=1'],
    ['http://other.test/saved', 'http://other.test/saved'],
  ])('a redirect to %s is always recorded with its Location', async (sent, location) => {
    replies = [[303, { location: sent }]];
    const reply = await open({ method: 'POST', target: '/notes/', headers: { host: 'shop.test' } })();
    expect(reply!.headers).toEqual({ location });
  });

  test('a cookie without a path stays in its folder, and a denial says so', async () => {
    const send = (target: string) => open({ target }, join(folder, 'paths'))();
    replies = [[200, { 'set-cookie': 'id=1' }]];
    await send('/auth/login?next=/a/b');
    const cookies = [await send('/auth/me'), await send('/authors')].map((reply) => Object(reply!.body).cookie);
    expect(cookies).toEqual(['id=1', undefined]);
    replies = [[401]];
    await send('/orders');
    expect(notices).toEqual([{ adapter: 'note', text: expect.stringMatching(/only to \/auth .*"id=\{cookie.id\}"/) }]);
  });

  test('no row of "errors" matches the text of only one attempt', async () => {
    replies = [
      [500, {}, 'timeout'],
      [500, {}, 'sold out'],
    ];
    const reply = await open({ retries: 1 })();
    const findRow = (text: unknown) =>
      findErrorRow({} as SystemSpec, 'op', { ...reply, text }, { 'sold out': 'refused' });
    expect([reply!.text, '500 sold out'].map(findRow)).toEqual([undefined, 'refused']);
  });

  test.each([
    ['GET', '/orders', 302, '/users/sign_in', 401],
    ['GET', '/orders', 307, '/login', 401],
    ['POST', '/orders', 302, '/accounts/login/?next=/orders', 401],
    ['POST', '/register', 303, '/login', 303],
    ['GET', '/logout', 302, '/login', 302],
    ['GET', '/login', 301, '/login/', 200],
    ['GET', '/short', 302, '/long', 302],
  ])('%s %s with a %d to %s has the status %d', async (method, target, sent, location, status) => {
    replies = [[sent, { location }]];
    expect(await open({ method, target })()).toMatchObject({ status });
  });

  test('all processes share what "given" has received, and a restore undoes what a client has', async () => {
    const journal = join(folder, 'journal');
    const fields = { headers: { csrf: '{cookie.csrf}', token: '{login.token}' } };
    const first = open(fields, journal);
    const second = open(fields, journal);
    replies = [[302, { location: '/', 'set-cookie': ['id=1; Secure', 'csrf=a%3D', 'other=1; Path=/auth'] }]];
    await first('given');
    await first('given', 'login');
    createRequestSessions(journal).record({ hook: 'save-state' });
    replies = [[200, { 'set-cookie': 'id=; Max-Age=0' }]];
    await second();
    const initial = { body: { cookie: 'id=1; csrf=a%3D', csrf: 'a=', token: 'own' } };
    expect([await first(), await second('c2')]).toMatchObject([{ body: { cookie: 'csrf=a%3D' } }, initial]);
    createRequestSessions(journal).record({ hook: 'restore-state' });
    expect(await second()).toMatchObject(initial);
    for (const cookie of ['id=2', 'id=3']) {
      createRequestSessions(journal).record({ hook: 'mark-state' });
      replies = [[200, { 'set-cookie': cookie }]];
      await second();
    }
    createRequestSessions(journal).record({ hook: 'rewind-state', mark: 1 });
    expect(await first()).toMatchObject({ body: { cookie: 'id=2; csrf=a%3D' } });
    createRequestSessions(journal).record({ hook: 'rewind-state', mark: 0 });
    expect(await first()).toMatchObject(initial);
  });

  test('no reply leaves the outcome unknown', async () => {
    replies = [[0]];
    expect(await open({ timeoutMs: 20 })()).toMatchObject({ code: 13, [THROWN]: 'timeout' });
  });
});
