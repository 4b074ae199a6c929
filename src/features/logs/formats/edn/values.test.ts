import * as fc from 'fast-check';
import { createTokenTable, formatToken } from '../../../../history/transactions/tokens.js';
import { createEdnLexer } from './lexer.js';
import { readEdnValue } from './values.js';

/** The notations in each row are equal under Clojure's `=`. Values in different rows are not equal. */
const EQUAL_VALUES = [
  ['5', '+5', '5N', '0x5', '0X05', '8r5', '2r101', '05', '10/2', '#_ 7 5', '^:a 5', '^{:a [1]} 5', ';c\n5'],
  ['0', '-0', '+0', '00', '0N', '0x0', '0/7'],
  ['5.0', '5.00', '50e-1', '0.5E+1', '5.'],
  ['5M', '5.0M', '5.00M', '0.5e1M', '50e-1M'],
  ['-0.0', '0.0', '0e9'],
  ['0M', '0.00M', '-0e5M'],
  ['1/2', '2/4', '+3/6'],
  ['-1/2', '-2/4'],
  ['0.5', '5e-1'],
  ['0.5M', '0.50M', '5e-1M'],
  ['-0.025M', '-25e-3M'],
  ['1e40M', '10e39M'],
  ['9007199254740993', '9007199254740993N', '0x20000000000001'],
  ['9007199254740992', '9007199254740992N'],
  ['9007199254740993.0', '9007199254740992.0'],
  ['"5"', '"\\u0035"', '"\\65"'],
  [':a', ' :a ,'],
  ['a', '#_b a'],
  ['"a"', '"\\u0061"', '"\\141"'],
  [':a/b'],
  ['a/b'],
  ['\\a', '\\u0061', '\\o141'],
  ['\\newline', '\\u000a', '\\u000A'],
  ['\\n'],
  ['\\('],
  ['"\n"', '"\\n"'],
  ['"\t\\\\"', '"\\t\\134"'],
  ['"ä\u{1f4b0}"', '"\\u00e4\\ud83d\\udcb0"'],
  ['true'],
  ['"true"'],
  ['##Inf'],
  ['[]', '()', '[#_1]'],
  ['#{}'],
  ['{}', '#:a{}'],
  ['[1 2]', '(1, 2)', '[0x1 2N]', '^:a [1 #_3 2]', '[+1\n2]'],
  ['[2 1]'],
  ['[nil]', '(nil)'],
  ['[[1] "x"]', '([1], "\\170")'],
  ['#{1 2 :a}', '#{:a 2 1}', '#{2,1N :a}'],
  ['{:a 1, :b [2]}', '{:b (2) :a 1N}'],
  ['#{[1] {:a #{1 2}}}', '#{{:a #{2 1}} (1)}'],
  ['{:n/a 1, :m/b 2, :c 3, d 4, n/e 5, "f" 6}', '#:n{:a 1, :m/b 2, :_/c 3, _/d 4, e 5, "f" 6}'],
  ['#inst "2020-01-01"', '#inst "2020-01-01T00:00:00.000-00:00"', '#inst "2020-01-01T02:00:00+02:00"', '#inst"2020"'],
  ['#inst "2020-01-02"'],
  ['"2020-01-01"'],
  ['#uuid "f81D4FAE-7DEC-11d0-a765-00a0c91e6bf6"', '#uuid "f81d4fae-7dec-11d0-a765-00a0c91e6bf6"'],
  ['#{#x 1}', '#{#x 0x1}'],
  ['#{#y 1}'],
  ['#{1}'],
  ['[#x 1]', '(#x 1)'],
  ['[1]'],
  ['{#x :a #y 1}', '{#x :a, #y 1N}'],
  ['{:a #y 1}'],
  ['{#x :a 1}'],
  ['#x 1'],
  ['1'],
  ['#foo.Bar{:x 1, :y 2}', '#foo.Bar {:y 2 :x 1}'],
  ['{:x 1, :y 2}'],
];

function tokensOf(texts: readonly string[], isJson = false) {
  const tokens = createTokenTable();
  const values = texts.map((text) => {
    const bytes = Buffer.from(`${text}\0`);
    const lexer = createEdnLexer(bytes, bytes.length - 1, isJson, tokens);
    const token = readEdnValue(lexer, 'a value');
    expect(text.slice(Buffer.from(bytes.subarray(0, lexer.at)).toString().length).replace(/[\s,]/g, '')).toBe('');
    return token;
  });
  return { tokens, values };
}

test.each(EQUAL_VALUES)('gives equal values the same token: %s', (...notations) => {
  expect(new Set(tokensOf(notations).values).size).toBe(1);
});

test('gives different values different tokens', () => {
  const { values, tokens } = tokensOf(EQUAL_VALUES.map(([first]) => first!));
  const names = values.map((value) => formatToken(tokens, value));
  expect(new Set(values).size).toBe(EQUAL_VALUES.length);
  // They are also formatted differently, except for the symbol a and the string "a".
  expect(new Set(names).size).toBe(EQUAL_VALUES.length - 1);
});

test('reads nil as NaN', () => {
  expect(tokensOf(['nil', '#_1 nil', '^:a nil']).values).toEqual([Number.NaN, Number.NaN, Number.NaN]);
});

test('in JSON, 1 equals 1.0 and the order of keys is ignored', () => {
  const { values } = tokensOf(
    ['1', '1.0', '10e-1', '"1"', '[1.0]', '[1]', '{"a":1,"b":2}', '{ "b": 2.0, "a": 1 }', 'true'],
    true,
  );
  expect(values.map((value) => values.indexOf(value))).toEqual([0, 0, 0, 3, 4, 4, 6, 6, 8]);
});

test.each(['#', '#{1}', '#x 1', '^1', '\\a', ':a', '(1)', 'nil'])('rejects the EDN syntax %s in JSON', (text) => {
  expect(() => tokensOf([text], true)).toThrow('unexpected ');
});

test.each([
  ['1/0', 'unexpected "1/0"'],
  ['5x', 'unexpected "5x"'],
  ['2r12', 'unexpected "2r12"'],
  ['08', 'unexpected "08"'],
  ['1.2.3', 'unexpected "1.2.3"'],
  ['\\bogus', 'unexpected "\\\\bogus"'],
  ['"\\q"', 'string has an invalid escape'],
  ['9'.repeat(2001), 'number is too long (2001 digits)'],
  [`:${'k'.repeat(2 ** 20)}`, 'key or value is too large (1048577 bytes)'],
  [`[${'1 '.repeat(2 ** 20)}]`, 'key or value is too large (2097154 bytes)'],
  [`${'['.repeat(200)}1${']'.repeat(200)}`, 'value is nested more than 100 levels deep'],
  [`${'#a '.repeat(200)}1`, 'value is nested more than 100 levels deep'],
  [`${'^'.repeat(200)}1`, 'too many nested #_ or ^ prefixes'],
  [']', 'unexpected "]"'],
  ['', 'unexpected end of the log'],
  ['{:a}', 'unexpected "}"'],
  ['#:a [1]', 'unexpected "[1]"'],
])('rejects %.20j', (text, problem) => {
  expect(() => tokensOf([text])).toThrow(problem);
});

/** Two different notations of the same value. */
type Pair = readonly [string, string];
const integer = fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).chain((n) => {
  const size = n < 0n ? -n : n;
  const sign = n < 0n ? '-' : '';
  const forms = [
    `${n}`,
    `${n}N`,
    `${sign}0x${size.toString(16)}`,
    `${sign}36r${size.toString(36)}`,
    `${sign}0${size.toString(8)}`,
  ];
  return fc.tuple(fc.constantFrom(...forms), fc.constantFrom(...forms));
});
const text = fc.string({ unit: fc.constantFrom('a', '"', '\\', '\n', ']', 'ä') }).map((s): Pair => {
  const escaped = [...s].map((c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`).join('');
  return [JSON.stringify(s), `"${escaped}"`];
});
const leaf: fc.Arbitrary<Pair> = fc.oneof(integer, text, fc.constantFrom<Pair>([':k', ' :k'], ['nil', ',nil']));
const valuePair = fc.letrec<{ any: Pair }>((tie) => {
  const many = fc.array(tie('any'), { maxLength: 4 });
  return {
    any: fc.oneof(
      { depthSize: 'small' },
      leaf,
      many.map(
        (pairs): Pair => [`[${pairs.map(([a]) => a).join(' ')}]`, `(${pairs.map(([, b]) => `#_x ${b}`).join(',')} )`],
      ),
      many.map((pairs): Pair => {
        const a = pairs.map(([one], k) => `:k${k} ${one}`);
        const b = pairs.map(([, one], k) => `^:m :k${k} ${one}`).reverse();
        return [`{${a.join(' ')}}`, `{${b.join('\n')}}`];
      }),
      tie('any').map(([a, b]): Pair => [`#t ${a}`, `#t\n${b}`]),
      tie('any').map(([a, b]): Pair => [`#{0.5 ${a}}`, `#{${b} 5e-1}`]),
    ),
  };
});

test('two notations of a value get the same token, and the formatted token parses back to it', async () => {
  await fc.assert(
    fc.property(valuePair.any!, ([one, other]) => {
      const { values, tokens } = tokensOf([one, other]);
      expect(values[1]).toBe(values[0]);
      if (!Number.isNaN(values[0]!) && !one.startsWith('"')) {
        expect(tokensOf([one, formatToken(tokens, values[0]!)]).values).toEqual([values[0], values[0]]);
      }
    }),
    { seed: 11, numRuns: 300 },
  );
});
