import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { isCertainlyValid } from './schema-fast-path.js';

const key = fc.constantFrom('a', 'b', 'ab');
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.constantFrom<unknown>(null, true, 0, 1, 2.5, '', 'a', 'ab', '👋'),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(key, tie('value')),
  ),
}));
const size = fc.nat(2);
const scalar = fc.constantFrom<unknown>(null, true, 1, 'a');
const type = fc.constantFrom('object', 'array', 'string', 'number', 'integer', 'boolean', 'null');

const { schema } = fc.letrec<{ schema: object; branches: object[] }>((tie) => ({
  branches: fc.array(tie('schema'), { minLength: 1, maxLength: 3 }),
  schema: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.record({ type: fc.oneof(type, fc.uniqueArray(type, { minLength: 1 })), title: fc.constant('x') }),
    fc.record({ enum: fc.uniqueArray(scalar, { minLength: 1 }) }),
    fc.record({ const: scalar }),
    fc.record(
      { items: fc.boolean(), properties: fc.dictionary(key, fc.boolean()), not: fc.boolean() },
      { requiredKeys: [] },
    ),
    fc.record(
      { minimum: size, maximum: size, minLength: size, pattern: fc.constantFrom('^a', 'b$') },
      { requiredKeys: [] },
    ),
    fc.record(
      { items: tie('schema'), minItems: size, maxItems: size, uniqueItems: fc.boolean() },
      { requiredKeys: [] },
    ),
    fc.record(
      {
        properties: fc.dictionary(key, tie('schema')),
        patternProperties: fc.dictionary(fc.constantFrom('^a', 'b'), tie('schema')),
        additionalProperties: fc.oneof(fc.boolean(), tie('schema')),
        required: fc.uniqueArray(key),
        minProperties: size,
      },
      { requiredKeys: [] },
    ),
    fc.record({ allOf: tie('branches'), anyOf: tie('branches'), oneOf: tie('branches') }, { requiredKeys: [] }),
    // biome-ignore lint/suspicious/noThenProperty: `then` is a JSON Schema keyword.
    fc.record({ if: tie('schema'), then: tie('schema'), else: tie('schema') }, { requiredKeys: ['if'] }),
    fc.record({ not: tie('schema') }),
    fc.constant({ $ref: '#/$defs/part' }),
  ),
}));

test('agrees with Ajv on supported schemas', async () => {
  const counts = { yes: 0, no: 0 };
  await fc.assert(
    fc.property(schema, schema, fc.array(value, { minLength: 5, maxLength: 10 }), (outer, part, values) => {
      // Remove self-references, which would recurse forever.
      const inner = JSON.parse(JSON.stringify(part).replaceAll('"$ref":"#/$defs/part"', '"type":"string"'));
      const whole = { ...outer, $defs: { part: inner } };
      const validate = new Ajv({ strict: false, meta: false, validateSchema: false }).compile(whole);
      for (const instance of values) {
        // The fast path leaves deep equality to Ajv, so it may return false here.
        const needsDeepEquality =
          JSON.stringify(whole).includes('"uniqueItems":true') && /[[{].*[[{]/.test(JSON.stringify(instance));
        const isAccepted = isCertainlyValid(instance, whole);
        if (!needsDeepEquality || isAccepted) expect(isAccepted).toBe(validate(instance));
        counts[isAccepted ? 'yes' : 'no']++;
      }
    }),
    { seed: 1, numRuns: 100 },
  );
  expect(Math.min(counts.yes, counts.no)).toBeGreaterThan(150);
});

test('returns false for unsupported or invalid schemas', () => {
  expect([
    isCertainlyValid('x', { multipleOf: 1 }),
    isCertainlyValid('x', { type: 'text' }),
    isCertainlyValid('x', { $ref: '#/$defs/gone' }),
    isCertainlyValid({ a: 1 }, { const: { a: 1 } }),
    isCertainlyValid('x', { not: { contains: true } }),
  ]).toEqual(Array(5).fill(false));
});
