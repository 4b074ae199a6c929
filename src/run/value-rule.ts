import { isFieldMap } from '../history/rename.js';
import type { ValueRule } from '../scenario/scenario.js';
import { isBelow, isExactNumber } from '../support/exact-numbers.js';
import { matchesPlaceholders } from '../support/secrets/secret-placeholders.js';

/** A missing value matches no rule, not even null, so that a misspelled field cannot pass. */
export function matchesValueRule(rule: ValueRule, value: unknown): boolean {
  if ('equals' in rule) return isSame(value, rule.equals);
  if ('oneOf' in rule) return rule.oneOf.some((one) => matchesValueRule(one, value));
  if ('noneOf' in rule) return value !== undefined && !rule.noneOf.some((one) => matchesValueRule(one, value));
  if ('between' in rule)
    return isExactNumber(value) && !isBelow(value, rule.between[0]) && !isBelow(rule.between[1], value);
  if ('items' in rule) {
    const isAsLong = Array.isArray(value) && value.length === rule.items.length;
    return isAsLong && rule.items.every((one, i) => matchesValueRule(one, value[i]));
  }
  if (!isFieldMap(value)) return false;
  const fields = Object.entries(rule.fields);
  if (fields.length === 0) return Object.keys(value).length === 0;
  return fields.every(([name, one]) => matchesValueRule(one, readBodyField(value, name)));
}

/** Returns a field, or the part of one that a path such as `legs.0.balance` leads to. */
export function readBodyField(fields: Record<string, unknown>, name: string): unknown {
  const path = Object.hasOwn(fields, name) ? [name] : name.split('.');
  const readOwn = (value: unknown, key: string) => (Object.hasOwn(Object(value), key) ? Object(value)[key] : undefined);
  return path.reduce<unknown>(readOwn, fields);
}

/** A history's placeholder matches its secret. */
function isSame(value: unknown, expected: unknown): boolean {
  const areTexts = typeof value === 'string' && typeof expected === 'string';
  return value === expected || (areTexts && matchesPlaceholders(value, expected));
}

/** Returns true if a value fails a rule only by its type, as "1" does for 1. A report shows both alike. */
export function differsOnlyInType(rule: ValueRule, value: unknown): boolean {
  const isScalar = value !== undefined && Object(value) !== value;
  return 'equals' in rule && isScalar && value !== rule.equals && String(value) === String(rule.equals);
}

/** Formats a rule as `14`, `one of 10, 14`, `10 to 14` or `{ids: [1, 2]}`. */
export function formatValueRule(rule: ValueRule): string {
  const formatAll = (rules: readonly ValueRule[]) => rules.map(formatValueRule).join(', ');
  if ('equals' in rule) return String(rule.equals);
  if ('oneOf' in rule) return `one of ${formatAll(rule.oneOf)}`;
  if ('noneOf' in rule) return `other than ${formatAll(rule.noneOf)}`;
  if ('between' in rule) return `${rule.between[0]} to ${rule.between[1]}`;
  if ('items' in rule) return `[${formatAll(rule.items)}]`;
  const fields = Object.entries(rule.fields).map(([name, one]) => `${name}: ${formatValueRule(one)}`);
  return `{${fields.join(', ')}}`;
}
