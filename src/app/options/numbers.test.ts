import { parseEventRange, parseIntegerFlag } from './numbers.js';

test('parses safe integers and rejects everything else', () => {
  expect(parseIntegerFlag('--seed', '0', 0)).toBe(0);
  expect(parseIntegerFlag('--seed', '9007199254740991', 0)).toBe(Number.MAX_SAFE_INTEGER);
  for (const text of ['', '-1', '1.5', '1e3', '0x10', ' 7', 'seven'])
    expect(() => parseIntegerFlag('--seed', text, 0)).toThrow('--seed must be an integer of at least 0, but got ');
  expect(() => parseIntegerFlag('--seed', '9007199254740992', 0)).toThrow('from 0 to 9007199254740991');
  expect(() => parseIntegerFlag('--violation', '0', 1)).toThrow('of at least 1, but got 0.');
});

test('parses event ranges and rejects malformed or reversed ones', () => {
  expect(
    ['120..140', '#120..#140', '120..', '..140', '120', '3'].map((text) => parseEventRange('--events', text)),
  ).toEqual([
    [120, 140],
    [120, 140],
    [120, Number.MAX_SAFE_INTEGER],
    [0, 140],
    [110, 130],
    [0, 13],
  ]);
  for (const text of ['', '..', 'a..b', '1...2', '1-2', '-1..2', '1..2..3'])
    expect(() => parseEventRange('--events', text)).toThrow('must be a range such as 120..140');
  expect(() => parseEventRange('--events', '140..120')).toThrow('is reversed');
});
