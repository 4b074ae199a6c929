import { formatThrown } from '../../checkers/core/custom-checker.js';
import type { SequentialModel } from '../../checkers/linearizability/search.js';
import { fingerprintOf } from '../support/fingerprint.js';
import { truncateText } from '../support/format-text.js';

/** What a client requested. EDN keywords become strings, and nil becomes null. */
export interface ModelInput {
  f: string;
  /** The `:value` of the invocation. */
  value: unknown;
  /** The `:key` of the invocation, if it has one. */
  key?: unknown;
  /** The name of the client, such as "p3". */
  process: string;
}

/**
 * A user's sequential specification of an object. The functions must be pure. A state is plain data: primitives, arrays,
 * objects, Maps and Sets.
 *
 * @example
 * const counter: Model<number> = {
 *   init: () => 0,
 *   step: (count, { f }, output) => (f === 'increment' ? [true, count + 1] : [output === count, count]),
 * };
 */
export interface CustomModel<State = unknown> {
  init(): State;
  /**
   * Returns whether the operation can return `output` in this state, and the next state. `output` is the `:value` of
   * the completion. It is undefined if the operation timed out, and any result must then be allowed.
   */
  step(state: State, input: ModelInput, output: unknown): readonly [isPossible: boolean, next?: State];
  /** Returns the key of the object that the operation acts on. Each key is checked on its own, starting at `init()`. */
  partition?(input: ModelInput): unknown;
  /** Returns true if the operation never changes the state. This makes the search much faster. */
  isRead?(input: ModelInput): boolean;
}

export interface ModelCall {
  input: ModelInput;
  output: unknown;
}

/** Thrown when a user's model breaks its contract. The message starts with the name of the function. */
export class BrokenModelError extends Error {}

/**
 * Adapts a user's model to the search. The search shares states between its branches, so a model that modified one
 * would silently get wrong verdicts. Every call is therefore checked. The functions throw BrokenModelError.
 * `beforeCall` runs before each call that concerns an operation, and may throw to end the search.
 */
export function guardModel(model: CustomModel, beforeCall: () => void) {
  const initial = callModel('init()', () => model.init());
  if (initial === undefined) throw new BrokenModelError('init() returned undefined. Return a state, such as null');
  fingerprintResult('init()', initial);

  function isRead({ input }: ModelCall): boolean {
    beforeCall();
    return callModel(`isRead(${fingerprintOf(input)})`, () => model.isRead?.(input) === true);
  }

  function step(state: unknown, call: ModelCall): unknown[] {
    beforeCall();
    const { input, output } = call;
    const [before, argumentsBefore] = [fingerprintOf(state), JSON.stringify(call)];
    const name = () => `step(${abbreviateValue(before)}, ${fingerprintOf(input)}, ${fingerprintOf(output)})`;
    const result = callModel(name, () => model.step(state, input, output));
    if (fingerprintResult(name, state) !== before)
      throw new BrokenModelError(`${name()} modified its state. Return a changed copy instead`);
    if (JSON.stringify(call) !== argumentsBefore) throw new BrokenModelError(`${name()} modified its input or output`);
    if (!Array.isArray(result) || typeof result[0] !== 'boolean' || (result[0] && result[1] === undefined))
      throw new BrokenModelError(`${name()} must return [true, nextState] or [false]`);
    if (!result[0]) return [];
    const isChanged = result[1] !== state && fingerprintResult(name, result[1]) !== before;
    if (isChanged && model.isRead !== undefined && isRead(call))
      throw new BrokenModelError(`${name()} changed the state, although isRead() is true for that operation`);
    return [result[1]];
  }

  const sequential: SequentialModel<unknown, ModelCall> = {
    initialStates: [initial],
    fingerprint: fingerprintOf,
    isRead,
    step,
  };
  /** Returns the key of the call's partition as text, or '' if the model has no partitions. */
  function partitionOf({ input }: ModelCall): string {
    if (model.partition === undefined) return '';
    beforeCall();
    const name = () => `partition(${fingerprintOf(input)})`;
    const key = callModel(name, () => model.partition!(input));
    if (key === undefined) throw new BrokenModelError(`${name()} returned undefined. Return the key of the operation`);
    return fingerprintResult(name, key);
  }
  return { sequential, partitionOf };
}

/** The text of a call. It is a function where building it for every call would be slow. */
type CallName = string | (() => string);

const textOf = (name: CallName) => (typeof name === 'string' ? name : name());

function callModel<T>(name: CallName, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw new BrokenModelError(`${textOf(name)} threw ${formatThrown(error)}`);
  }
}

function fingerprintResult(name: CallName, value: unknown): string {
  try {
    return fingerprintOf(value);
  } catch (error) {
    const why = error instanceof RangeError ? 'it is cyclic or too deep' : (error as Error).message;
    throw new BrokenModelError(
      `${textOf(name)} returned a value that cannot be compared: ${why}. Use primitives, arrays, objects, Maps and Sets`,
    );
  }
}

const MAX_VALUE_LENGTH = 100;

export function abbreviateValue(text: string): string {
  return truncateText(text, MAX_VALUE_LENGTH, '...');
}
