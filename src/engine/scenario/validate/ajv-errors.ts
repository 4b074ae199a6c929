import type { ErrorObject } from 'ajv';
import { didYouMean } from '../../../support/did-you-mean.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { coerceString } from './coerce.js';
import type { FieldError, FieldPath, FractionAt } from './field-error.js';
import { describeChoices, describeSchema, explainBadDuration, quoteYamlValue } from './phrases.js';
import { suggestionField, unknownNameFields } from './unknown-name.js';

/**
 * Translates an Ajv error into a message for the scenario's author. Returns undefined if another error already covers
 * it. `unknownKeys` lists the unknown keys of the same map.
 */
export function translateAjvError(
  error: ErrorObject,
  path: FieldPath,
  unknownKeys: readonly string[],
  fractionAt: FractionAt,
): FieldError | undefined {
  const schema = error.parentSchema as GrammarSchema;
  const name = nameOf(path);
  switch (error.keyword) {
    case 'if':
      return undefined;
    case 'additionalProperties':
      return unknownKey(error.params.additionalProperty, schema, path);
    case 'required':
      return missingKey(error.params.missingProperty, schema, path, unknownKeys);
    case 'enum':
    case 'const':
      return invalidEnumValue(error, schema, path);
    case 'not':
      return { path, key: true, message: `${name} is not allowed here` };
    case 'pattern':
      return schema.title === 'duration'
        ? { path, ...explainBadDuration(error.data), expected: describeSchema(schema) }
        : {
            path,
            message: `${quoteYamlValue(error.data)} is not a valid ${schema.title ?? 'string'}`,
            expected: describeSchema(schema),
          };
    case 'whole': {
      const text = fractionAt(path) ?? String(error.data);
      return { path, message: `${text} is not written as an integer`, expected: String(error.data) };
    }
    case 'minItems':
    case 'maxItems':
    case 'minProperties':
    case 'maxProperties': {
      const count = Object.keys(error.data as object).length;
      return {
        path,
        message: `${name} has ${count} ${count === 1 ? 'entry' : 'entries'}`,
        expected: describeLengthBounds(error, schema),
      };
    }
    case 'type':
    case 'minimum':
    case 'maximum':
    case 'exclusiveMinimum':
    case 'exclusiveMaximum':
      return invalidValue(error.data, schema, path);
    default:
      return { path, message: `${name} ${error.message}` };
  }
}

function unknownKey(key: string, schema: GrammarSchema, path: FieldPath): FieldError {
  const properties = (schema.properties ?? {}) as Record<string, GrammarSchema>;
  const valid = Object.keys(properties);
  const patterns = Object.values((schema.patternProperties ?? {}) as Record<string, GrammarSchema>);
  const choices = valid.length === 0 ? [] : [describeChoices(valid, key)];
  const expected = [...choices, ...patterns.map(({ title }) => String(title))].join(', or ');
  return {
    path: [...path, key],
    key: true,
    message: `unknown key ${quoteYamlValue(key)}`,
    expected: expected || 'no keys here',
    ...suggestionField(key, valid),
  };
}

/** Returns undefined if an unknown key looks like a misspelling of the missing one, since that is reported instead. */
function missingKey(
  key: string,
  schema: GrammarSchema,
  path: FieldPath,
  unknownKeys: readonly string[],
): FieldError | undefined {
  if (unknownKeys.some((other) => didYouMean(other, [key]) !== undefined)) return undefined;
  const property = ((schema.properties ?? {}) as Record<string, GrammarSchema>)[key];
  const expected = property === undefined ? {} : { expected: `${key}: ${describeSchema(property)}` };
  return { path, message: `"${key}" is missing`, ...expected };
}

function invalidEnumValue({ keyword, data }: ErrorObject, schema: GrammarSchema, path: FieldPath): FieldError {
  const words = (keyword === 'enum' ? (schema.enum as unknown[]) : [schema.const]).map(String);
  if (typeof data === 'string' && schema.title !== undefined) {
    return { path, ...unknownNameFields(String(schema.title), data, words) };
  }
  const message = `${nameOf(path)} cannot be ${quoteYamlValue(data)}`;
  const corrected = words.find((word) => word.toLowerCase() === String(data).toLowerCase());
  return {
    path,
    message,
    expected: describeChoices(words),
    ...suggestionField(String(data), words),
    ...(corrected !== undefined && { correction: corrected }),
  };
}

/** Describes a value that has the wrong type or is out of range. */
export function invalidValue(value: unknown, schema: GrammarSchema, path: FieldPath): FieldError {
  const alternatives = (schema.anyOf ?? schema.oneOf ?? []) as GrammarSchema[];
  const isDuration = [schema, ...alternatives].some(({ title }) => title === 'duration');
  const expected = describeSchema(schema);
  if (isDuration && typeof value === 'number') return { path, ...explainBadDuration(value), expected };
  const verb = typeof path[path.length - 1] === 'number' ? 'contain' : 'be';
  const corrected = coerceString(value, schema);
  return {
    path,
    message: `${nameOf(path)} cannot ${verb} ${quoteYamlValue(value)}`,
    expected,
    ...(corrected && ('value' in corrected ? { correction: corrected.value } : corrected)),
  };
}

function describeLengthBounds(
  { data }: ErrorObject,
  { minItems, maxItems, minProperties, maxProperties }: GrammarSchema,
): string {
  const [low, high] = Array.isArray(data) ? [minItems, maxItems] : [minProperties, maxProperties];
  if (low === high) return `exactly ${low}`;
  const bounds = [low === undefined ? [] : `at least ${low}`, high === undefined ? [] : `at most ${high}`];
  return bounds.flat().join(' and ');
}

/** Names a value by the last key in its path. A list element is named after its list. */
function nameOf(path: FieldPath): string {
  const names = path.filter((part) => typeof part === 'string');
  const [map, name] = [names.at(-2), names.at(-1)];
  return map === 'balances' ? `the balance of account ${name}` : (name ?? 'the scenario');
}
