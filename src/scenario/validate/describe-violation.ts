import { additionalKeys } from '../../support/data/schema-fast-path.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { joinWithAnd } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import type { GrammarSchema } from '../schema/definitions.js';
import { coerceString } from './coerce.js';
import type { FieldError, FieldPath, FractionAt } from './field-error.js';
import { describeChoices, describeSchema, explainBadDuration, quoteYamlValue } from './phrases.js';
import { suggestionField, unknownNameFields } from './unknown-name.js';
import type { SchemaViolation } from './violations.js';

/** Describes a violation to the file's author. Returns undefined if another error already covers it. */
export function describeViolation(violation: SchemaViolation, fractionAt: FractionAt): FieldError | undefined {
  const { keyword, schema, value, path } = violation;
  const name = nameOf(path);
  if (typeof value === 'bigint' && /m(in|ax)imum$/i.test(keyword))
    return { path, message: `${value} is too large to represent exactly`, expected: 'an integer below 2^53' };
  switch (keyword) {
    case 'additionalProperties':
      return unknownKey(violation.key!, schema, path);
    case 'required':
      return missingKeys(value as Record<string, unknown>, schema, path);
    case 'enum':
    case 'const':
      return invalidEnumValue(violation);
    case 'not':
      return { path, key: true, message: `${name} is not allowed here` };
    case 'pattern':
      return schema.title === 'duration'
        ? { path, ...explainBadDuration(value), expected: describeSchema(schema) }
        : {
            path,
            message: `${quoteYamlValue(value)} is not a valid ${schema.title ?? 'string'}`,
            expected: describeSchema(schema),
          };
    case 'whole': {
      const text = fractionAt(path) ?? String(value);
      return { path, message: `${text} is not written as an integer`, expected: String(value) };
    }
    case 'minItems':
    case 'maxItems':
    case 'minProperties':
    case 'maxProperties': {
      const count = Object.keys(value as object).length;
      return {
        path,
        message: `${name} has ${count} ${count === 1 ? 'entry' : 'entries'}`,
        expected: describeLengthBounds(value, schema),
      };
    }
    case 'type':
    case 'minimum':
    case 'maximum':
    case 'exclusiveMinimum':
    case 'exclusiveMaximum':
      return invalidValue(value, schema, path);
    case 'minLength':
      return {
        path,
        message: `${name} is too short`,
        expected: `at least ${pluralize(Number(schema.minLength), 'character')}`,
      };
    case 'maxLength':
      return {
        path,
        message: `${name} is too long`,
        expected: `at most ${pluralize(Number(schema.maxLength), 'character')}`,
      };
    case 'uniqueItems':
      return { path, message: `${name} has the same entry twice`, expected: 'each entry once' };
    default:
      return { path, message: `${name} ${violation.message}` };
  }
}

function unknownKey(key: string, schema: GrammarSchema, path: FieldPath): FieldError {
  function suggest() {
    const valid = Object.keys(schema.properties ?? {});
    const patterns = Object.values((schema.patternProperties ?? {}) as Record<string, GrammarSchema>);
    const choices = valid.length === 0 ? [] : [describeChoices(valid, key)];
    const expected = [...choices, ...patterns.map(({ title }) => String(title))].join(', or ');
    return { expected: expected || 'no keys here', ...suggestionField(key, valid) };
  }
  return { path: [...path, key], key: true, message: `unknown key ${quoteYamlValue(key)}`, suggest };
}

/** Leaves out a key if an unknown key looks like its misspelling, since that is reported instead. */
function missingKeys(map: Record<string, unknown>, schema: GrammarSchema, path: FieldPath): FieldError | undefined {
  const unknownKeys = schema.additionalProperties === false ? additionalKeys(map, schema) : [];
  const missing = (schema.required as string[]).filter(
    (key) => map[key] === undefined && !unknownKeys.some((other) => didYouMean(other, [key]) !== undefined),
  );
  if (missing.length === 0) return undefined;
  const properties = (schema.properties ?? {}) as Record<string, GrammarSchema>;
  const expected = missing.flatMap((key) => (properties[key] ? `${key}: ${describeSchema(properties[key])}` : []));
  return {
    path,
    message: `${joinWithAnd(missing.map((key) => `"${key}"`))} ${missing.length === 1 ? 'is' : 'are'} missing`,
    ...(expected.length > 0 && { expected: expected.join('; ') }),
  };
}

function invalidEnumValue({ keyword, value: data, schema, path }: SchemaViolation): FieldError {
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
    suggest: () => suggestionField(String(data), words),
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
  // The weights of a mix are relative, so they may be written as shares.
  const corrected = coerceString(value, path.at(-2) === 'mix' ? { ...schema, maximum: 1 } : schema);
  return {
    path,
    message: `${nameOf(path)} cannot ${verb} ${quoteYamlValue(value)}`,
    expected,
    ...(corrected && ('value' in corrected ? { correction: corrected.value } : corrected)),
  };
}

function describeLengthBounds(
  data: unknown,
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
  const map = names.at(-2);
  const name = names.at(-1);
  return map === 'balances' ? `the balance of account ${name}` : (name ?? 'the scenario');
}
