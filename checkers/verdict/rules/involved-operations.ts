/**
 * Finds the operations that a violation is about. A rule that filters a list touches all of it, so what it reads says little.
 * Instead it is called again with less and less, for as long as it fails in the same way:
 *
 * 1. The final reads are reduced to those that show the violation, and their results to the wrong entries.
 * 2. The other operations are reduced to those that the failure needs, such as four orders for three hats.
 * 3. The values in the message and in the wrong entries name a subject, such as the hat. That removes the operations which
 *    were needed only to get past an earlier assertion. If the failure needs no operation, the subject's updates are cited.
 */

import { inspect, types } from 'node:util';
import { ddmin } from '../../../src/support/ddmin.js';
import { isExactNumber, isJsonContainer } from '../../../src/support/exact-numbers.js';
import { callRuleOnAltered, type RuleInput, type UserRule } from './call-rule.js';
import { describeAssertion, formatThrowSite } from './failure-text.js';
import { createView } from './idle.js';
import { copyFrozen } from './operations.js';
import type { RuleOperation } from './types.js';

/** Each reduction calls the rule at most this often, and less often in a long history. Counts keep verdicts repeatable. */
const MAX_CALLS = 600;
const MIN_CALLS = 100;
const MAX_VISITED_OPERATIONS = 2e6;

export interface RuleEvidence {
  subjects: readonly RuleOperation[];
  related: readonly RuleOperation[];
}

export function findRuleEvidence(
  rule: UserRule,
  input: RuleInput,
  error: unknown,
  isUpdate: (operation: RuleOperation) => boolean,
): RuleEvidence {
  const place = formatThrowSite(error);
  const message = describeAssertion(error);
  const all = [...input.others, ...input.pending];
  const calls = Math.max(MIN_CALLS, Math.min(MAX_CALLS, Math.floor(MAX_VISITED_OPERATIONS / all.length)));
  const fails = (changed: Partial<RuleInput>, withSameMessage = true) => {
    const failure = callRuleOnAltered(rule, { ...input, ...changed });
    if (failure?.kind !== 'violated' || formatThrowSite(failure.error) !== place) return false;
    return !withSameMessage || describeAssertion(failure.error) === message;
  };

  const subjects = ddmin(input.subjects, (kept) => kept.length > 0 && fails({ subjects: kept }), { calls });
  const { actual, expected } = Object(Object(error).matcherResult ?? error);
  const clues = listDifferences(actual, expected);
  const budget = { calls };
  const pruned = [...subjects];
  for (const [i, subject] of subjects.entries()) {
    const withResult = (result: unknown) => ({ ...subject, result: copyFrozen(result, rule.realm) }) as RuleOperation;
    const test: PruneTest = (result, isExact) => fails({ subjects: pruned.with(i, withResult(result)) }, isExact);
    const result = prune(subject.result, test, budget, clues);
    // Pruning may have changed the message.
    if (result !== subject.result && test(result, true)) pruned[i] = withResult(result);
  }

  const isPending = new Set(input.pending);
  const failsWith = (kept: readonly RuleOperation[]) =>
    fails({
      subjects: pruned,
      others: kept.filter((one) => !isPending.has(one)),
      pending: kept.filter((one) => isPending.has(one)),
    });
  const remaining = { calls };
  const needed = ddmin(all, failsWith, remaining);
  if (needed.length > 0 && clues.length === 0) clues.push(...findLastLookup(rule, { ...input, subjects }));
  const candidates = needed.length > 0 ? needed : all.filter(isUpdate);
  const topic = findTopic(candidates, createScorer(message, clues, subjects, all));
  // An unfinished reduction may have left any operation.
  if (needed.length > 0 && remaining.calls > 0)
    return { subjects, related: topic?.isCertain ? needed.filter((one) => !topic.excludes(one)) : needed };
  const related = topic === undefined ? [] : candidates.filter(topic.includes);
  const effective = related.filter(({ outcome }) => outcome !== 'fail');
  return { subjects, related: effective.length > 0 ? effective : related };
}

/** A value that may name the subject of a violation, with the name of its field if it has one. */
type Clue = [field: string | undefined, value: unknown];
type PruneTest = (value: unknown, isExact: boolean) => boolean;

const listFields = (value: unknown): Clue[] =>
  isJsonContainer(value) ? Object.entries(value).filter(([, field]) => !isJsonContainer(field)) : [[undefined, value]];

/** Returns what identifies the entries in which two compared lists, sets or maps differ. */
function listDifferences(actual: unknown, expected: unknown): Clue[] {
  if (!isJsonContainer(actual) || !isJsonContainer(expected)) return [];
  const entries = [actual, expected].flatMap((side, i) => {
    const isKeyed = !(Symbol.iterator in side) || types.isMap(side);
    const list = Symbol.iterator in side ? [...(side as Iterable<unknown>)] : Object.entries(side);
    return list.map((entry) => ({ entry, sign: i === 0 ? 1 : -1, isKeyed }));
  });
  return [...Map.groupBy(entries, ({ entry }) => inspect(entry, { sorted: true })).values()]
    .filter((equal) => equal.reduce((sum, { sign }) => sum + sign, 0) !== 0)
    .flatMap(([{ entry, isKeyed }]) => listFields(isKeyed ? (entry as unknown[])[0] : entry));
}

/** Reduces the lists and maps in a result to their wrong entries, and adds what identifies those to `clues`. */
function prune(value: unknown, test: PruneTest, budget: { calls: number }, clues: Clue[]): unknown {
  if (!isJsonContainer(value) || budget.calls-- <= 0) return value;
  const isList = Array.isArray(value);
  const build = (kept: readonly [string, unknown][]) =>
    isList ? kept.map(([, one]) => one) : Object.fromEntries(kept);
  let entries: readonly [string, unknown][] = Object.entries(value);
  if (isList || new Set(entries.map(([, field]) => typeof field)).size === 1) {
    // If an empty collection fails too, something is missing or a sum is wrong, and no entry is to blame.
    if (test(build([]), false)) return value;
    for (const isExact of [true, false]) entries = ddmin(entries, (kept) => test(build(kept), isExact), budget);
    if (budget.calls <= 0) return value;
    clues.push(...entries.flatMap(([key, one]): Clue[] => (isList ? listFields(one) : [[undefined, key]])));
    if (isList) return build(entries);
  } else clues.push(...listFields(value));
  for (const [i, [key, field]] of entries.entries()) {
    const testField: PruneTest = (part, isExact) => test(build(entries.with(i, [key, part])), isExact);
    entries = entries.with(i, [key, prune(field, testField, budget, clues)]);
  }
  return build(entries);
}

/** Returns the key that the rule read last in a result, as `hat` in `stock[item]`, unless it read them all at once. */
function findLastLookup(rule: UserRule, input: RuleInput): Clue[] {
  let last: [key: string, container: object] | undefined;
  const listed = new Set<object>();
  const view = createView({
    onValue: (key, container) => (last = [key, container]),
    onKeys: (container) => listed.add(container),
  });
  callRuleOnAltered(rule, { ...input, subjects: input.subjects.map(view) });
  return last === undefined || listed.has(last[1]) || Array.isArray(last[1]) ? [] : [[undefined, last[0]]];
}

/** From this score on, a value is no coincidence. */
const CERTAIN = 2;

/**
 * Returns a function that rates how likely a field of an operation names the subject of the violation.
 *
 * A field scores 3 if the assertion's message mentions its value, 2 if that is among the clues from the wrong results, and 1 if it
 * is an argument of the failing read. These add up. With the message "hat is oversold", `item: "hat"` scores at least 3.
 */
function createScorer(
  message: string,
  clues: readonly Clue[],
  subjects: readonly RuleOperation[],
  all: readonly RuleOperation[],
): (clue: Clue) => number {
  const toWords = (text: string) => ` ${text.match(/-?[\p{L}\p{N}_]+(?:[-.][\p{L}\p{N}_]+)*/gu)?.join(' ') ?? '\n'} `;
  const words = toWords(message);
  const toKey = ([field, value]: Clue) => `${field}=${value}`;
  const [found, own] = [clues, subjects.flatMap(({ args }) => listFields(args))].map(
    (list) => new Set(list.map(toKey)),
  );
  const values = new Set(clues.map(([, value]) => String(value)));
  const byField = Map.groupBy(all.flatMap(listOperationFields), ([field]) => field);
  // A bare number may be a count, so it is taken only for an ID: a field whose values seldom repeat.
  const ids = new Set(
    [...byField].flatMap(([field, list]) => (2 * new Set(list.map(toKey)).size > list.length ? [field] : [])),
  );
  return ([field, value]) => {
    const isNamed = words.includes(toWords(String(value)));
    const isText = typeof value === 'string';
    const inMessage = words.includes(toWords(`${field} ${value}`)) || (isText && isNamed);
    const inResult =
      found.has(toKey([field, value])) ||
      (isText ? values.has(value) : found.has(toKey([undefined, value])) && (isNamed || ids.has(field)));
    const isOwn = own.has(toKey([field, value]));
    return 3 * Number(inMessage) + CERTAIN * Number(inResult) + Number(isOwn);
  };
}

/** An ID may be chosen by the client or by the server. */
function listOperationFields({ args, result }: RuleOperation): Clue[] {
  const fields = [...listFields(args), ...(Array.isArray(result) ? [] : listFields(result))];
  return fields.filter(([, value]) => typeof value === 'string' || isExactNumber(value));
}

/** Finds the field with the best score, and of equally good ones the one that selects the fewest operations. */
function findTopic(operations: readonly RuleOperation[], score: (clue: Clue) => number) {
  const scored = operations.flatMap(listOperationFields).map((clue) => ({ clue, score: score(clue) }));
  const best = scored.reduce((max, one) => Math.max(max, one.score), 0);
  if (best === 0) return undefined;
  const groups = Map.groupBy(
    scored.flatMap((one) => (one.score === best ? [one.clue] : [])),
    ([field]) => field,
  );
  const [field, clues] = [...groups].reduce((a, b) => (b[1].length < a[1].length ? b : a));
  const values = new Set(clues.map(([, value]) => value));
  // An account may be the `from` of one transfer and the `to` of another.
  const includes = (operation: RuleOperation) =>
    listOperationFields(operation).some(
      ([name, value]) => values.has(value) && (name === field || typeof value === 'string' || groups.has(name)),
    );
  const excludes = (operation: RuleOperation) =>
    !includes(operation) && listOperationFields(operation).some(([name]) => name === field);
  return { isCertain: best >= CERTAIN, includes, excludes };
}
