import type { ScenarioDocument } from '../document.js';
import type { ValueRule } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';

/** Resolves an expected value: a literal, {between: [low, high]}, {oneOf: [...]} or {noneOf: [...]}. */
export function resolveValueRule(document: ScenarioDocument, path: FieldPath, rule: unknown): ValueRule {
  if (typeof rule !== 'object' || rule === null) return { equals: rule as string | number | boolean };
  if ('oneOf' in rule) return { oneOf: rule.oneOf as (string | number)[] };
  if ('noneOf' in rule) return { noneOf: rule.noneOf as (string | number)[] };
  const { between } = rule as { between: [number, number] };
  if (between[0] > between[1]) {
    document.report({
      path: [...path, 'between'],
      message: 'the range is reversed',
      expected: `[${between[1]}, ${between[0]}]`,
    });
  }
  return { between };
}
