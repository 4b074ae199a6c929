import { isCertainlyValid } from '../../support/schema-fast-path.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { chooseAlternative } from './choose-alternative.js';
import { describeViolation, invalidValue } from './describe-violation.js';
import type { FieldError, FieldPath, FractionAt } from './field-error.js';
import { describeSchema } from './phrases.js';
import { findViolations, type SchemaViolation } from './violations.js';

/** `find` returns one error for each thing that the author must fix. */
export interface SchemaValidator {
  /** `base` is the path of `value`, with which the paths of the errors begin. */
  find(value: unknown, fractionAt: FractionAt, base?: FieldPath): FieldError[];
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
  return {
    inlineSchema,
    find(value, fractionAt, base = []) {
      if (isCertainlyValid(value, schema) && !hasFraction(value, base, fractionAt)) return [];
      return findErrors(inlineSchema(), value, base, fractionAt);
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

function findErrors(schema: GrammarSchema, value: unknown, path: FieldPath, fractionAt: FractionAt): FieldError[] {
  return [...findViolations(schema, value, path, fractionAt)].flatMap((violation) => {
    if (violation.keyword === 'anyOf' || violation.keyword === 'oneOf') return findErrorsInUnion(violation, fractionAt);
    const error = describeViolation(violation, fractionAt);
    return error === undefined ? [] : [{ ...error, schema: violation.schema }];
  });
}

function findErrorsInUnion({ keyword, schema, value, path }: SchemaViolation, fractionAt: FractionAt): FieldError[] {
  const branches = schema[keyword] as GrammarSchema[];
  const choice = chooseAlternative(value, branches, schema);
  if (choice !== undefined && 'fieldError' in choice)
    return [{ ...choice.fieldError, path: [...path, ...choice.fieldError.path], schema }];
  const errors = choice === undefined ? [] : findErrors(branches[choice.branch]!, value, path, fractionAt);
  if (errors.length === 0) return [{ ...invalidValue(value, schema, path), schema }];
  // Any alternative may have been intended by an invalid scalar, so the examples of the whole union are listed.
  const isAmbiguous = typeof value === 'string' || (typeof value === 'number' && !Number.isInteger(value));
  if (!isAmbiguous || schema.examples === undefined) return errors;
  return errors.map((error) => ({ ...error, expected: describeSchema(schema) }));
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
