import { decodeSegments } from '../../../../test/support/decode-segments.js';
import type { TrafficProtocol } from '../../../history/exchange.js';
import { createLiveDecoders } from '../capture/live-decoding.js';
import { generalizeIds } from './message-pattern.js';
import { matchesExchange } from './protocols.js';

test.each<[TrafficProtocol, string, string[], string[]]>([
  [
    'nats',
    'orders.eu.new',
    ['orders.eu.new', 'orders.*.new', 'orders.>', '>'],
    ['orders', 'orders.*', 'orders.eu.new.>', 'Orders.>'],
  ],
  [
    'http',
    'POST /orders/17/pay?x=1 {}',
    ['POST', 'post /orders', 'POST /orders/*/pay'],
    ['POST /order', 'GET /orders', 'POST /Orders'],
  ],
  ['redis', 'SETEX stock:1 5 x', ['setex', 'SETEX stock:', 'SET*'], ['SET', 'SETEX stock:10']],
  [
    'postgresql',
    'update "stock" set n=3 where id = 1',
    ['UPDATE stock', 'UPDATE stock SET n = $1 WHERE id'],
    ['UPDATE sto', 'SET'],
  ],
  ['postgresql', "BEGIN; SELECT '; DELETE'; COMMIT", ['BEGIN', 'commit;'], ['DELETE']],
])('%s: %s', (protocol, request, matching, others) => {
  const matches = (text: string) => matchesExchange(text, { protocol, request, message: '' });
  expect([...matching, ...others].filter(matches)).toEqual(matching);
});

test('IDs are generalized, but names and versions are not', () => {
  expect(generalizeIds('/v1/users/deadbeef-17ab/order-17/c1-2/items')).toBe('/v1/users/*/order-*/*/items');
});

function encodeMessage(type: string, body: string): string {
  const length = body.length + 4;
  return `${type}\0\0${String.fromCharCode(length >> 8, length & 0xff)}${body}`;
}
const encodeArray = (text: string) => {
  const words = text.split(' ');
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
};
const STARTUP = ['>\0\0\0\x08\0\x03\0\0', `<${encodeMessage('Z', 'I')}`];
const sql = (text: string) => [...STARTUP, `>${encodeMessage('Q', `${text}\0`)}`];
const redis = (text: string) => [`>${encodeArray(text)}`];
const pushed = (text: string) => ['>PING\r\n', `<>${encodeArray(text).slice(1)}`];
const nats = (subject: string, body = '') => ['<INFO {}\r\n', `>PUB ${subject} ${body.length}\r\n${body}\r\n`];
const NOTIFICATION = [...STARTUP, `<${encodeMessage('A', '\0\0\0\x01orders\0paid\0')}`];

test.each<[string, string | undefined, string[]]>([
  ['SELECT stock', 'read', sql('select extract(epoch from now()), n from stock')],
  ['SELECT stock', 'read', sql('select a is distinct from b from stock')],
  ['UPDATE stock', 'write', sql('update only stock set n=1')],
  ['SELECT pg_search_documents', 'read', sql('select * from pg_search_documents')],
  ['SELECT pg_type', 'housekeeping', sql('select oid from pg_type')],
  ['CALL debit', 'write', sql('CALL bank.debit(1)')],
  ['SELECT credit', undefined, sql("SELECT credit(current_setting('a'))")],
  ['SELECT version', 'housekeeping', sql('SELECT pg_catalog.version()')],
  ['notification orders', 'read', NOTIFICATION],
  ['BLMPOP l', 'write', redis('BLMPOP 0.01 1 l LEFT')],
  ['LMPOP l', 'write', redis('LMPOP 1 l LEFT')],
  ['ZMPOP z', 'write', redis('ZMPOP 1 z MIN')],
  ['XGROUP s', 'write', redis('XGROUP CREATE s g $')],
  ...'LPUSHX HSETEX DELEX XACKDEL SUNIONSTORE ZRANGESTORE GEOADD'
    .split(' ')
    .map((name): [string, string, string[]] => [`${name} k`, 'write', redis(`${name} k x`)]),
  ['SET oauth2:state', 'write', redis('SET oauth2:state x')],
  ['SET *:cart', 'write', redis('SET user2:cart x')],
  ['message news', 'read', pushed('pmessage n* news hello')],
  ['PUB orders.OrderPaymentAuthorized', 'write', nats('orders.OrderPaymentAuthorized')],
  ['PUB orders.*', 'write', nats('orders.xKQbTRfzLLpWmaHHdYcEoV')],
  ['PUB $JS.API.STREAM.CREATE.S', 'write', nats('$JS.API.STREAM.CREATE.S')],
  ['PUB $JS.API.CONSUMER.CREATE.S.c', 'write', nats('$JS.API.CONSUMER.CREATE.S.c', '{"durable_name":"c"}')],
  ['PUB $JS.API.CONSUMER.CREATE.S.c', 'housekeeping', nats('$JS.API.CONSUMER.CREATE.S.c', '{}')],
])('labels %s, with the role %s', (label, role, segments) => {
  const exchange = decodeSegments(segments).at(-1)!;
  expect([exchange.label, exchange.role]).toEqual([label, role]);
  expect(matchesExchange(exchange.message!, { ...exchange, message: '', label: '' })).toBe(true);
});

test.each<[text: string, matches: boolean, segments: string[]]>([
  ['INSERT INTO log', true, sql('INSERT INTO "public"."log" VALUES (1)')],
  ['INSERT INTO audit.log', false, sql('INSERT INTO "public"."log" VALUES (1)')],
  ['SELECT * FROM stock', true, sql('SELECT "public"."stock"."n" FROM "public"."stock"')],
  ['UPDATE stock', true, sql('UPDATE "public"."stock" SET n = 1')],
  ['update stock', true, sql('UPDATE "public"."stock" SET n = 1')],
  ['UPDATE stock SET', true, sql('UPDATE "public"."stock" SET n = 1')],
  ['COMMIT', true, sql('delete from t; end')],
  ['COMMIT', false, sql('DO $$ BEGIN NULL; END; $$')],
  ['SELECT now', false, sql('select extract(epoch from now()), n from stock')],
  ['SELECT stock', true, sql('select extract(epoch from now()), n from stock')],
  ['notification orders', true, NOTIFICATION],
  ['message news', true, pushed('message news hello')],
  ['LMPOP l', true, redis('LMPOP 1 l LEFT')],
  ['LMPOP *', true, redis('LMPOP 1 l LEFT')],
  ['EVALSHA *:state', true, redis('EVALSHA abc 1 oauth2:state')],
  ['EVALSHA oauth2:state', true, redis('EVALSHA abc 1 oauth2:state')],
  ['KV put b', false, nats('$KV.b.oauth2')],
])('whether "%s" matches is %s', (text, matches, segments) => {
  const [client, server] = createLiveDecoders(1, 'a', 'b', { now: () => 0 });
  const written = segments.flatMap((one) =>
    (one[0] === '>' ? client : server).write(Buffer.from(one.slice(1), 'latin1')),
  );
  expect(matchesExchange(text, written.at(-1)!.message.exchange)).toBe(matches);
});

test('the details of a very long statement keep its condition, and lose only columns', () => {
  const columns = Array.from({ length: 300 }, (_, i) => `"users"."attribute_${i}"`).join(', ');
  const { details } = decodeSegments(sql(`SELECT ${columns} FROM users WHERE password = 'hunter2' FOR UPDATE`)).at(-1)!;
  expect(details).toMatch(
    /^SELECT "users"."attribute_0", .*\d", …, "users.* FROM users WHERE password = '\*\*\*' FOR UPDATE$/,
  );
  expect(details!.length).toBeLessThan(3000);
});
