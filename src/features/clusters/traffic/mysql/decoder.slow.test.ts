import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { decodeSegments, summarizeExchange } from '../../../../../test/support/decode-segments.js';
import { expectGolden } from '../../../../../test/support/golden.js';
import { clipWireText } from '../../../../history/secret-fields.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import { createConversation } from '../conversation.js';
import { matchesExchange } from '../protocols.js';
import { formatSql } from '../sql/statement.js';
import { parseTraffic, serializeTraffic } from '../traffic-file.js';
import { parseMysql } from './dialect.js';

const TESTDATA = join(PACKAGE_ROOT, 'src/features/clusters/traffic/mysql/testdata');
/** Each has the connections of a real client to MariaDB 10.11 or MySQL 9.6. All its secrets contain `hunter2`. */
const FILES = readdirSync(TESTDATA)
  .filter((name) => name.endsWith('.json'))
  .sort();
const readRecording = (name: string): string[][] => JSON.parse(readFileSync(join(TESTDATA, name), 'utf8'));
const decodeRecording = (name: string) => readRecording(name).flatMap((segments) => decodeSegments(segments));
const PYMYSQL = readRecording('pymysql.json')[0]!;

test('decodes real clients with their transactions, and without their secrets', () => {
  const lines = FILES.flatMap((name) => [
    `# ${name}`,
    ...decodeRecording(name).map((one) => `[${one.label ?? ''}|${one.transaction ?? ''}] ${summarizeExchange(one)}`),
    '',
  ]);
  expectGolden(join(TESTDATA, 'decoded.txt'), lines.join('\n'));
  expect(JSON.stringify(FILES.map(decodeRecording))).not.toContain('hunter2');
});

test.each([
  ['insert into t (n, password, at) values (?, ?, ?)', 2],
  ['BEGIN', 1],
  ['SELECT * FROM `t`', 1],
  ['UPDATE other', 0],
])('the message %s matches %d statements', (text, count) => {
  expect(decodeRecording('mysql2.json').filter((one) => matchesExchange(text, one))).toHaveLength(count);
});

test.each([`UPDATE "t" SET "password" = 'hunter2'`, 'UPDATE t SET password = TRIM(" " FROM "hunter2")'])(
  'distinguishes names from strings in %s',
  (text) => {
    const sql = parseMysql(text);
    expect(sql.fields.label).toBe('UPDATE t');
    expect(formatSql(sql, [], clipWireText).full).not.toContain('hunter2');
  },
);

test('gives the same valid exchanges however a damaged stream is cut', async () => {
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.constantFrom(...'\0\x01\x17\xfb\xfc\xfe\xff')), {
    maxLength: 5,
  });
  await fc.assert(
    fc.property(fc.constantFrom(...FILES.flatMap(readRecording)), edits, fc.nat(30), (original, changes, size) => {
      const segments = [...original];
      for (const [segment, at, byte] of changes) {
        const text = segments[segment % segments.length]!;
        segments[segment % segments.length] = [...text].with(1 + (at % (text.length - 1)), byte).join('');
      }
      const decode = (cut: number) =>
        decodeSegments(segments, { nextSize: () => cut }).sort((a, b) => a.start - b.start);
      const traffic = { exchanges: decode(Infinity), omitted: 0 };
      expect(decode(size + 1)).toEqual(traffic.exchanges);
      expect(parseTraffic(serializeTraffic(traffic))).toEqual(traffic);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('shows sizes after a request for TLS', () => {
  const greeting = `<\x24\0\0\0\n8.0\0${'\0'.repeat(13)}\0\x0a${'\0'.repeat(16)}`;
  const request = `>\x20\0\0\x01\0\x0a${'\0'.repeat(30)}`;
  expect(decodeSegments([greeting, request, '>\x16\x03', '<\x16']).map(summarizeExchange)).toEqual([
    'tls - ok: 2 bytes => 1 byte',
  ]);
});

test('faults see the statements', () => {
  const labels: unknown[] = [];
  const conversation = createConversation({
    connection: 1,
    client: 'n1',
    server: 'db1',
    clip: clipWireText,
    onMessage: ({ exchange }) => labels.push(exchange.label),
  });
  for (const segment of PYMYSQL) conversation.send(segment[0] === '>', Buffer.from(segment.slice(1), 'latin1'), 0);
  expect(labels).toContain('COMMIT');
});
