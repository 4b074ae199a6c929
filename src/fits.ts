import { createRequire } from 'node:module';
import type { Ajv, Options } from 'ajv';

const load = createRequire(import.meta.url);

/** A maker of whole validators. It is loaded when it is first needed, which takes as long as to check a short history. */
export function createAjv(options: Options): Ajv {
  const { Ajv } = load('ajv') as typeof import('ajv');
  return new Ajv(options);
}

/** A JSON Schema. */
type Schema = Readonly<Record<string, unknown>>;

/**
 * A quick yes: whether a value surely satisfies a schema. "No" says nothing, not even that it does not: whoever has to know
 * asks a whole validator then. To make one takes longer than most of what a user asks for.
 */
export function surelyFits(value: unknown, schema: Schema, root: Schema = schema): boolean {
  try {
    return fits(value, schema, root);
  } catch {
    // The schema says what is not understood here, or is none.
    return false;
  }
}

function fits(value: unknown, schema: Schema | boolean, root: Schema): boolean {
  if (typeof schema === 'boolean') return schema;
  for (const keyword in schema) {
    if (ANNOTATIONS.has(keyword)) continue;
    if (!Object.hasOwn(KEYWORDS, keyword)) throw new Error(keyword);
    if (!KEYWORDS[keyword]!(value, schema[keyword] as never, schema, root)) return false;
  }
  return true;
}

/** What says nothing about the value by itself. No validator of ours looks at formats. */
const ANNOTATIONS = new Set(
  '$schema $id $comment $defs title description examples default format then else'.split(' '),
);

const KEYWORDS: Record<string, (value: unknown, wanted: never, schema: Schema, root: Schema) => boolean> = {
  $ref: (value, pointer: string, _, root) => fits(value, referred(pointer, root), root),
  type: (value, types: string | string[]) =>
    Array.isArray(types) ? types.some((type) => isOf(type, value)) : isOf(types, value),
  const: (value, only) => isSame(value, only),
  enum: (value, all: unknown[]) => all.some((one) => isSame(value, one)),
  minimum: (value, least: number) => typeof value !== 'number' || value >= least,
  maximum: (value, most: number) => typeof value !== 'number' || value <= most,
  minLength: (value, least: number) => typeof value !== 'string' || [...value].length >= least,
  pattern: (value, pattern: string) => typeof value !== 'string' || new RegExp(pattern, 'u').test(value),
  minItems: (value, least: number) => !Array.isArray(value) || value.length >= least,
  maxItems: (value, most: number) => !Array.isArray(value) || value.length <= most,
  items: (value, item: Schema, _, root) => !Array.isArray(value) || value.every((one) => fits(one, item, root)),
  uniqueItems: (value, wanted: boolean) => !wanted || !Array.isArray(value) || areAllDifferent(value),
  minProperties: (value, least: number) => !isMap(value) || Object.keys(value).length >= least,
  required: (value, keys: string[]) => !isMap(value) || keys.every((key) => value[key] !== undefined),
  properties: (value, parts: Record<string, Schema>, _, root) =>
    !isMap(value) || Object.keys(parts).every((key) => value[key] === undefined || fits(value[key], parts[key]!, root)),
  patternProperties: (value, parts: Record<string, Schema>, _, root) =>
    !isMap(value) ||
    Object.entries(parts).every(([pattern, part]) =>
      Object.keys(value).every((key) => !new RegExp(pattern, 'u').test(key) || fits(value[key], part, root)),
    ),
  additionalProperties: (value, part: Schema | boolean, schema, root) =>
    !isMap(value) || part === true || strangers(value, schema).every((key) => part && fits(value[key], part, root)),
  allOf: (value, parts: Schema[], _, root) => parts.every((part) => fits(value, part, root)),
  anyOf: (value, parts: Schema[], _, root) => parts.some((part) => fits(value, part, root)),
  oneOf: (value, parts: Schema[], _, root) => parts.filter((part) => fits(value, part, root)).length === 1,
  not: (value, part: Schema, _, root) => !fits(value, part, root),
  if(value, part: Schema, schema, root) {
    const rest = schema[fits(value, part, root) ? 'then' : 'else'] as Schema | undefined;
    return rest === undefined || fits(value, rest, root);
  },
};

function isOf(type: string, value: unknown): boolean {
  if (type === 'integer') return Number.isInteger(value);
  if (type === 'number') return Number.isFinite(value);
  if (type === 'string' || type === 'boolean') return typeof value === type;
  if (type === 'array') return Array.isArray(value);
  if (type === 'object') return isMap(value);
  if (type === 'null') return value === null;
  throw new Error(type);
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isSame(value: unknown, other: unknown): boolean {
  if (typeof value === 'object' && value !== null && typeof other === 'object' && other !== null) throw new Error();
  return value === other;
}

function areAllDifferent(values: unknown[]): boolean {
  return values.every((value, place) => values.slice(0, place).every((other) => !isSame(value, other)));
}

/** Keys of which neither `properties` nor `patternProperties` speaks. */
function strangers(value: Record<string, unknown>, { properties = {}, patternProperties = {} }: Schema): string[] {
  const patterns = Object.keys(patternProperties as object).map((pattern) => new RegExp(pattern, 'u'));
  return Object.keys(value).filter(
    (key) => !Object.hasOwn(properties as object, key) && !patterns.some((pattern) => pattern.test(key)),
  );
}

/** `#/$defs/NAME` in the same document. */
function referred(pointer: string, root: Schema): Schema {
  const name = pointer.replace(/^#\/\$defs\//, '');
  const definitions = (root.$defs ?? {}) as Record<string, Schema>;
  if (name === pointer || !Object.hasOwn(definitions, name)) throw new Error(pointer);
  return definitions[name]!;
}
