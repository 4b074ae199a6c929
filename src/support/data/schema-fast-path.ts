import { createRequire } from 'node:module';
import type { Ajv, Options } from 'ajv';
import { isJsonContainer } from '../exact-numbers.js';
import { compileUserPattern, SlowPatternError } from '../patterns/user-pattern.js';

const load = createRequire(import.meta.url);

/**
 * Creates an Ajv instance. Ajv is loaded on first use, because loading it takes as long as checking a short history.
 */
export function createAjv(options: Options): Ajv {
  const { Ajv } = load('ajv') as typeof import('ajv');
  const regExp = Object.assign((source: string) => compileUserPattern(source), { code: 'compileUserPattern' });
  return new Ajv({ ...options, code: { ...options.code, regExp } });
}

/** A JSON Schema. */
type Schema = Readonly<Record<string, unknown>>;

/**
 * A fast path for schema validation. True means that the value is valid. False is inconclusive, and the caller must
 * then use Ajv. This avoids compiling an Ajv validator, which takes longer than most commands do.
 */
export function isCertainlyValid(value: unknown, schema: Schema, root: Schema = schema): boolean {
  try {
    return satisfiesSchema(value, schema, root);
  } catch (error) {
    if (error instanceof SlowPatternError) throw error;
    // The schema is invalid or uses a feature that is not supported here.
    return false;
  }
}

/** Tests one keyword of a schema. Returns undefined if only Ajv can decide. */
export function testKeyword(value: unknown, keyword: string, schema: Schema): boolean | undefined {
  if (ANNOTATIONS.has(keyword)) return true;
  // Whether Infinity and NaN count as numbers is an option of Ajv.
  if (!Object.hasOwn(KEYWORDS, keyword) || (typeof value === 'number' && !Number.isFinite(value))) return undefined;
  try {
    return KEYWORDS[keyword]!(value, schema[keyword] as never, schema, schema);
  } catch (error) {
    if (error instanceof SlowPatternError) throw error;
    return undefined;
  }
}

function satisfiesSchema(value: unknown, schema: Schema | boolean, root: Schema): boolean {
  if (typeof schema === 'boolean') return schema;
  for (const keyword in schema) {
    if (ANNOTATIONS.has(keyword)) continue;
    if (!Object.hasOwn(KEYWORDS, keyword)) throw new Error(keyword);
    if (!KEYWORDS[keyword]!(value, schema[keyword] as never, schema, root)) return false;
  }
  return true;
}

/**
 * Keywords that do not constrain a value on their own. `format` is included because no validator in this project checks
 * it.
 */
const ANNOTATIONS = new Set(
  '$schema $id $comment $defs title description examples default format then else'.split(' '),
);

const KEYWORDS: Record<string, (value: unknown, argument: never, schema: Schema, root: Schema) => boolean> = {
  $ref: (value, pointer: string, _, root) => satisfiesSchema(value, resolveRef(pointer, root), root),
  type: (value, types: string | string[]) =>
    Array.isArray(types) ? types.some((type) => hasType(type, value)) : hasType(types, value),
  const: (value, expected) => scalarEquals(value, expected),
  enum: (value, allowed: unknown[]) => allowed.some((element) => scalarEquals(value, element)),
  // A number with bounds is one that Touchstone computes with, so it must not be a bigint.
  minimum: (value, min: number) => (typeof value === 'number' ? value >= min : typeof value !== 'bigint'),
  maximum: (value, max: number) => (typeof value === 'number' ? value <= max : typeof value !== 'bigint'),
  exclusiveMinimum: (value, min: number) => (typeof value === 'number' ? value > min : typeof value !== 'bigint'),
  exclusiveMaximum: (value, max: number) => (typeof value === 'number' ? value < max : typeof value !== 'bigint'),
  maxLength: (value, max: number) => typeof value !== 'string' || [...value].length <= max,
  minLength: (value, min: number) => typeof value !== 'string' || [...value].length >= min,
  pattern: (value, pattern: string) => typeof value !== 'string' || compileUserPattern(pattern).test(value),
  minItems: (value, min: number) => !Array.isArray(value) || value.length >= min,
  maxItems: (value, max: number) => !Array.isArray(value) || value.length <= max,
  items: (value, item: Schema, _, root) =>
    !Array.isArray(value) || value.every((element) => satisfiesSchema(element, item, root)),
  uniqueItems: (value, argument: boolean) => !argument || !Array.isArray(value) || areUnique(value),
  minProperties: (value, min: number) => !isObject(value) || Object.keys(value).length >= min,
  maxProperties: (value, max: number) => !isObject(value) || Object.keys(value).length <= max,
  required: (value, keys: string[]) => !isObject(value) || keys.every((key) => value[key] !== undefined),
  properties: (value, subschemas: Record<string, Schema>, _, root) =>
    !isObject(value) ||
    Object.keys(subschemas).every(
      (key) => value[key] === undefined || satisfiesSchema(value[key], subschemas[key]!, root),
    ),
  patternProperties: (value, subschemas: Record<string, Schema>, _, root) =>
    !isObject(value) ||
    Object.entries(subschemas).every(([pattern, subschema]) =>
      Object.keys(value).every(
        (key) => !compileUserPattern(pattern).test(key) || satisfiesSchema(value[key], subschema, root),
      ),
    ),
  additionalProperties: (value, subschema: Schema | boolean, schema, root) =>
    !isObject(value) ||
    subschema === true ||
    additionalKeys(value, schema).every((key) => subschema && satisfiesSchema(value[key], subschema, root)),
  allOf: (value, subschemas: Schema[], _, root) =>
    subschemas.every((subschema) => satisfiesSchema(value, subschema, root)),
  anyOf: (value, subschemas: Schema[], _, root) =>
    subschemas.some((subschema) => satisfiesSchema(value, subschema, root)),
  oneOf: (value, subschemas: Schema[], _, root) =>
    subschemas.filter((subschema) => satisfiesSchema(value, subschema, root)).length === 1,
  not: (value, subschema: Schema, _, root) => !satisfiesSchema(value, subschema, root),
  if(value, subschema: Schema, schema, root) {
    const branch = schema[satisfiesSchema(value, subschema, root) ? 'then' : 'else'] as Schema | undefined;
    return branch === undefined || satisfiesSchema(value, branch, root);
  },
};

function hasType(type: string, value: unknown): boolean {
  if (type === 'integer') return Number.isInteger(value) || typeof value === 'bigint';
  if (type === 'number') return Number.isFinite(value) || typeof value === 'bigint';
  if (type === 'string' || type === 'boolean') return typeof value === type;
  if (type === 'array') return Array.isArray(value);
  if (type === 'object') return isObject(value);
  if (type === 'null') return value === null;
  throw new Error(type);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return isJsonContainer(value) && !Array.isArray(value);
}

/** Compares two values. Throws if both are objects or arrays, which leaves deep equality to Ajv. */
function scalarEquals(value: unknown, other: unknown): boolean {
  if (typeof value === 'object' && value !== null && typeof other === 'object' && other !== null) throw new Error();
  return value === other;
}

function areUnique(values: unknown[]): boolean {
  return values.every((value, index) => values.slice(0, index).every((other) => !scalarEquals(value, other)));
}

/** Returns the keys that neither `properties` nor `patternProperties` covers. */
export function additionalKeys(
  value: Record<string, unknown>,
  { properties = {}, patternProperties = {} }: Schema,
): string[] {
  const patterns = Object.keys(patternProperties as object).map((pattern) => compileUserPattern(pattern));
  return Object.keys(value).filter(
    (key) => !Object.hasOwn(properties as object, key) && !patterns.some((pattern) => pattern.test(key)),
  );
}

/** Resolves a `#/$defs/NAME` reference within the same document. Throws on any other reference. */
function resolveRef(pointer: string, root: Schema): Schema {
  const name = pointer.replace(/^#\/\$defs\//, '');
  const definitions = (root.$defs ?? {}) as Record<string, Schema>;
  if (name === pointer || !Object.hasOwn(definitions, name)) throw new Error(pointer);
  return definitions[name]!;
}
