import type { Call } from '../../../src/history/call-log.js';
import { maskQuotedData } from '../../../src/history/output-masking.js';
import { type DataDigest, digestData } from '../../../src/support/data/data-digest.js';
import { fingerprintOf } from '../../../src/support/data/fingerprint.js';
import { truncateText } from '../../../src/support/text/format-text.js';
import { formatThrown } from '../../../src/support/user-code/format-thrown.js';
import { callUserCode, discardIfPromise, EndlessCallError } from '../../../src/support/user-code/user-code-guards.js';
import type { ModelCall, ModelInput } from '../../base/user-model.js';

/** Thrown when a user's model breaks its contract. The message starts with the name of the function. */
export class BrokenModelError extends Error {}

/** Thrown when `step` changes a state that it must leave as it is. */
export class StateChangeError extends BrokenModelError {}

/** What a check takes for granted to make its search faster. Each is exact until the model does otherwise. */
export interface ModelAssumptions {
  /** The model does not read `input.process`. Calls that differ only in their client are then one operation. */
  ignoresProcess: boolean;
  /** It does not read its parameter `call` either, which makes every call a different operation. */
  ignoresCall: boolean;
  /** The operations that the system file calls read-only, and that have left every state of the model as it was. */
  reads: readonly string[];
}

/** Thrown when a model disproves an assumption. The check then starts again without it. */
export class WrongAssumptionError extends Error {
  constructor(readonly correction: Partial<ModelAssumptions>) {
    super('the check must start again');
  }
}

/** The arguments of the model's functions for a set of equal calls. */
export interface ModelOperation {
  /** The first of those calls. */
  call: Call;
  input: ModelInput;
  context: ModelCall;
  isRead: boolean;
}

export type ModelCaller = ReturnType<typeof createModelCaller>;

/** Calls a model's functions, and builds the errors for one that breaks its contract. Each `describe` formats the call. */
export function createModelCaller() {
  /** The model may have caught this exception, or replaced it with its own. */
  let disproved: WrongAssumptionError | undefined;

  function disprove(correction: Partial<ModelAssumptions>): never {
    throw (disproved ??= new WrongAssumptionError(correction));
  }

  function callModel<Result>(code: object, call: () => Result, describe: () => string, hint = ''): Result {
    let result: Result;
    try {
      result = callUserCode(code, call);
    } catch (error) {
      const problem = error instanceof EndlessCallError ? error.message : `threw ${formatThrown(error)}${hint}`;
      throw disproved ?? new BrokenModelError(`${describe()} ${problem}`);
    }
    if (discardIfPromise(result))
      throw new BrokenModelError(`${describe()} returned a promise. The functions of a model must not be async`);
    if (disproved !== undefined) throw disproved;
    return result;
  }

  return { callModel, disprove };
}

/** Returns undefined if the model fails. The history may not allow this call, so the model need not expect it. */
export function probeModel<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch (error) {
    if (error instanceof BrokenModelError && !(error instanceof StateChangeError)) return undefined;
    throw error;
  }
}

/** Throws BrokenModelError unless the value is plain data. `verb` says how it has come from the call. */
export function digestModelValue(value: unknown, describe: () => string, verb = 'returned a value'): DataDigest {
  try {
    return digestData(value);
  } catch (error) {
    const why = error instanceof RangeError ? 'it is cyclic or too deep' : (error as Error).message;
    throw new BrokenModelError(
      `${describe()} ${verb} that cannot be compared: ${why}. Use primitives, arrays, objects, Maps and Sets`,
    );
  }
}

/** Whether data has changed since it had this hash. That includes data which is no longer plain. */
export function hasOtherHash(value: unknown, hash: number): boolean {
  try {
    return digestData(value).hash !== hash;
  } catch {
    return true;
  }
}

export function modelInputOf({ f, input: value, key, process }: Call): ModelInput {
  return key === undefined ? { f, value, process } : { f, value, key, process };
}

const MAX_VALUE_LENGTH = 100;

/** `field` is the name under which the value stands, which may say that it is a secret. */
export function formatModelValue(value: unknown, maxLength = MAX_VALUE_LENGTH, field = ''): string {
  return truncateText(fingerprintOf(maskQuotedData(value, field)), maxLength, '...');
}
