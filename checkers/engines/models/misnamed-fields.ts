/** Finds a name that a model's `operations` use, and that the system does not. That is most likely a mistake in the model. */

import { copyData } from '../../../src/support/data/copy-data.js';
import { fingerprintOf } from '../../../src/support/data/fingerprint.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import { type ModelProblem, type ModelTask, withoutLostReads } from './check.js';
import type { GuardedModel } from './guard-model.js';
import { searchLevel } from './level-search.js';
import { formatModelValue, probeModel } from './model-caller.js';
import { hasFields, listReplyDifferences, matchesReply } from './reply-differences.js';

/** `stuck` is the call at which a search has failed, and `states` are some that it has reached. Returns a clause. */
export function findMisnamedField(
  problem: ModelProblem,
  stuck: ModelTask,
  states: readonly unknown[],
): string | undefined {
  const { guarded, calls, tasks, isImported } = problem;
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
  if (isImported) return undefined;
  for (const [name, alike] of byName) {
    const found = findUnsentArgument(guarded, name, alike, states);
    if (found !== undefined) return found;
  }
  const earlier = tasks.filter((task) => task.invoke <= stuck.end! && keyOf(task) === keyOf(stuck));
  return findMisnamedReplyField(problem, withoutLostReads(problem, earlier), states);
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

/** In the replies to `name`, the model reads the field `missing`, which none has, and ignores `spare`. */
interface Misnaming {
  name: string;
  missing: string;
  spare: string;
}

const MAX_MISNAMINGS = 8;
const SHARE_OF_STEPS = 0.05;

/**
 * Finds a field that the model takes from `reply` and no reply has. That may be an optional field, so it counts only if the search
 * of `tasks` gets further once the replies have one of their ignored values under that name.
 */
function findMisnamedReplyField(
  problem: ModelProblem,
  tasks: readonly ModelTask[],
  states: readonly unknown[],
): string | undefined {
  const { callOf, operationOf } = problem.guarded;
  const suspects = [...Map.groupBy(problem.tasks, ({ op }) => callOf(op).f)]
    .flatMap(([name, alike]) => listMisnamings(problem.guarded, name, alike, states))
    .slice(0, MAX_MISNAMINGS);
  if (suspects.length === 0) return undefined;

  /** Returns the event at which the search fails, Infinity if it finds an order, or -1 if it is undecided. */
  function findEndOfSearch(searched: readonly ModelTask[]): number {
    const result = unlessOutOfBudget(() => probeModel(() => searchLevel(problem, searched, SHARE_OF_STEPS)));
    problem.allowWork(Infinity);
    if (result?.is === 'refuted') return result.failure.task.end!;
    return result?.is === 'found' ? Infinity : -1;
  }

  function correct(task: ModelTask, { name, missing, spare }: Misnaming): ModelTask {
    const call = callOf(task.op);
    if (call.f !== name || !hasFields(call.output) || !Object.hasOwn(call.output, spare)) return task;
    return { ...task, op: operationOf({ ...call, output: { ...call.output, [missing]: call.output[spare] } }) };
  }

  const originalEnd = findEndOfSearch(tasks);
  // If the original search is undecided within this share, only an order shows progress.
  const end = originalEnd < 0 ? Number.MAX_VALUE : originalEnd;
  const found = suspects.find((suspect) => findEndOfSearch(tasks.map((task) => correct(task, suspect))) > end);
  return (
    found &&
    `operations.${found.name} reads reply.${found.missing}, which no reply has, and ignores ${found.spare}. Correct the name in the model, or add the field to the reply`
  );
}

/** Pairs each missing field with each ignored one. Only accepted updates count, because a wrong refusal lacks the fields of a success. */
function listMisnamings(
  { callOf, predict }: GuardedModel,
  name: string,
  alike: readonly ModelTask[],
  states: readonly unknown[],
): Misnaming[] {
  const outputs = alike.map(({ op }) => callOf(op).output).filter(hasFields);
  const returned = new Set(outputs.flatMap(Object.keys));
  const read = new Set<string>();
  const uncompared = new Set<string>();
  for (const { op } of alike.filter(({ op }) => hasFields(callOf(op).output)).slice(0, SAMPLED_CALLS))
    for (const state of states) {
      const readByCall = new Set<string>();
      const output = callOf(op).output as object;
      const reply = watchFields(copyData(output), readByCall);
      const prediction = probeModel(() => predict!(state, op, { reply }));
      if (prediction === undefined || prediction.next === state) continue;
      if (!matchesReply(prediction.expected, prediction.actual)) continue;
      for (const field of readByCall) read.add(field);
      for (const field of Object.keys(output))
        if (!Object.hasOwn(Object(prediction.expected), field)) uncompared.add(field);
    }
  const spares = [...uncompared.difference(read)];
  return [...read.difference(returned)].flatMap((missing) => spares.map((spare) => ({ name, missing, spare })));
}
