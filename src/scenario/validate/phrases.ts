import { DURATION_UNITS } from '../../hosts/node-api/duration.js';
import { collapseRanges } from '../../support/text/collapse-ranges.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { joinWithOr, truncateText } from '../../support/text/format-text.js';
import { escapeUnicodeSpaces } from '../../support/text/unicode-spaces.js';
import type { GrammarSchema } from '../schema/definitions.js';

/** Messages truncate longer lists. */
const MAX_LISTED = 16;
/** Naming the last few words takes little more room than "or 3 more". */
const MAX_EXTRA = 3;

/** Describes what a schema accepts, such as "an integer from 1 to 100" or "one of any, sim or nats". */
export function describeSchema(schema: GrammarSchema): string {
  const { title, examples, anyOf, oneOf, type, required, enum: words } = schema;
  if (words !== undefined) return describeChoices((words as unknown[]).map(String));
  const shown = Array.isArray(examples) ? joinWithOr(examples.map(String)) : undefined;
  if (typeof title === 'string')
    return shown === undefined ? withArticle(title) : `${withArticle(title)} such as ${shown}`;
  if (shown !== undefined) return typeof type === 'string' ? `${describeType(type, schema)} such as ${shown}` : shown;
  const branches = (anyOf ?? oneOf) as GrammarSchema[] | undefined;
  if (branches !== undefined) return joinWithOr([...new Set(branches.map(describeSchema))]);
  if (Array.isArray(required) && required.length > 0) return `{${required.map((key) => `${key}: ...`).join(', ')}}`;
  if (Array.isArray(type)) return joinWithOr(type.map((t) => describeType(t, schema)));
  return describeType(type, schema);
}

function describeType(type: unknown, schema: GrammarSchema): string {
  if (type === 'integer') return `an integer${describeRange(schema.minimum, schema.maximum)}`;
  if (type === 'number') return `a number${describeRange(schema.minimum, schema.maximum)}`;
  if (type === 'boolean') return 'true or false';
  if (type === 'array')
    return `a list${schema.minItems === schema.maxItems && schema.minItems ? ` of ${schema.minItems}` : ''}`;
  if (type === 'object') return 'a map';
  return type === 'null' ? 'null' : 'a string';
}

function describeRange(low: unknown, high: unknown): string {
  const top = high === Number.MAX_SAFE_INTEGER ? undefined : high;
  if (low !== undefined && top !== undefined) return ` from ${low} to ${top}`;
  if (low !== undefined) return ` of at least ${low}`;
  return top === undefined ? '' : ` of at most ${top}`;
}

/**
 * Formats "one of a, b or c". If `like` is `checker/rule`, lists only that checker's rules. A truncated list starts
 * with the words similar to `like`.
 */
export function describeChoices(words: readonly string[], like?: string): string {
  if (words.length === 0) return 'nothing (no value is valid here)';
  if (words.length === 1) return words[0]!;
  const start = like?.split('/')[0];
  const samePrefix = words.filter((word) => word.startsWith(`${start}/`));
  if (samePrefix.length > 0 && samePrefix.length < words.length) return describeChoices(samePrefix);
  if (words.length <= MAX_LISTED + MAX_EXTRA) return `one of ${joinWithOr(words)}`;
  const ranges = collapseRanges(words);
  if (ranges.length <= MAX_LISTED) return `one of ${ranges.join(', ')}`;
  const isAlike = (word: string) => Number(like !== undefined && word.startsWith(like.slice(0, 3)));
  const shown = words.toSorted((a, b) => isAlike(b) - isAlike(a)).slice(0, MAX_LISTED);
  return `one of ${shown.join(', ')} or ${words.length - MAX_LISTED} more`;
}

export function withArticle(noun: string): string {
  return `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
}

/** Formats a YAML value for an error message. */
export function quoteYamlValue(value: unknown): string {
  if (value === null) return 'empty';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (typeof value === 'object') return 'a map';
  if (typeof value !== 'string') return String(value);
  return escapeUnicodeSpaces(JSON.stringify(truncateText(value, 60, '...')));
}

const UNIT_NAMES: Readonly<Record<string, string>> = {
  nanos: 'ns',
  micros: 'us',
  µs: 'us',
  millis: 'ms',
  msec: 'ms',
  milliseconds: 'ms',
  sec: 's',
  secs: 's',
  second: 's',
  seconds: 's',
  min: 'm',
  mins: 'm',
  minute: 'm',
  minutes: 'm',
  hour: 'h',
  hours: 'h',
  day: 'd',
  days: 'd',
};

/** Explains why a value is not a valid duration, and suggests the duration that was probably intended. */
export function explainBadDuration(value: unknown): { message: string; nearest?: string } {
  const match = /^\s*(\d+(?:\.\d+)?)\s*(\S*)\s*$/.exec(String(value));
  if (match === null) return { message: `${quoteYamlValue(value)} is not a valid duration` };
  const [, number, unit] = match as unknown as [string, string, string];
  if (unit === '') return { message: `${quoteYamlValue(value)} has no unit` };
  const lower = unit.toLowerCase();
  const intendedUnit =
    lower in DURATION_UNITS ? lower : (UNIT_NAMES[lower] ?? didYouMean(unit, Object.keys(DURATION_UNITS)));
  const message =
    unit in DURATION_UNITS
      ? `${quoteYamlValue(value)} is not a valid duration`
      : `${quoteYamlValue(value)} has an unknown unit`;
  return intendedUnit === undefined ? { message } : { message, nearest: number + intendedUnit };
}
