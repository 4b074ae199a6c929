import { isPromise } from 'node:util/types';
import type { SequentialModel } from '../../../checkers/engines/order/model.js';
import { formatThrown } from '../../../checkers/verdict/custom-checker.js';
import type { Call } from '../../history/call-log.js';
import { type DataDigest, digestData, isSameData } from '../../support/data/data-digest.js';
import { type DataSnapshot, isUnchanged, takeSnapshot } from '../../support/data/data-snapshot.js';
import { fingerprintOf } from '../../support/data/fingerprint.js';
import { truncateText } from '../../support/text/format-text.js';
import { callUserCode, EndlessCallError } from '../../support/user-code/user-code-guards.js';
import type { CustomModel, ModelInput } from './user-model.js';

/** Thrown when a user's model breaks its contract. The message starts with the name of the function. */
export class BrokenModelError extends Error {}

/** Thrown when `step` changes a state that it must leave as it is. */
export class StateChangeError extends BrokenModelError {}

/** Thrown when a model reads `input.process` although the guard hides it. */
export class ProcessNeededError extends Error {}

export interface GuardOptions {
  /**
   * Makes calls that differ only in their client one operation, of which the search tries far fewer orders. That is
   * exact as long as the model does not look at the client, so looking throws ProcessNeededError.
   */
  hidesProcess: boolean;
  /** Runs before each call that concerns an operation, and may throw to end the search. */
  beforeCall(): void;
}

/** The arguments of `step` for a set of equal calls. */
interface ModelOperation {
  /** The first of those calls. */
  call: Call;
  input: ModelInput;
  /** The arguments that are objects, and so could be modified in place. */
  snapshot: DataSnapshot;
  isRead: boolean;
}

export type GuardedModel = ReturnType<typeof guardModel>;

const MAX_MERGED_OUTPUT_LENGTH = 16;
const NO_STATES: readonly unknown[] = [];

/**
 * Adapts a user's model to the search, for which an operation is a number. The search shares states between its
 * branches, so a model that modified one would silently get wrong verdicts. Every call is therefore checked.
 * The functions throw BrokenModelError.
 */
export function guardModel(model: CustomModel, options: GuardOptions) {
  const caller = createModelCaller(model);
  const { callModel, broken, digestResult } = caller;
  const { operations, operationOf } = createOperationTable(model, caller, options);
  const { step, digest } = createGuardedStep(model, caller, operations, options);
  const keyTexts = new Map<unknown, string>();

  /** Returns the key of the call's partition as text, or '' if the model has no partitions. */
  function partitionOf(call: Call): string {
    if (model.partition === undefined) return '';
    options.beforeCall();
    const key = callModel('partition', call, inputOf(call));
    if (key === undefined)
      throw broken(`${formatModelCall('partition', call)} returned undefined. Return the key of the operation`);
    if (typeof key === 'string' || typeof key === 'number')
      return keyTexts.getOrInsertComputed(key, () => fingerprintOf(key));
    digestResult(key, call, 'partition');
    return fingerprintOf(key);
  }

  const initial = callModel('init');
  if (initial === undefined) throw broken('init() returned undefined. Return a state, such as null');
  digestResult(initial);
  const sequential: SequentialModel<unknown, number> = {
    initialStates: [initial],
    digest,
    ...(model.isRead !== undefined && { isRead: (op: number) => operations[op].isRead }),
    step,
  };
  return {
    sequential,
    operationOf,
    partitionOf,
    callOf: (op: number) => operations[op].call,
  };
}

type ModelCaller = ReturnType<typeof createModelCaller>;

/** Calls the model's functions other than `step`, and builds the errors for a model that breaks its contract. */
function createModelCaller(model: CustomModel) {
  let wasProcessRead = false;

  function refuseProcess(): never {
    wasProcessRead = true;
    throw new ProcessNeededError();
  }

  function refuseIfProcessWasRead(): void {
    if (wasProcessRead) refuseProcess();
  }

  /** The model may have caught the exception, or replaced it with its own. */
  function broken(message: string): Error {
    return wasProcessRead ? new ProcessNeededError() : new BrokenModelError(message);
  }

  /** `call` is undefined for `init`. */
  function callModel(name: 'init' | 'partition' | 'isRead', call?: Call, input?: ModelInput): unknown {
    let result: unknown;
    try {
      result = callUserCode(model[name]!, () => (name === 'init' ? model.init() : model[name]!(input!)));
    } catch (error) {
      if (error instanceof EndlessCallError) throw broken(`${name}() ${error.message}`);
      throw broken(`${formatModelCall(name, call)} threw ${formatThrown(error)}`);
    }
    if (typeof result === 'object' && isPromise(result)) refusePromise(formatModelCall(name, call), result);
    refuseIfProcessWasRead();
    return result;
  }

  function refusePromise(name: string, promise: Promise<unknown>): never {
    // A rejection would otherwise be reported as a second error.
    promise.catch(() => {});
    throw broken(`${name} returned a promise. The functions of a model must not be async`);
  }

  function digestResult(
    value: unknown,
    call?: Call,
    name: 'init' | 'partition' | 'step' = 'init',
    state?: unknown,
  ): DataDigest {
    try {
      return digestData(value);
    } catch (error) {
      const why = error instanceof RangeError ? 'it is cyclic or too deep' : (error as Error).message;
      const source = name === 'step' ? formatStep(state, call!) : formatModelCall(name, call);
      throw broken(
        `${source} returned a value that cannot be compared: ${why}. Use primitives, arrays, objects, Maps and Sets`,
      );
    }
  }

  return { callModel, broken, digestResult, refusePromise, refuseProcess, refuseIfProcessWasRead };
}

/** Numbers the calls of a history. The number of a call is its index in `operations`. */
function createOperationTable(
  model: CustomModel,
  { callModel, refuseProcess }: ModelCaller,
  { hidesProcess, beforeCall }: GuardOptions,
) {
  const operations: ModelOperation[] = [];
  /** The latest operation with each hash. A collision only keeps two equal calls apart, which costs time. */
  const latestByHash = new Map<number, number>();
  const hiddenProcess = { enumerable: true, configurable: true, get: refuseProcess, set: refuseProcess };

  /** Returns the same number for equal calls, unless their output is a long text, which rarely repeats. */
  function operationOf(call: Call): number {
    const { f, key, process, input, output } = call;
    if (typeof output === 'string' && output.length > MAX_MERGED_OUTPUT_LENGTH) return addOperation(call);
    const { hash } = digestData([f, key, input, output, hidesProcess || process]);
    const known = latestByHash.get(hash);
    if (known !== undefined && isSameCall(operations[known].call, call)) return known;
    const op = addOperation(call);
    latestByHash.set(hash, op);
    return op;
  }

  function isSameCall(one: Call, other: Call): boolean {
    return (
      one.f === other.f &&
      (hidesProcess || one.process === other.process) &&
      isSameData(one.key, other.key) &&
      isSameData(one.input, other.input) &&
      isSameData(one.output, other.output)
    );
  }

  function addOperation(call: Call): number {
    const { f, key, process, input: value } = call;
    const input = (key === undefined ? { f, value } : { f, value, key }) as ModelInput;
    if (hidesProcess) Object.defineProperty(input, 'process', hiddenProcess);
    else input.process = process;
    const snapshot = takeSnapshot([value, key, call.output]);
    if (model.isRead !== undefined) beforeCall();
    const isRead = model.isRead !== undefined && callModel('isRead', call, input) === true;
    return operations.push({ call, input, snapshot, isRead }) - 1;
  }

  return { operations, operationOf };
}

/** Wraps the model's `step`, and checks that it returns a valid result and modifies neither its state nor its arguments. */
function createGuardedStep(
  model: CustomModel,
  { broken, digestResult, refusePromise, refuseIfProcessWasRead }: ModelCaller,
  operations: readonly ModelOperation[],
  { hidesProcess, beforeCall }: GuardOptions,
) {
  /** The search tries many operations on one state, and asks for the digest of each result. */
  const latest = { state: undefined as unknown, hash: 0, result: undefined as unknown, digest: digestData(null) };

  function step(state: unknown, op: number): readonly unknown[] {
    beforeCall();
    const operation = operations[op];
    const { call, input } = operation;
    const isMutable = typeof state === 'object';
    if (isMutable && state !== latest.state) {
      latest.state = state;
      latest.hash = digest(state).hash;
    }
    let result: ReturnType<CustomModel['step']>;
    try {
      result = callUserCode(model.step, () => model.step(state, input, call.output));
    } catch (error) {
      if (error instanceof EndlessCallError) throw broken(`step() ${error.message}`);
      throw broken(
        `${formatStep(isMutable && isModified(state) ? undefined : state, call)} threw ${formatThrown(error)}`,
      );
    }
    if (!Array.isArray(result) && isPromise(result)) refusePromise(formatStep(state, call), result);
    refuseIfProcessWasRead();
    if (isMutable && isModified(state))
      throw new StateChangeError(`${formatStep(undefined, call)} modified its state. Return a changed copy instead`);
    if (!hasOriginalArguments(operation, hidesProcess))
      throw broken(`${formatStep(state, call)} modified its input or output`);
    if (!Array.isArray(result) || typeof result[0] !== 'boolean' || (result[0] && result[1] === undefined))
      throw broken(`${formatStep(state, call)} must return [true, nextState] or [false]`);
    if (!result[0]) return NO_STATES;
    const next = result[1];
    if (typeof next !== 'string' && typeof next !== 'number' && next !== state) {
      latest.digest = digestResult(next, call, 'step', state);
      latest.result = next;
    }
    if (operation.isRead && !isSameData(next, state))
      throw new StateChangeError(
        `${formatStep(state, call)} changed the state, although isRead() is true for that operation`,
      );
    return [next];
  }

  function digest(state: unknown): DataDigest {
    return state === latest.result ? latest.digest : digestData(state);
  }

  /** Data that was plain before the call and no longer is has been modified too. */
  function isModified(state: unknown): boolean {
    try {
      return digestData(state).hash !== latest.hash;
    } catch {
      return true;
    }
  }

  return { step, digest };
}

function hasOriginalArguments({ call, input, snapshot }: ModelOperation, hidesProcess: boolean): boolean {
  let fields = 0;
  for (const _ in input) fields++;
  try {
    return (
      fields === (call.key === undefined ? 3 : 4) &&
      input.f === call.f &&
      Object.is(input.value, call.input) &&
      Object.is(input.key, call.key) &&
      (hidesProcess || input.process === call.process) &&
      isUnchanged(snapshot)
    );
  } catch {
    return false;
  }
}

function inputOf({ f, input: value, key, process }: Call): ModelInput {
  return key === undefined ? { f, value, process } : { f, value, key, process };
}

function formatModelCall(name: string, call?: Call): string {
  return `${name}(${call === undefined ? '' : fingerprintOf(inputOf(call))})`;
}

/** `state` is undefined if its value before the call is lost. */
export function formatStep(state: unknown, call: Call): string {
  const before = state === undefined ? 'state' : abbreviateValue(fingerprintOf(state));
  return `step(${before}, ${fingerprintOf(inputOf(call))}, ${fingerprintOf(call.output)})`;
}

const MAX_VALUE_LENGTH = 100;

export function abbreviateValue(text: string): string {
  return truncateText(text, MAX_VALUE_LENGTH, '...');
}
