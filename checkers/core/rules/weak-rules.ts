/**
 * Finds signs that a rule held only because of a mistake in it. They are warnings, because a correct rule can show them too.
 * A warning's text is the same for every seed, so that a search can tell whether all of its runs have it.
 */

import { groupByKey } from '../../../src/support/collections.js';
import { callRule, inputAt, type RuleInput, type Timeline, type UserRule } from './call-rule.js';
import { createView, stopWatchedCall } from './idle.js';
import type { RuleOperation } from './types.js';

/** Calls a rule as its check did, with the operations seen through `view`. Returns true if no call threw. */
type Replay = (rule: UserRule, view?: (operation: RuleOperation) => RuleOperation) => boolean;

/** A correct run never reaches the assertion of `if (bad) assert.fail()`, and Chai's `should` needs no variable. */
const UNOBSERVABLE = /\b(fail\)?\(|throw\b|unreachable\b)|\(false\b|\.should\b/;
/** The field with which an assertion begins, such as `left` in `assert(result.left >= 0)`. */
const ASSERTION = /(?:assert|expect)[\w.]*\)?\(\s*(?:!?(?:\w+\.)?(?:result|args)\.(\w+))?/gi;

/**
 * An assertion that holds leaves no trace, but there are two proofs that none ran. A copy of the rule that lacks the variables
 * of its module, and thus `assert`, runs without an error. Or the rule never reads the fields with which its assertions begin.
 */
export function missesAssertions(rule: UserRule, holds: Replay): boolean {
  const source = String(rule.run);
  if (UNOBSERVABLE.test(source)) return false;
  if (!isolatedCopies.has(rule.run)) isolatedCopies.set(rule.run, compileIsolated(rule));
  if (holds({ ...rule, run: isolatedCopies.get(rule.run)! })) return true;
  const fields = Array.from(source.matchAll(ASSERTION), ([, field]) => field);
  if (fields.length === 0 || !fields.every(Boolean)) return false;
  return holds(rule, createView({ onField: (key) => fields.includes(key) && stopWatchedCall() }));
}

const isolatedCopies = new WeakMap<object, UserRule['run']>();
const PURE_GLOBALS = /^(undefined|NaN|Infinity|Object|Array|Map|Set|Math|JSON|Number|String|Boolean|BigInt)$/;
const EMPTY_SCOPE = new Proxy({}, { has: (_, name) => !PURE_GLOBALS.test(String(name)) && stopWatchedCall() });

function compileIsolated({ run, realm }: UserRule): UserRule['run'] {
  for (const expression of [`(${run})`, `Object.values({${run}})[0]`])
    try {
      return realm.Object.constructor('scope', `with (scope) return ${expression}`)(EMPTY_SCOPE);
    } catch {
      // A method is no expression, and a bound function has no source.
    }
  return stopWatchedCall;
}

/** Proxies are slow, so only this many operations of each type are watched, and only this many accesses in each call. */
const SAMPLE_SIZE = 4;
const MAX_ACCESSES = 200;

function sampleByType(operations: readonly RuleOperation[]): RuleOperation[] {
  const successful = operations.filter(({ outcome }) => outcome === 'ok');
  return [...groupByKey(successful, ({ type }) => type).values()].flatMap((list) =>
    list.filter((_, i) => i % Math.ceil(list.length / SAMPLE_SIZE) === 0),
  );
}

export function sampleInputs(timeline: Timeline): RuleInput[] {
  return sampleByType(timeline.operations).map((one) => inputAt(timeline, timeline.operations.indexOf(one)));
}

/** Returns the fields that a rule names and reads, such as `result.left`, but that no operation of the types in question has. */
export function findAbsentFields(
  rule: UserRule,
  inputs: readonly RuleInput[],
  all: readonly RuleOperation[],
): string[] {
  // This leaves out computed keys, and the fields that assertion libraries look for.
  const words = new Set(String(rule.run).match(/[A-Za-z_]\w*/g));
  const reads: { key: string; part: string; type: string }[] = [];
  let accesses = 0;
  const view = createView({
    onField(key, { type }, part) {
      if (++accesses > MAX_ACCESSES) stopWatchedCall();
      if (words.has(key)) reads.push({ key, part, type });
    },
  });
  const watched = new Set(sampleByType(all));
  for (const { subjects, others, pending } of inputs) {
    accesses = 0;
    callRule(rule, {
      subjects: subjects.map(view),
      others: others.map((one) => (watched.has(one) ? view(one) : one)),
      pending,
    });
  }
  return [...groupByKey(reads, ({ part, key }) => (part ? `${part}.${key}` : key))].flatMap(([field, list]) => {
    const [{ key, part }] = list;
    const types = new Set(list.map(({ type }) => type));
    return all.some((one) => types.has(one.type) && (part ? hasKey(Reflect.get(one, part), key) : key in one))
      ? []
      : field;
  });
}

function hasKey(value: unknown, key: string): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    (key in value || Object.values(value).some((part) => hasKey(part, key)))
  );
}
