/**
 * Lists the places where a value violates a JSON Schema. The schema is interpreted, because Ajv needs several seconds to compile
 * that of a scenario. This file follows the keywords that lead to other schemas, and leaves the rest to the fast path. Only a
 * keyword that neither knows, as a user's schema may have, is compiled by Ajv, and then on its own.
 */
import type { Ajv, ValidateFunction } from 'ajv';
import { additionalKeys, createAjv, testKeyword } from '../../support/data/schema-fast-path.js';
import { compileUserPattern } from '../../support/patterns/user-pattern.js';
import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldPath, FractionAt } from './field-error.js';

export interface SchemaViolation {
  /** A keyword of `schema`, or `whole` for an integer that is written as a float. */
  keyword: string;
  schema: GrammarSchema;
  value: unknown;
  path: FieldPath;
  /** For `additionalProperties`, the unknown key. */
  key?: string;
  /** Ajv's description, if Ajv tested the keyword. */
  message?: string | undefined;
}

type Subschema = GrammarSchema | boolean;
type Violations = Generator<SchemaViolation, void>;

/** The keywords that are not tested one by one, because they lead to other schemas or only modify another keyword. */
const STRUCTURAL_KEYWORDS = new Set(
  'anyOf oneOf allOf not if items additionalItems properties patternProperties additionalProperties nullable'.split(
    ' ',
  ),
);

/** `schema` must have no `$ref`. A union that fails is one violation, which hides all others of the same value. */
export function* findViolations(
  schema: Subschema,
  value: unknown,
  path: FieldPath,
  fractionAt: FractionAt,
): Violations {
  if (typeof schema === 'boolean') {
    if (!schema) yield { keyword: 'not', schema: {}, value, path };
    return;
  }
  const place = { schema, value, path };
  const findIn = (part: unknown) => findViolations(part as Subschema, value, path, fractionAt);
  const matches = (part: unknown) => findIn(part).next().done === true;
  const { anyOf, oneOf, allOf = [] } = schema as Record<string, Subschema[] | undefined>;
  if (oneOf !== undefined && oneOf.filter(matches).length !== 1) return yield { keyword: 'oneOf', ...place };
  if (anyOf !== undefined && !anyOf.some(matches)) return yield { keyword: 'anyOf', ...place };

  // Only the first error of a value is shown, and a wrong type explains the others.
  if (schema.type !== undefined && !(schema.nullable === true && value === null)) yield* testOne('type', place);
  if (schema.not !== undefined && matches(schema.not)) yield { keyword: 'not', ...place };
  for (const keyword of Object.keys(schema)) {
    if (keyword !== 'type' && !STRUCTURAL_KEYWORDS.has(keyword)) yield* testOne(keyword, place);
  }
  if (wantsInteger(schema) && Number.isInteger(value) && fractionAt(path) !== undefined)
    yield { keyword: 'whole', ...place };
  for (const part of allOf) yield* findIn(part);
  if (schema.if !== undefined) yield* findIn(schema[matches(schema.if) ? 'then' : 'else'] ?? true);
  if (Array.isArray(value)) yield* findInList(schema, value, path, fractionAt);
  else if (typeof value === 'object' && value !== null)
    yield* findInMap(schema, value as Record<string, unknown>, path, fractionAt);
}

function wantsInteger({ type }: GrammarSchema): boolean {
  const types = [type].flat();
  return types.includes('integer') && !types.includes('number');
}

function* findInList(schema: GrammarSchema, list: unknown[], path: FieldPath, fractionAt: FractionAt): Violations {
  const { items = true, additionalItems = true } = schema;
  for (const [i, item] of list.entries()) {
    const part = Array.isArray(items) ? (items[i] ?? additionalItems) : items;
    yield* findViolations(part as Subschema, item, [...path, i], fractionAt);
  }
}

function* findInMap(
  schema: GrammarSchema,
  map: Record<string, unknown>,
  path: FieldPath,
  fractionAt: FractionAt,
): Violations {
  const { properties = {}, patternProperties = {}, additionalProperties = true } = schema;
  const findAt = (key: string, part: unknown) =>
    findViolations(part as Subschema, map[key], [...path, key], fractionAt);
  for (const key of additionalKeys(map, schema)) {
    if (additionalProperties === false) yield { keyword: 'additionalProperties', schema, value: map, path, key };
    else yield* findAt(key, additionalProperties);
  }
  for (const [key, part] of Object.entries(properties as object)) {
    if (map[key] !== undefined) yield* findAt(key, part);
  }
  for (const [pattern, part] of Object.entries(patternProperties as object)) {
    for (const key of Object.keys(map)) if (compileUserPattern(pattern).test(key)) yield* findAt(key, part);
  }
}

function testOne(keyword: string, place: Omit<SchemaViolation, 'keyword'>): SchemaViolation[] {
  if (place.schema[keyword] === undefined) return [];
  const isSatisfied = testKeyword(place.value, keyword, place.schema);
  if (isSatisfied !== undefined) return isSatisfied ? [] : [{ keyword, ...place }];
  const validate = compileKeyword(keyword, place.schema);
  return validate(place.value) ? [] : [{ keyword, ...place, message: validate.errors?.at(-1)?.message }];
}

let ajv: Ajv | undefined;
const compiled = new WeakMap<GrammarSchema, Map<string, ValidateFunction>>();

function compileKeyword(keyword: string, schema: GrammarSchema): ValidateFunction {
  ajv ??= createAjv({ strict: false, validateFormats: false });
  const byKeyword = compiled.get(schema) ?? new Map<string, ValidateFunction>();
  compiled.set(schema, byKeyword);
  if (!byKeyword.has(keyword)) byKeyword.set(keyword, ajv.compile({ [keyword]: schema[keyword] }));
  return byKeyword.get(keyword)!;
}
