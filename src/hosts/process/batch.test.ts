import { createBatcher, formatBatchLine, joinMessages, MAX_BATCH_LINES, parseBatch } from './batch.js';

function parse(text: string) {
  const lines: Record<string, unknown>[] = [];
  parseBatch(Buffer.from(text), (dest, payload, order) =>
    lines.push({ dest, json: Buffer.from(payload).toString(), ...order }),
  );
  return lines;
}

test('parses messages and events, with or without order evidence and a final line feed', () => {
  expect(parse(`${formatBatchLine('.', 1, undefined, '{"kind": "é"}')}n2 - 7 {}`)).toEqual([
    { dest: '.', json: '{"kind": "é"}', seq: 1 },
    { dest: 'n2', json: '{}', seen: 7 },
  ]);
});

test.each(['x', '-1', '1.5', '2147483648'])('reads the invalid number %s as NaN, like an invalid header', (text) => {
  expect(parse(`n2 ${text} ${text} {}`)).toEqual([{ dest: 'n2', json: '{}', seq: Number.NaN, seen: Number.NaN }]);
});

test.each([
  '',
  '{"kind": "enter", "request": 1}',
  'n2 1 {}',
  ' 1 1 {}',
  'n2  1 {}',
  'né 1 1 {}',
  `${'n'.repeat(33)} 1 1 {}`,
])('marks the line %j as malformed and continues with the next', (line) => {
  expect(parse(`${line}\nn2 2 0 {}\n`)).toEqual([
    { dest: '.', json: line, malformed: 'line 1 of a batch does not have the form "DEST SEQ SEEN JSON"' },
    { dest: 'n2', json: '{}', seq: 2, seen: 0 },
  ]);
});

test('an empty batch and the lines beyond the limit each count as one malformed publication', () => {
  expect(parse('')).toEqual([expect.objectContaining({ malformed: expect.any(String) })]);
  const lines = parse('. - - {}\n'.repeat(MAX_BATCH_LINES + 5));
  expect(lines.findIndex((line) => 'malformed' in line)).toBe(MAX_BATCH_LINES);
  expect(lines).toHaveLength(MAX_BATCH_LINES + 1);
});

test('joins messages into a JSON array', () => {
  expect(JSON.parse(joinMessages([Buffer.from('{"a":1}\n'), Buffer.from('{}')]).toString())).toEqual([{ a: 1 }, {}]);
});

test("sends a turn's items in order, in batches that fit the broker's limit", async () => {
  const batches: number[][] = [];
  const batcher = createBatcher<number>(1000, (items) => batches.push(items));
  for (const size of [400, 401, 402, 2000, 1, 2]) batcher.add(size, size);
  await new Promise(setImmediate);
  expect(batches).toEqual([[400, 401], [402], [2000], [1, 2]]);
});
