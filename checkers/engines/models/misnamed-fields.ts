/** Finds a name that a model's `operations` use, and that the system does not. That is most likely a mistake in the model. */

import { copyData } from '../../../src/support/data/copy-data.js';
import { isSameData } from '../../../src/support/data/data-digest.js';
import { fingerprintOf } from '../../../src/support/data/fingerprint.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import type { ModelProblem, ModelTask } from './check.js';
import type { GuardedModel } from './guard-model.js';
import { formatModelValue, probeModel } from './model-caller.js';
import { hasFields, listReplyDifferences, matchesReply } from './reply-differences.js';

/** `stuck` is the call at which a search has failed, and `states` are some that it has reached. Returns a clause. */
export function findMisnamedField(
  { guarded, calls, tasks, isImported }: ModelProblem,
  stuck: ModelTask,
  states: readonly unknown[],
): string | undefined {
  const keyOf = ({ operation }: ModelTask) => guarded.partitionOf(calls[operation]);
  const running = tasks.filter(
    (task) => task.invoke <= stuck.end! && task.end! >= stuck.end! && keyOf(task) === keyOf(stuck),
  );
  const byName = Map.groupBy(tasks, ({ op }) => guarded.callOf(op).f);
  // The search may blame a call that needs another, which it could not place.
  for (const { op } of running) {
    const alike = byName.get(guarded.callOf(op).f)!;
    const found = findUnreturnedField(guarded, op, alike, states);
    if (found !== undefined) return found;
  }
  // In a log, `args` has each value under two names.
  for (const [name, alike] of isImported ? [] : byName) {
    const found =
      findUnsentArgument(guarded, name, alike, states) ??
      findUnreturnedChoice(guarded, name, alike, { running, states });
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Finds a result that differs only in having another shape than every reply. */
function findUnreturnedField(
  { callOf, predict }: GuardedModel,
  op: number,
  alike: readonly ModelTask[],
  states: readonly unknown[],
): string | undefined {
  const { f } = callOf(op);
  const outputs = alike.flatMap((task) => (task.end === undefined ? [] : [callOf(task.op).output]));
  const predictions = states.flatMap((state) => probeModel(() => predict!(state, op)) ?? []);
  const isPossible = predictions.some(
    ({ expected, actual }) => !hasOnlyNulls(expected) && matchesReply(expected, actual),
  );
  if (!outputs.every(hasFields) || isPossible) return undefined;
  const returned = [...new Set(outputs.flatMap(Object.keys))];
  for (const { expected, actual } of predictions) {
    if (expected === null || matchesReply(expected, actual)) continue;
    if (!hasFields(expected))
      return `operations.${f} returned ${formatModelValue(expected)}, but the replies have fields. Return an object, such as {${returned[0] ?? 'result'}: VALUE}`;
    const differing = listReplyDifferences(expected, actual).map(({ path }) => String(path[0]));
    // A reply that lacks the field, and has no other in its place, may have lost its value.
    const hasSpare = returned.some((field) => !Object.hasOwn(expected, field));
    if (hasSpare && differing.every((field) => !Object.hasOwn(Object(actual), field) && !returned.includes(field)))
      return `operations.${f} returns "${differing[0]}", which no reply to ${f} has. They have ${joinWithAnd(returned)}. Correct the name in the model, or add the field to the reply`;
  }
  return undefined;
}

/** Such a result matches a reply with any other names. */
function hasOnlyNulls(result: unknown): boolean {
  const values = hasFields(result) ? Object.values(result) : [];
  return values.length > 0 && values.every((value) => (value ?? null) === null);
}

const SAMPLED_CALLS = 8;

/** Returns a view of `fields` that adds each name that is read from it to `read`. */
function watchFields(fields: object, read: Set<string>): object {
  return new Proxy(fields, {
    get(target, field) {
      if (typeof field === 'string' && field !== 'toJSON' && !(field in Object.prototype)) read.add(field);
      return Reflect.get(target, field);
    },
  });
}

/** Finds an argument that the model reads and no request has, if it also ignores one that they have. */
function findUnsentArgument(
  { callOf, predict, partitionOf }: GuardedModel,
  name: string,
  alike: readonly ModelTask[],
  states: readonly unknown[],
): string | undefined {
  const sent = new Set(alike.flatMap(({ op }) => Object.keys(callOf(op).input as object)));
  const read = new Set<string>();
  for (const { op } of alike.slice(0, SAMPLED_CALLS))
    for (const state of states) probeModel(() => predict!(state, op, { args: (args) => watchFields(args, read) }));
  const [unsent] = read.difference(sent);
  // An operation seldom needs the ID of its request, or the key of its partition.
  const isKey = (field: string) =>
    alike.every(({ op }) => partitionOf(callOf(op)) === fingerprintOf(Object(callOf(op).input)[field]));
  const ignored = [...sent.difference(read)].filter((field) => field !== 'tx' && !isKey(field));
  if (unsent === undefined || ignored.length === 0) return undefined;
  return `operations.${name} reads the argument "${unsent}", which no request has, and ignores ${joinWithAnd(ignored)}. Correct the name in the model or under "args"`;
}

/**
 * Finds a field that the model takes from `reply` and no reply has. That may be an optional field, so it counts only if the value of
 * a field that the model ignores would, in its place, change what the model returns for one of the `running` calls.
 */
function findUnreturnedChoice(
  { callOf, predict }: GuardedModel,
  name: string,
  alike: readonly ModelTask[],
  { running, states }: { running: readonly ModelTask[]; states: readonly unknown[] },
): string | undefined {
  const answered = alike.filter(({ op }) => hasFields(callOf(op).output));
  const returned = new Set(answered.flatMap(({ op }) => Object.keys(callOf(op).output as object)));
  const resultsIn = (state: unknown) => running.map(({ op }) => probeModel(() => predict!(state, op))?.expected);
  const earlier = answered.filter(({ invoke }) => running.some(({ end }) => invoke < end!));
  for (const { op } of earlier.slice(-SAMPLED_CALLS)) {
    const output = callOf(op).output as Record<string, unknown>;
    for (const state of states) {
      const predictWith = (reply: object) => probeModel(() => predict!(state, op, { reply }));
      const read = new Set<string>();
      const usual = predictWith(watchFields(copyData(output), read));
      const [unreturned] = read.difference(returned);
      // A wrong refusal rightly lacks the fields of a success.
      if (usual === undefined || unreturned === undefined || !matchesReply(usual.expected, usual.actual)) continue;
      const meant = Object.keys(output).find((field) => {
        if (read.has(field) || Object.hasOwn(Object(usual.expected), field)) return false;
        const renamed = predictWith(copyData({ ...output, [unreturned]: output[field] }));
        if (renamed === undefined || !matchesReply(renamed.expected, renamed.actual)) return false;
        return !isSameData(resultsIn(renamed.next), resultsIn(usual.next));
      });
      if (meant !== undefined)
        return `operations.${name} stores reply.${unreturned}, which no reply has, and ignores ${meant}. Correct the name in the model, or add the field to the reply`;
    }
  }
  return undefined;
}
