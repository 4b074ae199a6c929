/**
 * Finds a rule's assertions, and shows whether one of them runs.
 *
 * An assertion that holds leaves no trace. So this builds a probe: a copy of the rule and of its helpers in which every
 * assertion fails. If the probe fails on a history, the rule ran an assertion on it. Assertions and helpers are recognized by
 * the values of the variables that the rule uses, so their names do not matter, nor how they were imported.
 */

import util from 'node:util';
import { assertOrThrow, NODE_ASSERTIONS } from '../../../src/support/user-code/assertion-errors.js';
import { readClosureScopes } from '../../../src/support/user-code/closures.js';
import {
  type FunctionSource,
  type OuterReference,
  parseFunction,
} from '../../../src/support/user-code/function-source.js';
import { findRealm } from './operations.js';

type Callable = (...parameters: unknown[]) => unknown;

/** What a rule and its helpers contain. */
export interface RuleCode extends Pick<FunctionSource, 'fields' | 'strings' | 'comparisons'> {
  probe: Callable;
  /** How often the probe has called an assertion library. */
  calls: number;
  hasAssertion: boolean;
  /** Whether it has a statement that no correct run reaches, such as `throw` or `assert.fail()`. */
  hasFailure: boolean;
  /** Whether it uses code that cannot be followed, such as a class or a bound function, which is then assumed to assert. */
  isOpaque: boolean;
  /** The rule and each of its helpers, with their copies. */
  copies: Map<object, Callable>;
}

/** A rule that reaches more functions than this has entered a library. */
const MAX_HELPERS = 100;
/** These throw only if they are misused. */
const NODE_UTILITIES = new Set<unknown>([util.format, util.inspect, util.isDeepStrictEqual, structuredClone]);
/** The methods of Node.js, Chai and Vitest that always fail. */
const FAILING_METHODS = ['fail', 'unreachable'];

const analyses = new WeakMap<object, RuleCode>();

export function analyzeRule(run: Callable): RuleCode {
  if (analyses.has(run)) return analyses.get(run)!;
  // Chai's `should` makes an assertion of any value.
  const found = { hasAssertion: false, hasFailure: false, isOpaque: 'should' in findRealm(run).Object.prototype };
  const names = { fields: new Set<string>(), strings: new Set<string>(), comparisons: [] };
  const code: RuleCode = { ...found, ...names, probe: run, calls: 0, copies: new Map() };
  try {
    code.probe = copyFunction(run, code);
  } catch {
    // There is no inspector, or a getter of the user's has thrown.
    code.isOpaque = true;
  }
  analyses.set(run, code);
  return code;
}

function copyFunction(run: Callable, code: RuleCode): Callable {
  if (code.copies.has(run)) return (...parameters) => code.copies.get(run)!(...parameters);
  code.copies.set(run, run);
  const source = code.copies.size > MAX_HELPERS ? undefined : parseFunction(run);
  if (source === undefined || source.syntax.has('ThisExpression') || source.syntax.has('ClassBody')) {
    code.isOpaque = true;
    return run;
  }
  code.hasFailure ||= source.syntax.has('ThrowStatement');
  for (const field of source.fields) code.fields.add(field);
  for (const text of source.strings) code.strings.add(text);
  code.comparisons.push(...source.comparisons);
  const scopes = readClosureScopes(run);
  const variables = new Map<string, unknown>();
  for (const reference of source.references) {
    const [name, ...keys] = reference.path;
    const scope = scopes.find((one) => name in one);
    // Of the globals, only `console` and what a test runner has assigned can assert.
    if (scope === undefined || (scope === scopes.at(-1) && name !== 'console' && !isAssigned(scope, name))) continue;
    const value = variables.getOrInsertComputed(name, () => scope[name]);
    const isConsole = scope[name] === scopes.at(-1)!.console;
    const replaced = isConsole
      ? { keys, standIn: keys[0] === 'assert' ? replaceLibrary(assertOrThrow, reference, code) : () => {} }
      : findStandIn(scope[name], reference, code);
    if (replaced !== undefined) variables.set(name, override(value, replaced.keys, replaced.standIn));
  }
  const create = findRealm(run).Object.constructor(...variables.keys(), `return ${source.expression}`);
  code.copies.set(run, create(...variables.values()));
  return code.copies.get(run)!;
}

function isAssigned(global: object, name: string): boolean {
  const { enumerable = true, value } = Object.getOwnPropertyDescriptor(global, name) ?? {};
  return enumerable && value !== undefined;
}

/** Follows a reference from its variable to the first function. Returns the keys that lead there, and what the probe calls instead. */
function findStandIn(variable: unknown, reference: OuterReference, code: RuleCode) {
  const keys: string[] = [];
  let owner: unknown;
  let value: unknown = variable;
  for (const key of reference.path.slice(1)) {
    if (typeof value === 'function' && !isErrorClass(Object(value)[key])) break;
    [owner, value] = [value, Object(value)[key]];
    keys.push(key);
  }
  if (typeof value !== 'function' || isHarmless(value as Callable)) {
    // The rule may pick a function from a table, as in `checks[type]` or `checks.get(type)`.
    const table = typeof value !== 'function' ? value : Symbol.iterator in Object(owner) ? owner : undefined;
    code.isOpaque ||= holdsFunction(table);
    return undefined;
  }
  const run = value as Callable;
  // Every library's `assert` and `expect` has methods, and a helper has none.
  const isLibrary = NODE_ASSERTIONS.has(run) || Object.values(run).some((field) => typeof field === 'function');
  return { keys, standIn: isLibrary ? replaceLibrary(run, reference, code) : copyFunction(run, code) };
}

const isErrorClass = (value: unknown) => 'message' in Object(Object(value).prototype);

/** Creating an error does not throw it. */
function isHarmless(run: Callable): boolean {
  const isBuiltIn = run.name !== '' && String(run) === `function ${run.name}() { [native code] }`;
  return isBuiltIn || NODE_UTILITIES.has(run) || isErrorClass(run);
}

function holdsFunction(value: unknown, seen = new Set<unknown>()): boolean {
  if (typeof value !== 'object' || value === null || seen.has(value)) return typeof value === 'function';
  seen.add(value);
  if (typeof value.constructor === 'function' && !isHarmless(value.constructor as Callable)) return true;
  const parts = util.types.isMap(value) || util.types.isSet(value) ? [...value.values()] : Object.values(value);
  return parts.some((part) => holdsFunction(part, seen));
}

/** Returns a view of `owner` that has `value` under these keys. */
function override(owner: unknown, [key, ...keys]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  return Object.create(Object(owner), { [key]: { value: override(Object(owner)[key], keys, value) } });
}

function replaceLibrary(library: Callable, { path, isConstantCall }: OuterReference, code: RuleCode): Callable {
  code.hasAssertion = true;
  code.hasFailure ||= isConstantCall || [library.name, ...path.slice(1)].some((key) => FAILING_METHODS.includes(key));
  function fail(): never {
    code.calls++;
    throw new Error('the rule has reached an assertion');
  }
  function call(...parameters: unknown[]): unknown {
    // `expect(value)` asserts nothing until a matcher is chosen. In all libraries, it returns an object with `not`.
    if (!('not' in Object(library(...parameters)))) fail();
    code.calls++;
    return new Proxy(Object.freeze({}), { get: (_, key) => (key === 'then' ? undefined : fail()) });
  }
  return new Proxy(call, { get: fail });
}
