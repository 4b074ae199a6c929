import type { Call } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { copyData } from '../../../src/support/data/copy-data.js';
import { digestData, isSameData } from '../../../src/support/data/data-digest.js';
import { fingerprintOf } from '../../../src/support/data/fingerprint.js';
import type { CustomModel, ModelCall, ModelInput } from '../../base/user-model.js';
import type { SequentialModel } from '../order/model.js';
import { type ListMoves, withAllMoves, withLazyMoves } from './anytime.js';
import {
  BrokenModelError,
  createModelCaller,
  digestModelValue,
  formatModelValue,
  hasOtherHash,
  type ModelAssumptions,
  type ModelCaller,
  type ModelOperation,
  modelInputOf,
  StateChangeError,
} from './model-caller.js';
import { createOperationsForm } from './operations-form.js';
import { createStepForm, formatStep } from './step-form.js';

export interface GuardOptions extends ModelAssumptions {
  history: History;
  /** Whether the calls come from another tool's log. */
  isImported: boolean;
  /** Runs before each call that concerns an operation, with the size of the latest state. It may throw to end the search. */
  beforeCall(bytes: number): void;
}

export type GuardedModel = ReturnType<typeof guardModel>;

/** A user's model as the search sees it. An operation is a number. */
export type NumberedModel = SequentialModel<unknown, number>;

const MAX_MERGED_OUTPUT_LENGTH = 16;

/** Adapts a user's model of either form to the search. The functions throw BrokenModelError and WrongAssumptionError. */
export function guardModel(model: CustomModel, options: GuardOptions) {
  const { history, isImported, ignoresProcess, reads, beforeCall } = options;
  const caller = createModelCaller();
  const { operations, operationOf } = createOperationTable(model, caller, options);
  const form =
    model.operations === undefined
      ? { ...createStepForm(model, caller, operations, ignoresProcess), predict: undefined }
      : createOperationsForm(model, caller, operations, isImported);
  const initial = createInitialState(model, caller, history.header.config);
  const keyTexts = new Map<unknown, string>();
  let bytes = 0;

  function step(state: unknown, op: number): readonly unknown[] {
    beforeCall(bytes);
    const next = form.step(state, op);
    const { call, isRead } = operations[op];
    if (next.length === 0) return next;
    if (!isImported) bytes = form.digest(next[0]).bytes;
    if (!isRead || next[0] === state) return next;
    // A model may well tidy its state in a read. Only `isRead` makes a promise about the model itself.
    if (model.isRead === undefined) caller.disprove({ reads: reads.filter((name) => name !== call.f) });
    const name = model.operations === undefined ? formatStep(state, call) : `operations.${call.f}`;
    throw new StateChangeError(`${name} changed the state, although isRead() is true for that operation`);
  }

  /** Returns the key of the call's partition as text, or '' if the model has no partitions. */
  function partitionOf(call: Call): string {
    if (model.partition === undefined) return '';
    beforeCall(0);
    const describe = () => formatInputCall('partition', call);
    const key = caller.callModel(model.partition, () => model.partition!(modelInputOf(call)), describe);
    if (key === undefined)
      throw new BrokenModelError(`${describe()} returned undefined. Return the key of the operation`);
    if (typeof key === 'string' || typeof key === 'number')
      return keyTexts.getOrInsertComputed(key, () => fingerprintOf(key));
    digestModelValue(key, describe);
    return fingerprintOf(key);
  }

  const isRead = (op: number) => operations[op].isRead;
  const plain: NumberedModel = {
    initialStates: [initial],
    digest: form.digest,
    ...((model.isRead !== undefined || reads.length > 0) && { isRead }),
    step,
  };
  const listMoves = model.anytime && createMoveLister(model, caller, operations, beforeCall);
  // After a move, a read has another state, so the search must not take it for one.
  const moving = (add: typeof withAllMoves) => ({ initialStates: [initial], step: add(step, listMoves!) });
  return {
    /** It makes no moves of `anytime`. */
    plain,
    /** The models to search with, in turn. An order for any of them is valid, but only the last can refute. */
    variants: (listMoves ? [plain, moving(withLazyMoves), moving(withAllMoves)] : [plain]) as readonly NumberedModel[],
    /** Absent for a model with `step`, which only accepts or rejects a result. */
    predict: form.predict,
    operationOf,
    readsTimes: !options.ignoresCall,
    hasPartitions: model.partition !== undefined,
    partitionOf,
    isRead,
    callOf: (op: number) => operations[op].call,
  };
}

function createInitialState(model: CustomModel, { callModel }: ModelCaller, config: Record<string, unknown>): unknown {
  const describe = () => 'init()';
  const initial = callModel(model.init, () => model.init(copyData(config)), describe);
  if (initial === undefined) throw new BrokenModelError('init() returned undefined. Return a state, such as {}');
  if (model.operations !== undefined && (typeof initial !== 'object' || initial === null))
    throw new BrokenModelError(
      `init() returned ${formatModelValue(initial)}, which an operation cannot change. Return an object, such as {count: 0}`,
    );
  digestModelValue(initial, describe);
  return initial;
}

/** Numbers the calls of a history. The number of a call is its index in `operations`. */
function createOperationTable(model: CustomModel, { callModel, disprove }: ModelCaller, options: GuardOptions) {
  const { history, ignoresProcess, ignoresCall, reads, beforeCall } = options;
  const operations: ModelOperation[] = [];
  /** The latest operation with each hash. A collision only keeps two equal calls apart, which costs time. */
  const latestByHash = new Map<number, number>();
  const hide = (correction: Partial<ModelAssumptions>) => {
    const refuse = () => disprove(correction);
    return { enumerable: true, configurable: true, get: refuse, set: refuse };
  };
  const hiddenProcess = hide({ ignoresProcess: false });
  const hidden = hide({ ignoresCall: false });
  const hiddenContext = Object.defineProperties({}, { client: hidden, start: hidden, end: hidden }) as ModelCall;

  /** Returns the same number for equal calls, unless their output is a long text, which rarely repeats. */
  function operationOf(call: Call): number {
    const { f, key, process, input, output } = call;
    if (!ignoresCall || (typeof output === 'string' && output.length > MAX_MERGED_OUTPUT_LENGTH))
      return addOperation(call);
    const { hash } = digestData([f, key, input, output, ignoresProcess || process]);
    const known = latestByHash.get(hash);
    if (known !== undefined && isSameCall(operations[known].call, call)) return known;
    const op = addOperation(call);
    latestByHash.set(hash, op);
    return op;
  }

  function isSameCall(one: Call, other: Call): boolean {
    return (
      one.f === other.f &&
      (ignoresProcess || one.process === other.process) &&
      isSameData(one.key, other.key) &&
      isSameData(one.input, other.input) &&
      isSameData(one.output, other.output)
    );
  }

  function contextOf({ process: client, invoke, end }: Call): ModelCall {
    const toMs = (row: number) => history.time[row] / 1e6;
    return Object.freeze({ client, start: toMs(invoke), end: end < 0 ? Infinity : toMs(end) });
  }

  function addOperation(call: Call): number {
    const { f, key, process, input: value } = call;
    const input = (key === undefined ? { f, value } : { f, value, key }) as ModelInput;
    if (ignoresProcess) Object.defineProperty(input, 'process', hiddenProcess);
    else input.process = process;
    const context = ignoresCall ? hiddenContext : contextOf(call);
    return operations.push({ call, input, context, isRead: isRead(call, input) }) - 1;
  }

  function isRead(call: Call, input: ModelInput): boolean {
    if (model.isRead === undefined) return reads.includes(call.f);
    beforeCall(0);
    const describe = () => formatInputCall('isRead', call);
    return callModel(model.isRead, () => model.isRead!(input), describe) === true;
  }

  return { operations, operationOf };
}

function createMoveLister(
  model: CustomModel,
  { callModel }: ModelCaller,
  operations: readonly ModelOperation[],
  beforeCall: GuardOptions['beforeCall'],
): ListMoves {
  return (state, op) => {
    const { hash, bytes } = digestData(state);
    const describe = () => `anytime(${hasOtherHash(state, hash) ? 'state' : formatModelValue(state)})`;
    // A generator runs only when it is read.
    const list = (moves: unknown) => (Symbol.iterator in Object(moves) ? [...(moves as Iterable<unknown>)] : moves);
    const moves = callModel(model.anytime!, () => list(model.anytime!(state, operations[op].context)), describe);
    if (hasOtherHash(state, hash))
      throw new BrokenModelError(`anytime() modified its state. Return changed copies, as from structuredClone(state)`);
    if (!Array.isArray(moves) || moves.some((move) => typeof move !== typeof state))
      throw new BrokenModelError(`${describe()} must return a list of states, which may be empty`);
    beforeCall(bytes * (1 + moves.length));
    digestModelValue(moves, describe);
    return moves;
  };
}

function formatInputCall(name: string, call: Call): string {
  return `${name}(${formatModelValue(modelInputOf(call))})`;
}
