import type { Call } from '../../../src/history/call-log.js';
import { type DataDigest, digestData, isSameData } from '../../../src/support/data/data-digest.js';
import { type DataSnapshot, isUnchanged, takeSnapshot } from '../../../src/support/data/data-snapshot.js';
import type { StepModel } from '../../base/user-model.js';
import {
  BrokenModelError,
  digestModelValue,
  formatModelValue,
  hasOtherHash,
  type ModelCaller,
  type ModelOperation,
  modelInputOf,
  StateChangeError,
} from './model-caller.js';

const NO_STATES: readonly unknown[] = [];

/**
 * Wraps a model's `step`. The search shares states between its branches, so a model that modified one would silently get wrong
 * verdicts. Every call is therefore checked for that, for changes to its arguments, and for a valid result.
 */
export function createStepForm(
  model: StepModel,
  { callModel }: ModelCaller,
  operations: readonly ModelOperation[],
  ignoresProcess: boolean,
) {
  /** The search tries many operations on one state, and asks for the digest of each result. */
  const latest = { state: undefined as unknown, hash: 0, result: undefined as unknown, digest: digestData(null) };
  /** By operation: the arguments that are objects, and so could be modified in place. */
  const snapshots: DataSnapshot[] = [];

  function step(state: unknown, op: number): readonly unknown[] {
    const operation = operations[op];
    const { call, input } = operation;
    while (snapshots.length <= op) snapshots.push(takeSnapshotOf(operations[snapshots.length].call));
    const isMutable = typeof state === 'object';
    if (isMutable && state !== latest.state) {
      latest.state = state;
      latest.hash = digest(state).hash;
    }
    const describe = () => formatStep(isMutable && hasOtherHash(state, latest.hash) ? undefined : state, call);
    const result = callModel(model.step, () => model.step(state, input, call.output), describe);
    if (isMutable && hasOtherHash(state, latest.hash))
      throw new StateChangeError(`${describe()} modified its state. Return a changed copy instead`);
    if (!hasOriginalArguments(operation, snapshots[op], ignoresProcess))
      throw new BrokenModelError(`${describe()} modified its input or output`);
    if (!Array.isArray(result) || typeof result[0] !== 'boolean' || (result[0] && result[1] === undefined))
      throw new BrokenModelError(`${describe()} must return [true, nextState] or [false]`);
    if (!result[0]) return NO_STATES;
    const next = result[1];
    if (typeof next !== 'string' && typeof next !== 'number' && next !== state) {
      latest.digest = digestModelValue(next, describe);
      latest.result = next;
    }
    return [operation.isRead && isSameData(next, state) ? state : next];
  }

  function digest(state: unknown): DataDigest {
    return state === latest.result ? latest.digest : digestData(state);
  }

  return { step, digest };
}

function takeSnapshotOf({ input, key, output }: Call): DataSnapshot {
  return takeSnapshot([input, key, output]);
}

function hasOriginalArguments(
  { call, input }: ModelOperation,
  snapshot: DataSnapshot,
  ignoresProcess: boolean,
): boolean {
  let fields = 0;
  for (const _ in input) fields++;
  try {
    return (
      fields === (call.key === undefined ? 3 : 4) &&
      input.f === call.f &&
      Object.is(input.value, call.input) &&
      Object.is(input.key, call.key) &&
      (ignoresProcess || input.process === call.process) &&
      isUnchanged(snapshot)
    );
  } catch {
    return false;
  }
}

/** `state` is undefined if its value before the call is lost. */
export function formatStep(state: unknown, call: Call): string {
  const before = state === undefined ? 'state' : formatModelValue(state);
  return `step(${before}, ${formatModelValue(modelInputOf(call))}, ${formatModelValue(call.output)})`;
}
