import { MAX_PAYLOAD } from '../payload.js';
import { formatInputLine } from './input-line.js';
import { createStdoutReader } from './stdout-reader.js';

/** Returns a description of each line in the chunks. */
function read(...chunks: (string | Buffer)[]): string[] {
  const found: string[] = [];
  const reader = createStdoutReader('n1', ({ to, payload, order }) =>
    found.push(order.oversized ?? order.malformed ?? `${to ?? 'event'} ${order.seen ?? '-'} ${Buffer.from(payload)}`),
  );
  for (const chunk of chunks) reader.read(Buffer.from(chunk));
  return found;
}

const MESSAGE = '{"src":"n1","dest":"n2","body":{"n":18446744073709551617,"text":"é"}}';

test('reads lines that are split at any byte, with a BOM, CRLF and blank lines', () => {
  const bytes = Buffer.from(`\ufeff${MESSAGE}\r\n\r\n\n{"kind":"enter","seen":3}\n`);
  for (let at = 0; at <= bytes.length; at++)
    expect(read(bytes.subarray(0, at), bytes.subarray(at))).toEqual([
      `n2 - ${MESSAGE}`,
      'event 3 {"kind":"enter","seen":3}',
    ]);
});

test('removes `seen` and `id` from a message, and keeps the bytes of its body', () => {
  expect(read(`{"id":4,"seen":4,${MESSAGE.slice(1)}\n`)).toEqual([`n2 4 ${MESSAGE}`]);
});

test.each([
  ['got \u001b[31m3', '`got  [31m3` on stdout is not a JSON object'],
  ['  "src": "n1",', 'is only part of a JSON value'],
  ["{'src': 'n1'}", 'needs double quotes'],
  ['{"kind":"a"}{"kind":"b"}', 'holds several JSON values'],
  ['{"kind":"a","seen":"4"}', 'has a "seen" that is not an integer'],
  ['{"n": NaN}', 'is not valid JSON'],
  ['{"type":"init_ok"}', 'has no "dest"'],
  ['{"dest":2,"body":{}}', 'is not the name of a node or client'],
])('explains the line %j', (line, explanation) => {
  expect(read(`${line}\n`)).toEqual([expect.stringContaining(explanation)]);
});

test('stops at an overlong line', () => {
  const long = 'x'.repeat(MAX_PAYLOAD);
  expect(read(long, long, long, `\n${MESSAGE}\n`)).toEqual([expect.stringContaining('without a line feed')]);
});

test('stops at a flood of blank lines', () => {
  expect(read('\n'.repeat(2 ** 20 + 5), `${MESSAGE}\n`)).toEqual(['too many blank lines on stdout']);
});

test('a delivery is one line with an id, and keeps large integers', () => {
  const line = formatInputLine(7, Buffer.from('{"body":\r\n{"n":18446744073709551617}}\n'));
  expect(line.toString()).toBe('{"body":  {"n":18446744073709551617},"id":7}\n');
});
