import * as fc from 'fast-check';
import { parseExactNumber, reviveExactNumber } from '../../support/exact-numbers.js';
import { canonicalJson, parseExactJson } from './exact-json.js';
import { createLazyJson, lazyJsonText } from './lazy-json.js';

test.each([
  '9007199254740991',
  '9007199254740993',
  '-9007199254740993',
  '[18446744073709551615,{"a":123456789012345678901234567890}]',
  '{"a\\"9007199254740993":"\\\\","b":"9007199254740993"}',
  '0.1234567890123456',
  '["→",1700000000.123456789,-0.123456789012345678901]',
  '{"$integer":"1,2"}',
  '{"__proto__":1}',
])('%s keeps its digits', (text) => {
  expect([JSON.stringify(parseExactJson(text)), canonicalJson(parseExactJson(text))]).toEqual([text, text]);
});

test.each([
  ['9007199254740991', 9007199254740991],
  ['9007199254740992', 9007199254740992n],
  ['9007199254740993.000', 9007199254740993n],
  ['1.0000000000000000e3', 1000],
  ['1e+16', 10n ** 16n],
  ['1.5E21', 15n * 10n ** 20n],
  ['1e+21', 10n ** 21n],
  ['1.7976931348623157e+308', Number.MAX_VALUE],
  ['0.30000000000000004', 0.30000000000000004],
  ['0.10000000000000001', 0.1],
  ['0.100000000000000000000', 0.1],
  ['0.1000000000000000010', parseExactNumber('0.100000000000000001')],
  ['1.000000000000000e-999999999', 0],
  ['{"$integer":"9007199254740993"}', 9007199254740993n],
])('%s has one form', (text, value) => {
  expect(parseExactJson(text)).toBe(value);
});

/** The digits of a value, and how many of them follow the point. Its last decimal is not 0. */
const decimals = fc
  .tuple(
    fc.oneof(...[3n, 15n, 17n, 30n].map((digits) => fc.bigInt(1n, 10n ** digits))),
    fc.integer({ min: -8, max: 8 }),
  )
  .filter(([digits]) => digits % 10n !== 0n)
  // With 17 digits, it may be what C prints for a shorter decimal, and is then read as that.
  .filter(([digits, scale]) => String(digits).length !== 17 || scale <= 0);

function formatPlain([digits, scale]: [bigint, number]): string {
  if (scale <= 0) return `${digits}${'0'.repeat(-scale)}`;
  const padded = String(digits).padStart(scale + 1, '0');
  return `${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
}

test('a number keeps its digits and has one form, however it is written and wherever it stands', async () => {
  const surroundings = fc.tuple(
    fc.stringMatching(/^[\de.]{0,20}$/),
    fc.constantFrom('', '-'),
    fc.constantFrom('', ' '),
  );
  await fc.assert(
    fc.property(decimals, surroundings, ([digits, scale], [key, sign, space]) => {
      const embed = (number: string) => `{"${key}":${space}[${sign}${number}${space}]}`;
      const plain = formatPlain([digits, scale]);
      const spellings = [plain, `${digits}e${-scale}`, `${digits}.0E${scale > 0 ? '' : '+'}${-scale}`].map(embed);
      const [value] = JSON.parse(spellings[0], reviveExactNumber)[key];
      for (const text of spellings) expect(parseExactJson(text)[key][0]).toBe(value);
      // JavaScript writes smaller decimals with an exponent.
      if (Number(plain) >= 1e-6) expect(lazyJsonText(createLazyJson({ value }))).toBe(`{"value":${sign}${plain}}`);
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test.each([String, Number])("a large integer keeps its digits if the user's toJSON is %p", (convert) => {
  const prototype = Object(BigInt.prototype);
  const { toJSON } = prototype;
  prototype.toJSON = function () {
    return convert(this);
  };
  try {
    const text = '{"ids":[9007199254740993],"time":1700000000.123456789}';
    const value = parseExactJson(text);
    expect([lazyJsonText(createLazyJson(value)), canonicalJson(value)]).toEqual([text, text]);
  } finally {
    prototype.toJSON = toJSON;
  }
});

test('the order of keys does not matter', () => {
  expect(canonicalJson({ b: [{ d: 1, c: 2 }], a: null })).toBe('{"a":null,"b":[{"c":2,"d":1}]}');
});
