import * as fc from 'fast-check';
import { parseExactJson } from './exact-json.js';
import { encodeKeys, findFields, parseFourDigits, parseIntegerAt, parseValueAt } from './field-scanner.js';
import { createNameInterner } from './interner.js';

const KEYS = ['a', 'at', 'ä', 'seen'];

test('finds the same field values as the parser in any object', async () => {
  const key = fc.oneof(fc.constantFrom(...KEYS, 'a"', '\\'), fc.string({ maxLength: 3 }));
  const value = fc.oneof(
    fc.integer(),
    fc.constantFrom('}', '"', '\\', ',"a":1', null, -0.5, 2 ** 53, 1 - 2 ** 53),
    fc.jsonValue(),
  );
  const offsets = new Int32Array(KEYS.length);
  await fc.assert(
    fc.property(fc.array(fc.tuple(key, value)), fc.constantFrom('', ' ', '\t'), (fields, indent) => {
      const object = Object.fromEntries(fields);
      const text = JSON.stringify(object, null, indent);
      const bytes = Buffer.from(`,${text},`);
      findFields(bytes, 1, encodeKeys(...KEYS), offsets);
      const parsed = parseExactJson(text);
      const expected = KEYS.map((name) => (Object.hasOwn(parsed, name) ? parsed[name] : undefined));
      expect(Array.from(offsets, (offset) => parseValueAt(bytes, offset))).toEqual(expected);
      const integers = expected.map((field) => (Number.isSafeInteger(field) ? field : Number.NaN));
      expect(Array.from(offsets, (offset) => parseIntegerAt(bytes, offset))).toEqual(integers);
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test('the name interner gives a name the same ID with or without escapes', () => {
  const escaped = (name: string) =>
    `"${name.replace(/./gs, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`)}"`;
  const texts = ['', 'n1', 'n10', 'Zoë', 'a"b', '\\', '\n', '\ud800', '\ufffd', '😀'];
  const many = Array.from({ length: 500 }, (_, n) => `name-${n}`);
  const names = createNameInterner();
  const numbers = (serialize: (name: string) => string) =>
    [...texts, ...many].map((name) => names.at(Buffer.from(`[${serialize(name)}]`), 1));
  const inOrder = [...texts, ...many].map((_, n) => n);
  expect(numbers(escaped)).toEqual(inOrder);
  expect(numbers(JSON.stringify)).toEqual(inOrder);
  expect(names.list).toEqual([...texts, ...many]);
  expect(names.at(Buffer.from('[1]'), 1)).toBe(-1);
});

test('parseFourDigits parses every four-digit number and rejects other bytes', () => {
  const read = (bytes: Buffer) => parseFourDigits(bytes.readInt32LE());
  const all = Array.from({ length: 10_000 }, (_, number) => number);
  expect(all.map((number) => read(Buffer.from(String(number).padStart(4, '0'))))).toEqual(all);
  const others = all.slice(0, 256).filter((byte) => byte < 48 || byte > 57);
  for (const digits of ['0000', '9999'])
    for (const offset of [0, 1, 2, 3])
      expect(others.filter((byte) => read(Buffer.from(digits).fill(byte, offset, offset + 1)) !== -1)).toEqual([]);
});
