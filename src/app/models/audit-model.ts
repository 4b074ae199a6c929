import { BudgetExhaustedError } from '../../../checkers/base/search-budget.js';
import type { LinearizationFailure, TimedOp } from '../../../checkers/engines/order/model.js';
import { isSameData } from '../../support/data/data-digest.js';
import { BrokenModelError, formatStep, type GuardedModel, StateChangeError } from './guard-model.js';

/** The audit takes this many states or operations from each source, so that it costs a few thousand calls. */
const SAMPLE_SIZE = 24;

type Failure = LinearizationFailure<unknown, number>;

/**
 * Looks for the mistakes by which a user's model refutes a valid log, with calls that the search had no reason to make.
 * Throws StateChangeError if a read changes a state. Returns a message if the model cannot handle timeouts.
 */
export function auditModel(
  guarded: GuardedModel,
  tasks: readonly TimedOp<number>[],
  failure: Failure,
): string | undefined {
  const { seen } = failure;
  const states = [
    ...new Set([...failure.states.slice(-SAMPLE_SIZE), ...seen.slice(0, SAMPLE_SIZE), ...seen.slice(-SAMPLE_SIZE)]),
  ];
  // A later operation cannot explain the failure.
  const ops = [...new Set(tasks.filter(({ invoke }) => invoke <= failure.task.end!).map(({ op }) => op))];
  const isRead = (op: number) => guarded.sequential.isRead?.(op) === true;
  try {
    // The search drops a read that timed out, and places any other at the first point where it is possible.
    const reads = splitByOutcome(guarded, ops.filter(isRead));
    for (const op of [...reads.timedOut.slice(-SAMPLE_SIZE), ...reads.completed.slice(-SAMPLE_SIZE)])
      for (const state of states) probe(guarded, state, op);
    const updates = ops.filter((op) => !isRead(op));
    const rejection = findRejectedTimeout(guarded, updates, states);
    if (rejection === undefined) return undefined;
    return `${rejection} returned false, so the model may be why no order was found. The output is undefined if an operation timed out: return [true, nextState] then, with the same state if the operation has no effect`;
  } catch (error) {
    // A slow model may run out of time, which must not cost the violation.
    if (error instanceof BudgetExhaustedError) return undefined;
    throw error;
  }
}

/**
 * Returns a call of `step` that seems to reject an update only because its output is undefined. A rejection alone does
 * not show that: a model may well reject a timed-out "cas 1 2" in every state but 1.
 */
function findRejectedTimeout(
  guarded: GuardedModel,
  updates: readonly number[],
  states: readonly unknown[],
): string | undefined {
  const { callOf, operationOf } = guarded;
  const { timedOut, completed } = splitByOutcome(guarded, updates);
  const asTimedOut = (op: number) => operationOf({ ...callOf(op), output: undefined });
  const names = new Set(timedOut.map((op) => callOf(op).f));
  for (const op of completed.filter((one) => names.has(callOf(one).f)).slice(-SAMPLE_SIZE)) {
    const twin = asTimedOut(op);
    for (const state of states)
      if (
        probe(guarded, state, twin)?.length === 0 &&
        probe(guarded, state, op)?.some((next) => !isSameData(next, state))
      )
        return formatStep(state, callOf(twin));
  }
  return undefined;
}

function splitByOutcome({ callOf }: GuardedModel, ops: readonly number[]) {
  return {
    timedOut: ops.filter((op) => callOf(op).output === undefined),
    completed: ops.filter((op) => callOf(op).output !== undefined),
  };
}

/** Returns the next states, or undefined if `step` fails. The log may not allow this call, so the model need not expect it. */
function probe({ sequential }: GuardedModel, state: unknown, op: number): readonly unknown[] | undefined {
  try {
    return sequential.step(state, op);
  } catch (error) {
    if (error instanceof BrokenModelError && !(error instanceof StateChangeError)) return undefined;
    throw error;
  }
}
