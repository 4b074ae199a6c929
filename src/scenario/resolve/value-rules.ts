import { didYouMean } from '../../support/text/did-you-mean.js';
import type { ScenarioDocument } from '../document.js';
import type { ValueRule } from '../scenario.js';
import { SCHEMA_DEFINITIONS, VALUE_RULE_KEYS } from '../schema/definitions.js';
import type { FieldPath } from '../validate/field-error.js';
import { createSchemaValidator } from '../validate/validator.js';

const validator = createSchemaValidator(SCHEMA_DEFINITIONS.valueRule);

const SCALAR_TYPES: unknown[] = ['integer', 'number', 'string', 'boolean'];
const RULE_FORMS = 'a value, {between: [low, high]}, {oneOf: [...]} or {noneOf: [...]}';

/** Resolves the expected fields of a message, an event or a result. `schema` describes those, if it is known. */
export function resolveFieldRules(
  document: ScenarioDocument,
  path: FieldPath,
  fields: object,
  schema?: object,
): Record<string, ValueRule> {
  const entries = Object.entries(fields).map(([name, written]) => {
    const rule = resolveValueRule(document, [...path, name], written);
    const { type } = Object(Object(schema).properties?.[name]);
    if (('fields' in rule || 'items' in rule) && SCALAR_TYPES.includes(type) && document.isValid([...path, name])) {
      const message = `${name} has the type ${type}, so it cannot be a ${'items' in rule ? 'list' : 'map'}`;
      document.report({ path: [...path, name], message, expected: RULE_FORMS });
    }
    return [name, rule];
  });
  return Object.fromEntries(entries);
}

/** Resolves an expected value: a literal, {between: [low, high]}, {oneOf: [...]}, {noneOf: [...]}, or a list or map of those. */
export function resolveValueRule(document: ScenarioDocument, path: FieldPath, rule: unknown): ValueRule {
  if (typeof rule !== 'object' || rule === null) return { equals: rule as string | number | boolean | null };
  const errors = validator.find(rule, () => undefined, path);
  for (const error of errors) document.report(error);
  if (errors.length > 0) return { equals: null };
  const resolveItems = (items: unknown, ...keys: string[]) =>
    (items as unknown[]).map((item, i) => resolveValueRule(document, [...path, ...keys, i], item));
  if (Array.isArray(rule)) return { items: resolveItems(rule) };
  if ('oneOf' in rule) return { oneOf: resolveItems(rule.oneOf, 'oneOf') };
  if ('noneOf' in rule) return { noneOf: resolveItems(rule.noneOf, 'noneOf') };
  if (!('between' in rule)) {
    rejectMisspelledRule(document, path, rule);
    return { fields: resolveFieldRules(document, path, rule) };
  }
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

/** As a field, such a key would match nothing, and an entry with `count: 0` would then hold. */
function rejectMisspelledRule(document: ScenarioDocument, path: FieldPath, fields: object): void {
  const [[key, value] = [], ...others] = Object.entries(fields);
  if (key === undefined || others.length > 0 || !Array.isArray(value)) return;
  const nearest = key === 'anyOf' ? 'oneOf' : didYouMean(key, VALUE_RULE_KEYS);
  if (nearest === undefined) return;
  const help = [`for a field of this name, write a path such as ${path.at(-1)}.${key}`];
  document.report({ path: [...path, key], key: true, message: `unknown key "${key}"`, nearest, help });
}
