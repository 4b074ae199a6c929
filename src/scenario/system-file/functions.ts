import { looksLikeRules } from '../../../checkers/verdict/rules/parse-rules.js';
import type { FieldPath } from '../validate/field-error.js';
import { isPlainMap, type SystemFileSource } from './source.js';

/** The places where a JavaScript file may have a function. A path is joined with "/". */
const FUNCTION_PATHS = /^(setup|program|operations\/[^/]+\/(args|request|result|program))$/;
/** The places that are validated when they are compiled: generators, and checkers that are given as objects. */
const GENERATOR_PATH = /^operations\/[^/]+\/args\/[^/]+$/;
const MAX_DEPTH = 64;

/**
 * Returns a copy of the document without the parts that JSON Schema cannot describe, and reports values that are not
 * JSON anywhere else.
 */
export function withoutFunctions(source: SystemFileSource): Record<string, unknown> {
  let isTooDeep = false;

  function copy(value: unknown, path: FieldPath): unknown {
    const joined = path.join('/');
    if (GENERATOR_PATH.test(joined) || (typeof value === 'function' && FUNCTION_PATHS.test(joined))) return undefined;
    if (path.length === 2 && path[0] === 'checks' && isPlainMap(value) && isInlineChecker(value)) return 'default';
    if (joined === 'model' && isPlainMap(value) && typeof value.init === 'function') return undefined;
    if (['function', 'symbol'].includes(typeof value))
      return source.report({ path, message: `a ${typeof value} is not allowed here`, expected: 'a JSON value' });
    if (typeof value !== 'object' || value === null) return value;
    if (isTooDeep) return undefined;
    isTooDeep = path.length > MAX_DEPTH;
    if (isTooDeep)
      return source.report({ path: path.slice(0, 2), message: 'the value is nested too deeply, or contains itself' });
    if (Array.isArray(value)) return value.map((part, i) => copy(part, [...path, i]) ?? null);
    const entries = Object.entries(value).map(([key, part]) => [key, copy(part, [...path, key])]);
    return Object.fromEntries(entries.filter(([, part]) => part !== undefined));
  }

  return copy(source.value, []) as Record<string, unknown>;
}

/** Whether an object under `checks` is the user's own checker or rules, and not a built-in checker with its options. */
export function isInlineChecker(check: object): boolean {
  return 'check' in check || 'rules' in check || looksLikeRules(check);
}
