import { isCertainlyValid } from '../../support/data/schema-fast-path.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { chooseAlternative } from './choose-alternative.js';
import { describeViolation, invalidValue } from './describe-violation.js';
import type { FieldError, FieldPath, FractionAt } from './field-error.js';
import { describeSchema } from './phrases.js';
import { findViolations, type SchemaViolation } from './violations.js';

type FieldErrors = Generator<FieldError, void>;

/** `find` returns one error for each thing that the author must fix. */
export interface SchemaValidator {
  /** `base` is the path of `value`, with which the paths of the errors begin. */
  find(value: unknown, fractionAt: FractionAt, base?: FieldPath): FieldError[];
  /** Like `find`, but validates only as far as the caller reads. */
  iterate(value: unknown, fractionAt: FractionAt): FieldErrors;
  /** Returns the schema without references. */
  inlineSchema(): GrammarSchema;
}

/**
 * Turns a JSON Schema into a validator with readable errors. For a union (`anyOf`, `oneOf`), it reports only the
 * errors of the alternative that the author intended.
 */
export function createSchemaValidator(schema: GrammarSchema): SchemaValidator {
  let inlined: GrammarSchema | undefined;
  const inlineSchema = () => (inlined ??= inlineReferences(schema));
  function* iterate(value: unknown, fractionAt: FractionAt, base: FieldPath = []): FieldErrors {
    if (isCertainlyValid(value, schema) && !hasFraction(value, base, fractionAt)) return;
    yield* findErrors(inlineSchema(), value, base, fractionAt);
  }
  return { inlineSchema, iterate, find: (...args) => [...iterate(...args)] };
}

/** True if `value` contains a whole number written as a float, whether or not the schema allows that. */
function hasFraction(value: unknown, path: FieldPath, fractionAt: FractionAt): boolean {
  if (typeof value === 'number') return fractionAt(path) !== undefined;
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((part, place) => hasFraction(part, [...path, place], fractionAt));
  return Object.entries(value).some(([key, part]) => hasFraction(part, [...path, key], fractionAt));
}

function* findErrors(schema: GrammarSchema, value: unknown, path: FieldPath, fractionAt: FractionAt): FieldErrors {
  for (const violation of findViolations(schema, value, path, fractionAt)) {
    if (violation.keyword === 'anyOf' || violation.keyword === 'oneOf') yield* findErrorsInUnion(violation, fractionAt);
    else {
      const error = describeViolation(violation, fractionAt);
      if (error !== undefined) yield { ...error, schema: violation.schema };
    }
  }
}

function* findErrorsInUnion({ keyword, schema, value, path }: SchemaViolation, fractionAt: FractionAt): FieldErrors {
  const branches = schema[keyword] as GrammarSchema[];
  const choice = chooseAlternative(value, branches, schema);
  if (choice !== undefined && 'fieldError' in choice)
    return yield { ...choice.fieldError, path: [...path, ...choice.fieldError.path], schema };
  // Any alternative may have been intended by an invalid scalar, so the examples of the whole union are listed.
  const isAmbiguous = typeof value === 'string' || (typeof value === 'number' && !Number.isInteger(value));
  let hasError = false;
  for (const error of choice === undefined ? [] : findErrors(branches[choice.branch]!, value, path, fractionAt)) {
    hasError = true;
    yield isAmbiguous && schema.examples !== undefined ? { ...error, expected: describeSchema(schema) } : error;
  }
  if (!hasError) yield { ...invalidValue(value, schema, path), schema };
}

/** Replaces every `$ref` by its definition, so that each part of the schema can be described on its own. */
function inlineReferences(root: GrammarSchema): GrammarSchema {
  const definitions = (root.$defs ?? {}) as Record<string, GrammarSchema>;
  const inline = (schema: unknown): unknown => {
    if (Array.isArray(schema)) return schema.map(inline);
    if (typeof schema !== 'object' || schema === null) return schema;
    const { $ref, $defs: _defs, ...siblings } = schema as GrammarSchema;
    const copy = Object.fromEntries(Object.entries(siblings).map(([key, part]) => [key, inline(part)]));
    return $ref === undefined ? copy : { ...(inline(lookUpDefinition($ref, definitions)) as GrammarSchema), ...copy };
  };
  return inline(root) as GrammarSchema;
}

function lookUpDefinition(name: unknown, definitions: Record<string, GrammarSchema>): GrammarSchema {
  const found = definitions[String(name).replace('#/$defs/', '')];
  if (found === undefined) throw new Error(`the schema refers to ${name}, which is not among its $defs`);
  return found;
}
