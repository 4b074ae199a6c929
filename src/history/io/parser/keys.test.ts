import * as keys from './keys.js';

test('each key constant equals the index of its key in EVENT_KEYS', () => {
  const { EVENT_KEYS } = keys;
  const constants = Object.entries(keys).flatMap(([name, value]) => (typeof value === 'number' ? [[name, value]] : []));
  const expected = EVENT_KEYS.map((key, at) => [key.replace(/[A-Z]/g, (c) => `_${c}`).toUpperCase(), at]);
  const others = [
    ['FIRST_NAME_KEY', EVENT_KEYS.indexOf('v')],
    ['KEY_LOOKAHEAD', 13],
  ];
  const sorted = (list: unknown[][]) => list.map((pair) => pair.join()).sort();
  expect(sorted(constants)).toEqual(sorted([...expected.filter(([name]) => name !== 'COPY'), ...others]));
});

test('matchEventKey recognizes every key and rejects near misses', () => {
  const at = (text: string) => {
    const bytes = Buffer.from(text.padEnd(40));
    return keys.matchEventKey(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), 0);
  };
  expect(keys.EVENT_KEYS.map((key) => at(`"${key}":1`))).toEqual(keys.EVENT_KEYS.map((_, n) => n));
  const nearMisses = keys.EVENT_KEYS.flatMap((key) => [
    `"${key}" :1`,
    `"${key}zz":1`,
    `"${key.slice(1)}":1`,
    `x${key}":1`,
    `"${key}";1`,
  ]);
  expect(nearMisses.filter((text) => at(text) !== -1)).toEqual([]);
});
