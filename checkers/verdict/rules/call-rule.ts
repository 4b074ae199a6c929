import { types } from 'node:util';
import { isAssertionError } from '../../../src/support/user-code/assertion-errors.js';
import { callUserCode, discardUnfinishedPromises } from '../../../src/support/user-code/user-code-guards.js';
import { copyFrozenList, createGrowingList, type Realm } from './operations.js';
import type { RuleOperation } from './types.js';

/** One of the user's functions. */
export interface UserRule {
  /** The name as a rule of the checker, such as `stock-is-never-negative`. */
  id: string;
  name: string;
  section: 'always' | 'eventually';
  realm: Realm;
  /** What is no longer called after it has exceeded the time limit. The default is `run`. */
  limitKey?: object;
  run(...parameters: unknown[]): unknown;
}

/** The arguments of one call, in the same form for both sections. */
export interface RuleInput {
  /** The one operation of `always`, or the final reads. */
  subjects: readonly RuleOperation[];
  /** `earlier`, or the operations of `eventually`. */
  others: readonly RuleOperation[];
  pending: readonly RuleOperation[];
}

/** A call that did not hold. A rule is `broken` if it threw another error than an assertion's, or returned a verdict. */
export type RuleFailure =
  { kind: 'violated' | 'broken'; error: unknown } | { kind: 'returned'; value: unknown } | { kind: 'async' };

/** Returns undefined if the rule holds. The lists are copied, so this takes linear time. */
export function callRule(rule: UserRule, { subjects, others, pending }: RuleInput): RuleFailure | undefined {
  const copy = (list: readonly RuleOperation[]) => copyFrozenList(list, rule.realm);
  return rule.section === 'always'
    ? attempt(rule, subjects[0], copy(others), copy(pending))
    : attempt(rule, copy(subjects), copy(others));
}

const alteredLimitKeys = new WeakMap<object, object>();

/** Calls a rule on an input that no run produced. If it hangs there, it can still be called on real inputs. */
export function callRuleOnAltered(rule: UserRule, input: RuleInput): RuleFailure | undefined {
  if (!alteredLimitKeys.has(rule.run)) alteredLimitKeys.set(rule.run, {});
  return callRule({ ...rule, limitKey: alteredLimitKeys.get(rule.run)! }, input);
}

function attempt(rule: UserRule, ...parameters: unknown[]): RuleFailure | undefined {
  const { run, limitKey = run } = rule;
  try {
    const value = callUserCode(limitKey, () => run(...parameters));
    const isUnfinished = discardUnfinishedPromises();
    if (isUnfinished || typeof (value as PromiseLike<unknown> | undefined)?.then === 'function')
      return { kind: 'async' };
    return isComplaint(value, parameters) ? { kind: 'returned', value } : undefined;
  } catch (error) {
    discardUnfinishedPromises();
    return { kind: isAssertionError(error) ? 'violated' : 'broken', error };
  }
}

/**
 * Whether a returned value reports a failure: it has `false`, an error, or a text that the rule has made up. An arrow function
 * may also return something by accident, such as a part of its input or an object of an assertion library.
 *
 * So a value counts only if it does not come from the input. `(op) => op.result.status` may return "sold out", which is no
 * complaint. `(op) => op.result.seat > 0 || 'no seat'` may return "no seat", which is one. `key` is the field under which `value`
 * was found.
 */
function isComplaint(value: unknown, input: unknown, key = '', depth = 0): boolean {
  if (value === false) return depth === 0 || Number.isInteger(Number(key)) || !hasEntry(input, false, key);
  if (typeof value === 'string') return value !== '' && !hasEntry(input, value, key === 'outcome' ? key : undefined);
  if (types.isNativeError(value)) return true;
  // The input is frozen, or a watched view.
  if (typeof value !== 'object' || value === null || Object.isFrozen(value) || types.isProxy(value)) return false;
  const isLiteral = Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
  if (!isLiteral || depth === MAX_COMPLAINT_DEPTH) return false;
  return Object.entries(value).some(([name, part]) => isComplaint(part, input, name, depth + 1));
}

/** Enough for `{problems: [{text}]}`. A returned value may be cyclic. */
const MAX_COMPLAINT_DEPTH = 3;

/** Whether `data` has this value at any depth, under `key` if that is given. The keys of a map are values too. */
function hasEntry(data: unknown, value: unknown, key?: string): boolean {
  if (typeof data !== 'object' || data === null) return false;
  // Outcomes are our own words, so a returned "fail" is no part of the user's data.
  const fits = (name: string) => (key === undefined ? name !== 'outcome' : name === key);
  return Object.entries(data).some(
    ([name, part]) => name === value || (part === value && fits(name)) || hasEntry(part, value, key),
  );
}

/** The operations in the order of their completions. Those that never completed come last. */
export interface Timeline {
  operations: readonly RuleOperation[];
  /** Returns the operations that were in progress when the one at this index completed. */
  pendingAt(index: number): readonly RuleOperation[];
}

export function inputAt({ operations, pendingAt }: Timeline, index: number): RuleInput {
  return { subjects: [operations[index]], others: operations.slice(0, index), pending: pendingAt(index) };
}

/** Calls an `always` rule for each operation, up to its first failure. The rule sees the operations through `view`. */
export function findFirstFailure(
  rule: UserRule,
  { operations, pendingAt }: Timeline,
  view = (operation: RuleOperation) => operation,
): { index: number; failure: RuleFailure } | undefined {
  const earlier = createGrowingList<RuleOperation>(rule.realm);
  for (const [index, operation] of operations.entries()) {
    const seen = view(operation);
    const failure = attempt(rule, seen, earlier, copyFrozenList(pendingAt(index).map(view), rule.realm));
    if (failure !== undefined) return { index, failure };
    earlier[index] = seen;
  }
  const index = operations.findIndex((operation, i) => earlier[i] !== view(operation));
  const error = { name: 'TypeError', message: 'Cannot assign to the read only list "earlier"' };
  return index < 0 ? undefined : { index, failure: { kind: 'broken', error } };
}
