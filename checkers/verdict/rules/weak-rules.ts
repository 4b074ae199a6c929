/** Decides what it is worth that a rule held: a mistake in the rule may have kept it from failing. */

import { mapJsonValues } from '../../../src/history/json/exact-json.js';
import { isJsonContainer } from '../../../src/support/exact-numbers.js';
import { didYouMean, editDistance } from '../../../src/support/text/did-you-mean.js';
import { analyzeRule } from './assertions.js';
import { callRule, inputAt, type RuleInput, type Timeline, type UserRule } from './call-rule.js';
import { createView, failsOnWrongResponse, stopWatchedCall } from './idle.js';
import { copyFrozen } from './operations.js';
import type { RuleOperation } from './types.js';

/**
 * - `tested`: an assertion ran.
 * - `could-fail`: none ran, but a wrong response would have failed one.
 * - `unreached`: its conditions kept it from every assertion. A rare result looks the same as a mistyped one.
 * - `cannot-fail`: no history can fail it.
 */
export type RuleStrength = 'tested' | 'could-fail' | 'unreached' | 'cannot-fail';

/** Calls a rule as its check did, with the operations seen through `view`. Returns true if no call threw. */
export type RuleReplay = (rule: UserRule, view?: (operation: RuleOperation) => RuleOperation) => boolean;

export function rateRule(
  rule: UserRule,
  holds: RuleReplay,
  samples: readonly RuleInput[],
  readsAbsentField: boolean,
): RuleStrength {
  const code = analyzeRule(rule.run);
  code.calls = 0;
  if (code.isOpaque || (code.hasAssertion && !holds({ ...rule, run: code.probe }))) return 'tested';
  const readsResults = !holds(
    rule,
    createView({ onValue: (_key, _owner, part) => part === 'result' && stopWatchedCall() }),
  );
  const missesResults = code.fields.has('result') && !readsResults;
  // In `if (bad) throw`, the condition is the assertion.
  if (code.hasFailure && !missesResults && !readsAbsentField) return 'tested';
  if (samples.some((input) => failsOnWrongResponse(rule, input))) return code.hasFailure ? 'tested' : 'could-fail';
  if (code.hasFailure) return 'unreached';
  // If the probe held despite calls, they lack a matcher, or the rule catches their errors.
  return !code.hasAssertion || code.calls > 0 ? 'cannot-fail' : 'unreached';
}

/** Returns the exported functions that assert, but that no rule uses. Each may be a helper of another file, or a forgotten rule. */
export function listUnusedExports(exported: object, rules: readonly UserRule[]): string[] {
  const mayBeUsed = (helper: object) =>
    rules.map(({ run }) => analyzeRule(run)).some(({ copies, isOpaque }) => isOpaque || copies.has(helper));
  return Object.entries(exported).flatMap(([name, value]) =>
    typeof value === 'function' && !mayBeUsed(value) && analyzeRule(value).hasAssertion ? name : [],
  );
}

/** Proxies are slow, so only this many operations of each type are watched, and only this many accesses in each call. */
const SAMPLE_SIZE = 4;
const MAX_ACCESSES = 200;

function sampleByType(operations: readonly RuleOperation[]): RuleOperation[] {
  const successful = operations.filter(({ outcome }) => outcome === 'ok');
  return [...Map.groupBy(successful, ({ type }) => type).values()].flatMap((list) => sampleEvenly(list, SAMPLE_SIZE));
}

export function sampleEvenly<Item>(items: readonly Item[], size: number): Item[] {
  return items.filter((_, i) => i % Math.ceil(items.length / size) === 0);
}

export function sampleInputs(timeline: Timeline): RuleInput[] {
  return sampleByType(timeline.operations).map((one) => inputAt(timeline, timeline.operations.indexOf(one)));
}

/** A field or a string that a rule expects, but that no operation has. */
export interface AbsentName {
  /** What the rule does with it, such as `reads result.left, which was always absent`. */
  use: string;
  /** A similar name that the operations do have. */
  similar: string | undefined;
  /** Otherwise the name may be right, and belong to a rare result. */
  isMisspelled: boolean;
}

/**
 * Returns the fields that a rule names and reads, such as `result.left`, but that no operation of the types in question has. Such a field is
 * misspelled if the name of a real one differs by one character or in case, or is similar and the rule would fail if it read that instead.
 * If the rule names the real field too, it may know both, so it must always fail in that way.
 */
export function findAbsentFields(
  rule: UserRule,
  inputs: readonly RuleInput[],
  all: readonly RuleOperation[],
  holds: RuleReplay,
): AbsentName[] {
  // This leaves out computed keys, and the fields that assertion libraries look for.
  const { fields } = analyzeRule(rule.run);
  const reads: { key: string; part: string; type: string }[] = [];
  let accesses = 0;
  const view = createView({
    onField(key, { type }, part) {
      if (++accesses > MAX_ACCESSES) stopWatchedCall();
      if (fields.has(key)) reads.push({ key, part, type });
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
  return [...Map.groupBy(reads, ({ part, key }) => (part ? `${part}.${key}` : key))].flatMap(([field, list]) => {
    const [{ key, part }] = list;
    const types = new Set(list.map(({ type }) => type));
    const examined = all.filter(({ type }) => types.has(type));
    if (examined.some((one) => (part ? hasKey(Reflect.get(one, part), key) : key in one))) return [];
    const names = new Set(examined.flatMap((one) => (part ? listKeys(Reflect.get(one, part)) : [])));
    const holdsWith = (fill: (owner: Fields) => unknown, name: string) =>
      holds(
        rule,
        createAlteredView(rule, (owner) => (name in owner ? { ...owner, [key]: fill(owner) } : owner)),
      );
    function isIntended(name: string): boolean {
      const [read, present] = [key, name].map((one) => one.toLowerCase());
      const isNear = editDistance(read, present) <= 1;
      if (isNear && !fields.has(name)) return true;
      // These are often related fields, such as `locked` and `unlocked`.
      const isRelated = read.includes(present) || present.includes(read);
      if (!isNear && (fields.has(name) || isRelated || didYouMean(key, [name]) === undefined)) return false;
      if (holdsWith((owner) => owner[name], name)) return false;
      // A rule that asserts the absence of the field fails on any value.
      return !isNear || holdsWith(() => true, name);
    }
    const intended = didYouMean(key, [...names].filter(isIntended));
    const similar =
      intended ??
      didYouMean(
        key,
        [...names].filter((name) => editDistance(key, name) === 1),
      );
    return { use: `reads ${field}, which was always absent`, similar, isMisspelled: intended !== undefined };
  });
}

/** Shorter words are often one character apart, like `get` and `set`. */
const MIN_VALUE_LENGTH = 4;

/**
 * Returns the strings that a rule compares a field with, and that the field never has, although it has a value that is one character away
 * and that the rule does not name. Such a string is misspelled if the rule would fail with that value in its place.
 */
export function findAbsentValues(rule: UserRule, all: readonly RuleOperation[], holds: RuleReplay): AbsentName[] {
  const { comparisons, strings } = analyzeRule(rule.run);
  return [...Map.groupBy(comparisons, ({ name }) => name)].flatMap(([name, list]) => {
    const values = new Set(all.flatMap(({ args, result }) => listStrings([args, result], name)));
    return [...new Set(list.map(({ text }) => text))].flatMap((text) => {
      if (values.has(text) || text.length < MIN_VALUE_LENGTH) return [];
      const isNear = (value: string) => editDistance(text.toLowerCase(), value.toLowerCase(), 2) <= 1;
      const similar = didYouMean(
        text,
        [...values].filter((value) => !strings.has(value) && isNear(value)),
      );
      if (similar === undefined) return [];
      const view = createAlteredView(rule, (owner) => (owner[name] === similar ? { ...owner, [name]: text } : owner));
      return {
        use: `compares ${name} with "${text}", which never occurred`,
        similar,
        isMisspelled: !holds(rule, view),
      };
    });
  });
}

type Fields = Record<string, unknown>;

/** Returns a view in which `alter` has replaced each object in the arguments and the results. */
function createAlteredView({ realm }: UserRule, alter: (owner: Fields) => Fields) {
  const alterObject = (value: unknown) =>
    isJsonContainer(value) && !Array.isArray(value) ? alter(value as Fields) : value;
  const copies = new Map<RuleOperation, RuleOperation>();
  return (one: RuleOperation) =>
    copies.getOrInsertComputed(one, () => {
      const [args, result] = [one.args, one.result].map((part) => part && mapJsonValues(part, alterObject));
      return copyFrozen({ ...one, args, result }, realm) as RuleOperation;
    });
}

/** Returns the strings that `value` has under `key`, at any depth. */
function listStrings(value: unknown, key: string): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, part]) =>
    name === key && typeof part === 'string' ? part : listStrings(part, key),
  );
}

function listKeys(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...Object.keys(value), ...Object.values(value).flatMap(listKeys)];
}

function hasKey(value: unknown, key: string): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    (key in value || Object.values(value).some((part) => hasKey(part, key)))
  );
}
