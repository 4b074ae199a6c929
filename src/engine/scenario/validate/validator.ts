import type { ErrorObject, ValidateFunction } from 'ajv';
import { createAjv, isCertainlyValid } from '../../../support/schema-fast-path.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { invalidValue, translateAjvError } from './ajv-errors.js';
import { chooseAlternative } from './choose-alternative.js';
import type { FieldError, FieldPath, FractionAt } from './field-error.js';
import { describeSchema } from './phrases.js';

/** A compiled schema. `find` returns one error for each thing that the author must fix. */
export interface SchemaValidator {
  /** `base` is the path of `value`, with which the paths of the errors begin. */
  find(value: unknown, fractionAt: FractionAt, base?: FieldPath): FieldError[];
}

interface Context {
  /** The path of the value that is being validated. */
  base: FieldPath;
  root: unknown;
  fractionAt: FractionAt;
}

/**
 * Compiles a JSON Schema into a validator with readable errors. For a union (`anyOf`, `oneOf`), it reports only the
 * errors of the alternative that the author intended. Ajv is slow to load, so it runs only if the fast path fails.
 */
export function createSchemaValidator(schema: GrammarSchema): SchemaValidator {
  let thorough: SchemaValidator | undefined;
  return {
    find(value, fractionAt, base) {
      if (isCertainlyValid(value, schema) && !hasFraction(value, [], fractionAt)) return [];
      thorough ??= createExplainingValidator(schema);
      return thorough.find(value, fractionAt, base);
    },
  };
}

/** True if `value` contains a whole number written as a float, whether or not the schema allows that. */
function hasFraction(value: unknown, path: FieldPath, fractionAt: FractionAt): boolean {
  if (typeof value === 'number') return fractionAt(path) !== undefined;
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((part, place) => hasFraction(part, [...path, place], fractionAt));
  return Object.entries(value).some(([key, part]) => hasFraction(part, [...path, key], fractionAt));
}

function createExplainingValidator(schema: GrammarSchema): SchemaValidator {
  const ajv = createAjv({ allErrors: true, verbose: true, strict: false, validateFormats: false, passContext: true });
  ajv.addKeyword({ keyword: 'whole', schema: false, errors: true, validate: isWhole });
  const root = inlineReferences(schema, (schema.$defs ?? {}) as Record<string, GrammarSchema>) as GrammarSchema;
  const compiled = new WeakMap<GrammarSchema, ValidateFunction>();

  const compile = (part: GrammarSchema): ValidateFunction => {
    const known = compiled.get(part);
    if (known !== undefined) return known;
    const validate = ajv.compile(part);
    compiled.set(part, validate);
    return validate;
  };

  const find = (part: GrammarSchema, value: unknown, context: Context): FieldError[] => {
    const validate = compile(part);
    if (validate.call(context, value)) return [];
    const errors = validate.errors ?? [];
    const unions = outermostUnions(errors);
    const fieldErrors = [...unions.values()].flatMap((union) => {
      const base = [...context.base, ...parseJsonPointer(union.instancePath, value)];
      return findInUnion(union, { ...context, base });
    });
    const unknownKeys = unknownKeysByPath(errors);
    for (const error of errors) {
      if (ancestors(error.instancePath).some((pointer) => unions.has(pointer))) continue;
      const path = [...context.base, ...parseJsonPointer(error.instancePath, value)];
      const fieldError = translateAjvError(error, path, unknownKeys.get(error.instancePath) ?? [], context.fractionAt);
      if (fieldError !== undefined) fieldErrors.push(fieldError);
    }
    return fieldErrors;
  };

  const findInUnion = (union: ErrorObject, context: Context): FieldError[] => {
    const branches = union.schema as GrammarSchema[];
    const choice = chooseAlternative(union.data, branches, (union.parentSchema as GrammarSchema).title);
    if (choice !== undefined && 'fieldError' in choice) {
      return [{ ...choice.fieldError, path: [...context.base, ...choice.fieldError.path] }];
    }
    const fieldErrors = choice === undefined ? [] : find(branches[choice.branch]!, union.data, context);
    if (fieldErrors.length === 0) return [invalidValue(union.data, union.parentSchema as GrammarSchema, context.base)];
    return fieldErrors.map(withUnionExamples(union, context.base));
  };

  /** For an invalid scalar, lists the examples of the whole union, because any alternative may have been intended. */
  const withUnionExamples =
    ({ parentSchema, data }: ErrorObject, path: FieldPath) =>
    (fieldError: FieldError): FieldError =>
      (typeof data === 'string' || (typeof data === 'number' && !Number.isInteger(data))) &&
      parentSchema!.examples !== undefined &&
      fieldError.path.length === path.length
        ? { ...fieldError, expected: describeSchema(parentSchema as GrammarSchema) }
        : fieldError;

  return { find: (value, fractionAt, base = []) => find(root, value, { base, root: value, fractionAt }) };
}

/**
 * Returns the failed unions that are not nested in another, by pointer. At equal pointers, Ajv reports the outer one
 * last.
 */
function outermostUnions(errors: readonly ErrorObject[]): Map<string, ErrorObject> {
  const unions = new Map<string, ErrorObject>();
  for (const error of errors) {
    if (error.keyword === 'anyOf' || error.keyword === 'oneOf') unions.set(error.instancePath, error);
  }
  for (const pointer of [...unions.keys()]) {
    if (ancestors(pointer).some((above) => above !== pointer && unions.has(above))) unions.delete(pointer);
  }
  return unions;
}

/** Returns the unknown keys of each map, by pointer. */
function unknownKeysByPath(errors: readonly ErrorObject[]): Map<string, string[]> {
  const keys = new Map<string, string[]>();
  for (const { keyword, instancePath, params } of errors) {
    if (keyword !== 'additionalProperties') continue;
    keys.set(instancePath, [...(keys.get(instancePath) ?? []), params.additionalProperty]);
  }
  return keys;
}

/** Returns a JSON pointer and all its prefixes. */
function ancestors(pointer: string): string[] {
  const parts = pointer.split('/');
  return parts.map((_, i) => parts.slice(0, i + 1).join('/'));
}

/**
 * Inlines every `$ref`, because Ajv takes quadratic time to collect errors across references. Also adds the `whole`
 * keyword to each integer schema, which rejects integers written as floats.
 */
function inlineReferences(schema: unknown, definitions: Record<string, GrammarSchema>): unknown {
  if (Array.isArray(schema)) return schema.map((part) => inlineReferences(part, definitions));
  if (typeof schema !== 'object' || schema === null) return schema;
  const { $ref, $defs: _defs, ...siblings } = schema as GrammarSchema;
  const copy = Object.fromEntries(
    Object.entries(siblings).map(([key, part]) => [key, inlineReferences(part, definitions)]),
  );
  if ($ref !== undefined)
    return { ...(inlineReferences(lookUpDefinition($ref, definitions), definitions) as GrammarSchema), ...copy };
  const { type } = siblings;
  const wantsInteger =
    type === 'integer' || (Array.isArray(type) && type.includes('integer') && !type.includes('number'));
  return wantsInteger ? { ...copy, whole: true } : copy;
}

function lookUpDefinition(name: unknown, definitions: Record<string, GrammarSchema>): GrammarSchema {
  const found = definitions[String(name).replace('#/$defs/', '')];
  if (found === undefined) throw new Error(`the schema refers to ${name}, which is not among its $defs`);
  return found;
}

function isWhole(this: unknown, value: unknown, place?: { instancePath: string }): boolean {
  if (typeof value !== 'number' || !Number.isInteger(value)) return true;
  const { base, root, fractionAt } = this as Context;
  return fractionAt([...base, ...parsePointerBelow(place?.instancePath ?? '', base, root)]) === undefined;
}

function parsePointerBelow(pointer: string, base: FieldPath, root: unknown): FieldPath {
  let current = root;
  for (const part of base) current = Object(current)[part];
  return parseJsonPointer(pointer, current);
}

/** Converts a JSON pointer into `value` to a path in which list indexes are numbers. */
function parseJsonPointer(pointer: string, value: unknown): FieldPath {
  let current = value;
  return pointer
    .split('/')
    .slice(1)
    .map((part) => {
      const key = part.replaceAll('~1', '/').replaceAll('~0', '~');
      const step = Array.isArray(current) ? Number(key) : key;
      current = Object(current)[step];
      return step;
    });
}
