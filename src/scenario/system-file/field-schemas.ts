import { type GrammarSchema, listSchema, recordSchema } from '../schema/definitions.js';
import type { FieldPath } from '../validate/field-error.js';
import { isPlainMap, type SystemFileSource } from './source.js';

const TYPE = { title: 'type', enum: ['object', 'array', 'string', 'integer', 'number', 'boolean', 'null'] };
const SUBSCHEMA = { type: ['object', 'boolean'], examples: ['{type: integer}'] };
const COUNT = { type: 'integer', minimum: 0 };
const NUMBER = { type: 'number' };
const TEXT = { type: 'string' };

/** One level of a JSON Schema. JSON Schema ignores unknown keywords, so a misspelled one would check nothing. */
const KEYWORDS: GrammarSchema = {
  ...recordSchema(
    {
      type: { anyOf: [TYPE, listSchema(TYPE)] },
      required: { type: 'array', items: TEXT, uniqueItems: true, examples: ['[value]'] },
      properties: { type: 'object', additionalProperties: SUBSCHEMA },
      additionalProperties: SUBSCHEMA,
      items: SUBSCHEMA,
      enum: listSchema({}),
      const: {},
      anyOf: listSchema(SUBSCHEMA),
      oneOf: listSchema(SUBSCHEMA),
      allOf: listSchema(SUBSCHEMA),
      not: SUBSCHEMA,
      minimum: NUMBER,
      maximum: NUMBER,
      exclusiveMinimum: NUMBER,
      exclusiveMaximum: NUMBER,
      minLength: COUNT,
      maxLength: COUNT,
      pattern: TEXT,
      minItems: COUNT,
      maxItems: COUNT,
      uniqueItems: { type: 'boolean' },
      title: TEXT,
      description: TEXT,
    },
    [],
  ),
};

const MAX_DEPTH = 32;

/** Reports the errors in a JSON Schema that a user wrote for a reply, a message or an event. */
export function validateFieldSchema(source: SystemFileSource, schema: unknown, path: FieldPath): void {
  if (!isPlainMap(schema)) return;
  if (path.length > MAX_DEPTH) return source.report({ path, message: 'the schema is nested too deeply' });
  if (!source.validate(KEYWORDS, schema, path)) return;
  for (const keyword of ['additionalProperties', 'items', 'not'])
    validateFieldSchema(source, schema[keyword], [...path, keyword]);
  for (const [name, part] of Object.entries(schema.properties ?? {}))
    validateFieldSchema(source, part, [...path, 'properties', name]);
  for (const keyword of ['anyOf', 'oneOf', 'allOf'])
    for (const [i, part] of ((schema[keyword] ?? []) as unknown[]).entries())
      validateFieldSchema(source, part, [...path, keyword, i]);
  try {
    new RegExp(String(schema.pattern ?? ''), 'u');
  } catch (error) {
    source.report({ path: [...path, 'pattern'], message: (error as Error).message });
  }
}

interface ObjectSchema {
  required?: string[];
  properties?: object;
}

/** Returns a schema for objects that has the fields of both schemas. `own` wins where both describe a field. */
export function mergeFieldSchemas(needed: ObjectSchema, own: ObjectSchema = {}): object {
  const required = [...new Set([...(needed.required ?? []), ...(own.required ?? [])])];
  return { type: 'object', ...own, required, properties: { ...needed.properties, ...own.properties } };
}
