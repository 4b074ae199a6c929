import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { compileShape, matchesShape } from './body-shape.js';

const accepts = (schema: object, text: string) => matchesShape(compileShape(schema), Buffer.from(`${text},`), 0);

const key = fc.constantFrom('a', 'b', 'ab', 'ä');
const scalar = fc.constantFrom<unknown>(null, true, false, -1, 0, 1, 2, '', 'a', 'ab', '👋');
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    scalar,
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(key, tie('value'), { noNullPrototype: true }),
  ),
}));
const size = fc.nat(2);
const type = fc.constantFrom('object', 'array', 'string', 'number', 'integer', 'boolean', 'null');
const allOptional = { requiredKeys: [] };
const { schema } = fc.letrec<{ schema: object; part: object | boolean }>((tie) => ({
  part: fc.oneof(fc.boolean(), tie('schema'), tie('schema')),
  schema: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.record({ type: fc.oneof(type, fc.uniqueArray(type, { minLength: 1 })), description: fc.constant('x') }),
    fc.record({ enum: fc.uniqueArray(scalar, { minLength: 1 }) }),
    fc.record({ const: scalar }),
    fc.record(
      { minimum: size, maximum: size, minLength: fc.nat(1), pattern: fc.constantFrom('^a', 'b$') },
      allOptional,
    ),
    fc.record({ items: tie('part'), minItems: size, maxItems: size }, allOptional),
    fc.record(
      { properties: fc.dictionary(key, tie('part')), additionalProperties: tie('part'), required: fc.uniqueArray(key) },
      allOptional,
    ),
  ),
}));

test('agrees with Ajv on supported schemas, with or without whitespace', async () => {
  const counts = { yes: 0, no: 0 };
  await fc.assert(
    fc.property(schema, fc.array(value, { minLength: 10, maxLength: 20 }), (testSchema, values) => {
      const validate = new Ajv({ strict: false, meta: false, validateSchema: false }).compile(testSchema);
      for (const body of values) {
        const isValid = validate(body);
        counts[isValid ? 'yes' : 'no']++;
        const spaced = JSON.stringify(body, null, 1).replaceAll('\n', ' ').replace(/[:,]/g, ' $&');
        expect([JSON.stringify(body), spaced].map((text) => accepts(testSchema, text))).toEqual([isValid, isValid]);
      }
    }),
    { seed: 1, numRuns: 500 },
  );
  expect(Math.min(counts.yes, counts.no)).toBeGreaterThan(1000);
});

const manyKeys = Array.from({ length: 33 }, (_, k) => `k${k}`);

test.each<[string, object, string]>([
  ['an unsupported keyword', { not: { const: 1 } }, '1'],
  ['a tuple schema', { items: [{ const: 1 }] }, '[2]'],
  ['a minLength that requires counting characters', { minLength: 2 }, '"👋"'],
  ['both enum and const', { enum: [1], const: 2 }, '2'],
  [
    'more required keys than the bit set holds',
    { required: manyKeys },
    JSON.stringify(Object.fromEntries(manyKeys.slice(1).map((k) => [k, 0]))),
  ],
  ['an escaped key', { properties: { a: { const: 1 } } }, '{"\\u0061":2}'],
  ['an escaped string under a pattern', { pattern: '^.{2}$' }, '"\\n"'],
  ['a duplicate key whose second value is invalid', { properties: { a: { const: 1 } } }, '{"a":1,"a":2}'],
  ['a nested fraction', {}, '{"a":[{"b":0.5}]}'],
  ['an unsafe integer', { type: 'integer' }, '9007199254740992'],
  ['a negative unsafe integer', {}, '-9007199254740992'],
])('does not match with %s', (_, testSchema, text) => {
  expect(accepts(testSchema, text)).toBe(false);
});
