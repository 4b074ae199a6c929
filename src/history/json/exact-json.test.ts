import { parseExactNumber } from '../../support/exact-numbers.js';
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
  ['0.30000000000000004', 0.30000000000000004],
  ['0.10000000000000001', 0.1],
  ['0.100000000000000000000', 0.1],
  ['0.1000000000000000010', parseExactNumber('0.100000000000000001')],
  ['1.000000000000000e-999999999', 0],
  ['{"$integer":"9007199254740993"}', 9007199254740993n],
])('%s has one form', (text, value) => {
  expect(parseExactJson(text)).toBe(value);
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
