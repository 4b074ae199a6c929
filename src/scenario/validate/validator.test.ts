import * as fc from 'fast-check';
import { createAjv } from '../../support/data/schema-fast-path.js';
import type { FieldError, FieldPath } from './field-error.js';
import { withSuggestion } from './field-error.js';
import { createSchemaValidator } from './validator.js';

/** Systems, faults and checkers may use any JSON Schema feature, so every kind of violation must produce an error. */
function find(schema: object, value: unknown, fractions: Record<string, string> = {}): FieldError[] {
  return createSchemaValidator(schema as Record<string, unknown>)
    .find(value, (path: FieldPath) => fractions[path.join('.')])
    .map(withSuggestion)
    .map(({ schema: _schema, ...error }) => error);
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
    { properties: { a: { type: 'integer', multipleOf: 3 } } },
    { a: 4 },
    [{ path: ['a'], message: 'a must be multiple of 3' }],
  ],
  [
    'several missing keys',
    { required: ['a', 'b'], properties: { a: { type: 'integer' }, b: { type: 'boolean' } } },
    {},
    [{ path: [], message: '"a" and "b" are missing', expected: 'a: an integer; b: true or false' }],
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

test.each<object>([
  { type: 'integer', nullable: true, exclusiveMinimum: 0, exclusiveMaximum: 3 },
  { items: [{ type: 'integer' }, { maxLength: 1 }], additionalItems: false, uniqueItems: true },
  { items: [{ type: 'integer' }], additionalItems: { type: 'string' } },
  { contains: { const: 1 } },
  { properties: { a: false, b: true }, patternProperties: { '^a': { minLength: 2 } }, maxProperties: 1 },
  { properties: { a: { enum: [[1], {}] } }, additionalProperties: { type: 'string' }, dependencies: { a: ['b'] } },
  { propertyNames: { maxLength: 1 }, not: { required: ['a'] }, 'x-note': 'ignored' },
  { oneOf: [{ type: 'number' }, { minimum: 2 }], allOf: [{ anyOf: [{ maximum: 2 }, { multipleOf: 3 }] }] },
  JSON.parse('{"if": {"type": "array"}, "then": {"minItems": 2}, "else": {"pattern": "^a"}}'),
])('accepts the same values as Ajv for %j', async (schema) => {
  const isValid = createAjv({ strict: false }).compile(schema);
  const scalar = fc.constantFrom(null, true, 0, 1, 2, 2.5, 3, Infinity, 'a', 'bb', [1], {});
  const list = fc.array(scalar, { maxLength: 3 });
  const map = fc.dictionary(fc.constantFrom('a', 'b', 'ab'), scalar, { noNullPrototype: true });
  const validator = createSchemaValidator(schema as Record<string, unknown>);
  await fc.assert(
    fc.property(fc.oneof(scalar, list, map), (value) => {
      expect(validator.find(value, () => undefined).length === 0).toBe(isValid(value));
    }),
    { seed: 1, numRuns: 200 },
  );
});
