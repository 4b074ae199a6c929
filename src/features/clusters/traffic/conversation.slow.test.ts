import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { decodeSegments, summarizeExchange } from '../../../../test/support/decode-segments.js';
import { expectGolden } from '../../../../test/support/golden.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { addSecrets } from '../../../support/secrets/redact.js';
import { matchesExchange } from './protocols.js';
import { parseTraffic, serializeTraffic } from './traffic-file.js';

const TESTDATA = join(PACKAGE_ROOT, 'src/features/clusters/traffic/testdata');
/** Each file has the connections of a real client to a real server. All its secrets begin with `hunter2`. */
const CLIENTS = [
  'fetch',
  'curl',
  'pg',
  'psql',
  'psycopg',
  'asyncpg',
  'pgx',
  'jdbc',
  'ioredis',
  'redis-cli',
  'nats',
  'nats-io',
  'nats-py',
  'nats-go',
];
const readRecording = (client: string): string[][] =>
  JSON.parse(readFileSync(join(TESTDATA, `${client}.json`), 'utf8'));
const CONNECTIONS = CLIENTS.flatMap(readRecording);
const summarize = (...segments: string[]) => decodeSegments(segments).map(summarizeExchange);

const cutter = fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1 }).map((sizes) => {
  let cuts = 0;
  return () => sizes[cuts++ % sizes.length]!;
});

describe('recordings of real clients', () => {
  test('are decoded, without their secrets', () => {
    const decoded = CLIENTS.map((client) => readRecording(client).flatMap((segments) => decodeSegments(segments)));
    const sections = decoded.map((exchanges, i) =>
      [`# ${CLIENTS[i]}`, ...exchanges.map(summarizeExchange), ''].join('\n'),
    );
    expectGolden(join(TESTDATA, 'decoded.txt'), sections.join('\n'));
    expect(JSON.stringify(decoded)).not.toContain('hunter2');
  });

  test('name each kind of request with a text that matches it', () => {
    const named = CONNECTIONS.flatMap((segments) => decodeSegments(segments)).filter(({ message }) => message);
    const kinds = new Set(named.map(({ label, message }) => `${label}: ${message}\n`));
    expectGolden(join(TESTDATA, 'kinds.txt'), [...kinds].join(''));
    expect(named.filter((one) => !matchesExchange(one.message!, { ...one, message: '', label: '' }))).toEqual([]);
  });

  test('give the same exchanges when they are cut at every place', () => {
    for (const segments of CONNECTIONS)
      expect(decodeSegments(segments, { nextSize: () => 1 })).toEqual(decodeSegments(segments));
  });

  test('give the same valid exchanges however they are cut, even after damage', async () => {
    const inserted = fc.oneof(
      fc.constantFrom('', '\xff\xff\xff\x7f', '\0', '\r\n', '99999999999'),
      fc.string({ unit: 'binary-ascii' }),
    );
    const edit = fc.record({ segment: fc.nat(), at: fc.nat(), removed: fc.nat(4), inserted, isInPlace: fc.boolean() });
    await fc.assert(
      fc.property(
        fc.constantFrom(...CONNECTIONS),
        fc.array(edit, { maxLength: 5 }),
        cutter,
        (original, edits, nextSize) => {
          const segments = [...original];
          for (const { segment, at, removed, inserted, isInPlace } of edits) {
            const text = segments[segment % segments.length]!;
            const start = 1 + (at % text.length);
            segments[segment % segments.length] =
              text.slice(0, start) + inserted + text.slice(start + (isInPlace ? inserted.length : removed));
          }
          const traffic = { exchanges: decodeSegments(segments).sort((a, b) => a.start - b.start), omitted: 0 };
          expect(decodeSegments(segments, { nextSize }).sort((a, b) => a.start - b.start)).toEqual(traffic.exchanges);
          expect(parseTraffic(serializeTraffic(traffic))).toEqual(traffic);
        },
      ),
      { seed: 1, numRuns: 500 },
    );
  });
});

describe('HTTP', () => {
  test('matches pipelined requests with their responses, and times both', () => {
    const requests = '>GET /a HTTP/1.1\r\n\r\nPUT /b HTTP/1.1\r\nContent-Length: 2\r\n\r\nx';
    const responses = [
      '<HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\na',
      '<HTTP/1.1 500 Oops\r\n\r\nuntil',
      '< the end',
    ];
    expect(decodeSegments([requests, '>y', ...responses])).toMatchObject([
      { request: 'GET /a', reply: '200 a', outcome: 'ok', start: 0, arrival: 1, replied: 2e6, end: 2e6 + 1 },
      { request: 'PUT /b xy', reply: '500 until the end', outcome: 'error', start: 0, arrival: 1e6 + 1, end: 4e6 + 1 },
    ]);
  });

  test('shows sizes after an upgrade', () => {
    expect(
      summarize('>GET /ws HTTP/1.1\r\n\r\n', '<HTTP/1.1 101 Switching\r\n\r\n\x81\0', '>\x81\x01a', '<\x81\0'),
    ).toEqual(['http read ok: GET /ws => 101', 'tcp - sent: 2 bytes', 'tcp - ok: 3 bytes => 2 bytes']);
  });

  test('does not count a response that breaks off as an answer', () => {
    expect(
      summarize('>GET /a HTTP/1.1\r\n\r\n', '<HTTP/1.1 200 OK\r\nContent-Length: 999999999999\r\n\r\nsome'),
    ).toEqual(['http read unanswered: GET /a => 200 some (incomplete)']);
  });
});

describe('streams that cannot be decoded', () => {
  const sslRequest = '>\0\0\0\x08\x04\xd2\x16\x2f';
  test.each([
    ['TLS', ['>\x16\x03\x01a', '>b', '<\x16\x03\x03'], ['tls - ok: 5 bytes => 3 bytes']],
    ['HTTP/2', ['>PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', '<\0\0\0\x04'], ['tcp - ok: 24 bytes => 4 bytes']],
    ['a server that speaks first', ['<hello', '>hi', '<ok'], ['tcp - sent: 5 bytes', 'tcp - ok: 2 bytes => 2 bytes']],
    [
      'PostgreSQL with TLS',
      [sslRequest, '<S', '>\x16\x03', '<\x16'],
      ['postgresql housekeeping ok: SSL request => accepted', 'tls - ok: 2 bytes => 1 byte'],
    ],
    ['NATS with TLS', ['<INFO {}\r\n', '>\x16\x03'], ['nats housekeeping sent: INFO', 'tls - sent: 2 bytes']],
    [
      'a reply in another protocol',
      ['>get a\r\nget b\r\n', '<END\r\n'],
      ['redis read ok: GET a => 5 bytes', 'redis read sent: GET b'],
    ],
    ['a huge declared length', ['>*1\r\n$999999999999999\r\nabc'], ['redis - sent: 25 bytes (incomplete)']],
    ['endless nesting', ['>PING\r\n', `<${'*1\r\n'.repeat(20_000)}`], ['redis housekeeping ok: PING => 80,000 bytes']],
  ])('show their sizes: %s', (_, segments, expected) => expect(summarize(...segments)).toEqual(expected));

  test('a large value in tiny segments is passed over', () => {
    const segments = [`>*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200000\r\n${'x'.repeat(200_000)}\r\n`, '<+OK\r\n'];
    expect(decodeSegments(segments, { nextSize: () => 1 })).toMatchObject([
      { request: `SET k ${'x'.repeat(119)}…`, reply: 'OK' },
    ]);
  });
});

test('a secret is masked before the text is cut', () => {
  const secret = `${'S'.repeat(150)}\n${'S'.repeat(149)}`;
  const http = [`>POST /a HTTP/1.1\r\nContent-Length: 2100\r\n\r\n${'x'.repeat(1800)}${secret}`];
  const redis = [`>*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$301\r\nx${secret}\r\n`];
  const short = [`>POST /a HTTP/1.1\r\nContent-Length: 301\r\n\r\nx${secret}`];
  addSecrets([{ value: secret }]);
  for (const segments of [http, redis, short])
    expect(JSON.stringify(decodeSegments(segments))).toMatch(/^(?!.*SS).*x\*\*\*/);
});

test('a traffic file of version 1 is read, with the fields that reports need', () => {
  const { exchanges, omitted } = parseTraffic(readFileSync(join(TESTDATA, 'version-1.jsonl'), 'utf8'))!;
  expect([exchanges.length, omitted]).toEqual([28, 0]);
  expect(exchanges.filter(({ content }) => content === 'pay {}').map(({ request }) => request)).toEqual([
    'PUB pay {}',
    'MSG pay {}',
  ]);
  expect(exchanges.at(-1)).toMatchObject({ request: 'SELECT count(*) FROM t', resources: ['t'] });
});
