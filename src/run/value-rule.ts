import type { ValueRule } from '../scenario/scenario.js';
import { matchesPlaceholders } from '../support/secret-placeholders.js';

export function matchesValueRule(rule: ValueRule, value: unknown): boolean {
  if ('equals' in rule) return isSame(value, rule.equals);
  if ('oneOf' in rule) return rule.oneOf.some((one) => isSame(value, one));
  if ('noneOf' in rule) return value !== undefined && !rule.noneOf.some((one) => isSame(value, one));
  return typeof value === 'number' && value >= rule.between[0] && value <= rule.between[1];
}

/** A number also matches its string form, and a history's placeholder matches its secret. */
function isSame(value: unknown, expected: unknown): boolean {
  if (value === expected || typeof expected !== 'string') return value === expected;
  return typeof value === 'string'
    ? matchesPlaceholders(value, expected)
    : typeof value === 'number' && String(value) === expected;
}

/** Formats a rule as `14`, `one of 10, 14` or `10 to 14`. */
export function formatValueRule(rule: ValueRule): string {
  if ('equals' in rule) return String(rule.equals);
  if ('oneOf' in rule) return `one of ${rule.oneOf.join(', ')}`;
  if ('noneOf' in rule) return `other than ${rule.noneOf.join(', ')}`;
  return `${rule.between[0]} to ${rule.between[1]}`;
}
