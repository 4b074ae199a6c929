/** Looks for the mistakes by which a user's model refutes a valid history, with calls that the search had no reason to make. */

import { isSameData } from '../../../src/support/data/data-digest.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import type { SearchDoubt } from '../order/model.js';
import type { ModelFailure, ModelProblem, ModelTask } from './check.js';
import type { GuardedModel } from './guard-model.js';
import { findMisnamedField } from './misnamed-fields.js';
import { probeModel } from './model-caller.js';
import { formatModelRequest } from './operations-form.js';
import { formatStep } from './step-form.js';

/** The audit takes this many states or operations from each source, so that its probes cost a few thousand calls. */
const SAMPLE_SIZE = 24;
const MAX_WALK_LENGTH = 200;

/** Returns why the failed search of `tasks` may be the model's fault. Throws as the model's guard does if a read changes a state. */
export function auditModel(
  problem: ModelProblem,
  tasks: readonly ModelTask[],
  failure: ModelFailure,
): SearchDoubt | undefined {
  const { guarded, isImported, label } = problem;
  const { seen } = failure;
  const states = [
    ...new Set([...failure.states.slice(-SAMPLE_SIZE), ...seen.slice(0, SAMPLE_SIZE), ...seen.slice(-SAMPLE_SIZE)]),
  ];
  // A later operation cannot explain the failure.
  const ops = [...new Set(tasks.filter(({ invoke }) => invoke <= failure.task.end!).map(({ op }) => op))];
  const updates = ops.filter((op) => !guarded.isRead(op));
  const broken = (why: string | undefined): SearchDoubt | undefined =>
    why === undefined ? undefined : { reason: 'broken-checker', why };
  problem.allowWork(Infinity);
  const doubt = unlessOutOfBudget(() => {
    // The search drops a read that timed out, and places any other at the first point where it is possible.
    const reads = splitByOutcome(guarded, ops.filter(guarded.isRead));
    for (const op of [...reads.timedOut.slice(-SAMPLE_SIZE), ...reads.completed.slice(-SAMPLE_SIZE)])
      for (const state of states) probeModel(() => guarded.plain.step(state, op));
    if (guarded.predict === undefined) {
      const rejected = broken(findRejectedTimeout(guarded, updates, states));
      return isImported ? rejected : (rejected ?? auditWalk(problem) ?? findUnknownChoice(guarded, updates, states));
    }
    // The search for a misnamed field may use up the time, so it runs last. Its message is the more precise one.
    const other = auditWalk(problem) ?? findUnknownChoice(guarded, updates, states);
    const stuck = tasks.find(({ operation }) => operation === failure.task.operation)!;
    const misnamed = unlessOutOfBudget(() => findMisnamedField(problem, stuck, states));
    return broken(misnamed && `${label}: ${misnamed}`) ?? other;
  });
  problem.allowWork(problem.steps);
  return doubt;
}

function splitByOutcome({ callOf }: GuardedModel, ops: readonly number[]) {
  return {
    timedOut: ops.filter((op) => callOf(op).output === undefined),
    completed: ops.filter((op) => callOf(op).output !== undefined),
  };
}

function asTimedOut({ operationOf, callOf }: GuardedModel, op: number): number {
  return operationOf({ ...callOf(op), output: undefined });
}

/**
 * Finds a call of `step` that seems to reject an update only because its output is undefined. A rejection alone does
 * not show that: a model may well reject a timed-out "cas 1 2" in every state but 1.
 */
function findRejectedTimeout(
  guarded: GuardedModel,
  updates: readonly number[],
  states: readonly unknown[],
): string | undefined {
  const { callOf, plain } = guarded;
  const { timedOut, completed } = splitByOutcome(guarded, updates);
  const names = new Set(timedOut.map((op) => callOf(op).f));
  for (const op of completed.filter((one) => names.has(callOf(one).f)).slice(-SAMPLE_SIZE)) {
    const twin = asTimedOut(guarded, op);
    for (const state of states)
      if (
        probeModel(() => plain.step(state, twin))?.length === 0 &&
        probeModel(() => plain.step(state, op))?.some((next) => !isSameData(next, state))
      )
        return `${formatStep(state, callOf(twin))} returned false, so the model may be why no order was found. The output is undefined if an operation timed out: return [true, nextState] then, with the same state if the operation has no effect`;
  }
  return undefined;
}

/** Applies the operations to the model in turn, whatever their results were, to see whether it is a function of its state. */
function auditWalk({ guarded, tasks, label }: ModelProblem): SearchDoubt | undefined {
  const { plain, predict, callOf } = guarded;
  // The call with its reply is tried first, because without it a model cannot store a value that the system chose.
  const stepWithOrWithoutReply = (state: unknown, op: number) =>
    probeModel(() => plain.step(state, op))?.[0] ?? plain.step(state, asTimedOut(guarded, op))[0];
  function apply(state: unknown, op: number) {
    const result = probeModel(
      () => predict?.(state, op) ?? { expected: null, next: stepWithOrWithoutReply(state, op) },
    );
    return { expected: result?.expected, next: result?.next ?? state };
  }
  const [initial] = plain.initialStates;
  const stride = Math.ceil(tasks.length / MAX_WALK_LENGTH);
  const walked = tasks.filter((_, i) => i % stride === 0);
  const steps: { op: number; expected: unknown; next: unknown }[] = [];
  for (const { op } of walked) {
    const state = steps.at(-1)?.next ?? initial;
    const result = apply(state, op);
    if (!isSameData(result, apply(state, op))) {
      const why = `${label}: ${formatModelRequest(callOf(op))} did two different things in the same state. A model must keep all its data in the state, and must not use the clock or random numbers. Take a value that the system chooses from the reply`;
      return { reason: 'broken-checker', why };
    }
    steps.push({ op, ...result });
  }
  const last = steps.at(-1)?.next;
  // A model with `step` does not say what it returns.
  const dependsOnState = ({ op, expected, next }: (typeof steps)[number]) =>
    predict === undefined
      ? !isSameData(next, initial)
      : [initial, next, last].some((other) => !isSameData(apply(other, op).expected, expected));
  if (steps.some(dependsOnState)) return undefined;
  const why = `a reply differs from ${label}, but no result of that model depended on its state, so it may be the model that is wrong. Its operations must change their first parameter, and compute their results from it`;
  return { reason: 'vacuous', why };
}

/** If the system chooses a value, such as an ID, and no reply shows it, then the model's state may lack that value. */
function findUnknownChoice(
  guarded: GuardedModel,
  updates: readonly number[],
  states: readonly unknown[],
): SearchDoubt | undefined {
  const { timedOut, completed } = splitByOutcome(guarded, updates);
  const chosen = timedOut.find((op) => {
    const alike = completed.filter((other) => guarded.callOf(other).f === guarded.callOf(op).f).slice(-SAMPLE_SIZE);
    const changes = alike.flatMap((other) => listChanges(guarded, other, states));
    // A model may read a reply only to check it. Only a call that has changed a state shows that, and a `take` of nothing has not.
    if (changes.length === 0) return mayReadReply(guarded, op, states);
    return changes.some(({ withReply, withoutReply }) => !isSameData(withReply, withoutReply));
  });
  if (chosen === undefined) return undefined;
  const call = guarded.callOf(chosen);
  const why = `no order was found, but ${formatModelRequest(call)} (event ${call.invoke}) got no reply, and the model needs its reply to know what the system chose`;
  return { reason: 'ambiguous', why, code: 'too-many-choices' };
}

/** For each state that a completed call changes: the state after it, and that after the same call without a reply. */
function listChanges(guarded: GuardedModel, op: number, states: readonly unknown[]) {
  const twin = asTimedOut(guarded, op);
  return states.flatMap((state) => {
    const [withReply, withoutReply] = [op, twin].map((one) => probeModel(() => guarded.plain.step(state, one))?.[0]);
    return withReply === undefined || isSameData(withReply, state) ? [] : [{ withReply, withoutReply }];
  });
}

function mayReadReply({ predict }: GuardedModel, op: number, states: readonly unknown[]): boolean {
  if (predict === undefined) return true;
  let wasRead = false;
  function noteRead<Value>(value: Value): Value {
    wasRead = true;
    return value;
  }
  const spy = new Proxy({}, { get: () => noteRead(undefined), ownKeys: () => noteRead([]) });
  for (const state of states) probeModel(() => predict(state, op, { reply: spy }));
  return wasRead;
}
