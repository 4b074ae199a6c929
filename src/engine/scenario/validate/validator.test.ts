import type { FieldError, FieldPath } from './field-error.js';
import { createSchemaValidator } from './validator.js';

/** Systems, faults and checkers may use any JSON Schema feature, so every kind of violation must produce an error. */
function find(schema: object, value: unknown, fractions: Record<string, string> = {}): FieldError[] {
  return createSchemaValidator(schema as Record<string, unknown>).find(
    value,
    (path: FieldPath) => fractions[path.join('.')],
  );
}

test('a valid value has no errors', () => {
  expect(find({ type: 'object', properties: { a: { type: 'integer' } } }, { a: 1 })).toEqual([]);
});

test.each<[string, object, unknown, FieldError[]]>([
  [
    'a value that matches two alternatives of oneOf',
    { oneOf: [{ type: 'integer' }, { type: 'number' }] },
    3,
    [{ path: [], message: 'the scenario cannot be 3', expected: 'an integer or a number' }],
  ],
  [
    'an alternative without a type',
    { properties: { a: { anyOf: [{ minimum: 5 }, { type: 'string' }] } } },
    { a: 3 },
    [{ path: ['a'], message: 'a cannot be 3', expected: 'a string' }],
  ],
  [
    'a keyword without a custom message',
    { properties: { a: { type: 'string', minLength: 3 } } },
    { a: 'x' },
    [{ path: ['a'], message: 'a must NOT have fewer than 3 characters' }],
  ],
  [
    'a constant',
    { properties: { a: { const: 'yes' } } },
    { a: 'yess' },
    [{ path: ['a'], message: 'a cannot be "yess"', expected: 'yes', nearest: 'yes' }],
  ],
  [
    'an enumeration of numbers',
    { properties: { a: { enum: [1, 2] } } },
    { a: 3 },
    [{ path: ['a'], message: 'a cannot be 3', expected: 'one of 1 or 2' }],
  ],
  [
    'keys with slashes and tildes',
    { properties: { 'a/b~c': { items: { type: 'integer' } } } },
    { 'a/b~c': [1, 'x'] },
    [{ path: ['a/b~c', 1], message: 'a/b~c cannot contain "x"', expected: 'an integer' }],
  ],
  [
    'nested unions',
    { properties: { a: { anyOf: [{ type: 'array', items: { anyOf: [{ type: 'integer' }, { enum: ['x'] }] } }] } } },
    { a: [1, 'y', 'x', null] },
    [
      { path: ['a', 1], message: 'a cannot be "y"', expected: 'x' },
      { path: ['a', 3], message: 'a cannot contain empty', expected: 'an integer or x' },
    ],
  ],
])('reports %s', (_name, schema, value, expected) => {
  expect(find(schema, value)).toEqual(expected);
});

test('rejects an integer written as a float', () => {
  const schema = {
    properties: { a: { anyOf: [{ type: 'array', items: { type: 'integer' } }] }, b: { type: 'number' } },
  };
  expect(find(schema, { a: [1, 2], b: 3 }, { 'a.1': '2.0', b: '3.0' })).toEqual([
    { path: ['a', 1], message: '2.0 is not written as an integer', expected: '2' },
  ]);
});
