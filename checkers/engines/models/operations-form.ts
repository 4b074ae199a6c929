import type { Call } from '../../../src/history/call-log.js';
import { copyData } from '../../../src/support/data/copy-data.js';
import { type DataDigest, digestData, isSameData } from '../../../src/support/data/data-digest.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import type { OperationsModel } from '../../base/user-model.js';
import {
  BrokenModelError,
  digestModelValue,
  formatModelValue,
  type ModelCaller,
  type ModelOperation,
} from './model-caller.js';
import { hasFields, matchesReply } from './reply-differences.js';

/** What a model does with one call in one state. */
export interface Prediction {
  /** What its function has returned, and the reply to compare that with. The reply is undefined if none came. */
  expected: unknown;
  actual: unknown;
  /** The same object as the state before, if nothing has changed. */
  next: unknown;
}

const NO_STATES: readonly unknown[] = [];
const NO_REPLY_HINT = '. Its third parameter is undefined if no reply came, so write reply?.FIELD';

/**
 * Wraps a model's `operations`. Each function gets copies, so it may change the state, and store its arguments there.
 * `isImported` says that the calls come from another tool's log, whose values need not have fields.
 */
export function createOperationsForm(
  model: OperationsModel,
  { callModel }: ModelCaller,
  operations: readonly ModelOperation[],
  isImported: boolean,
) {
  /** The search asks for the digest of each result. */
  const latest = { result: undefined as unknown, digest: digestData(null) };

  /** `spies` show what a function reads. They wrap its arguments, or take the place of its reply. */
  function predict(state: unknown, op: number, spies?: { args?(args: object): object; reply?: object }): Prediction {
    const { call, context } = operations[op];
    const perform = functionOf(call);
    const args = isImported ? toLogFields(call.input, call.key) : call.input;
    const reply = isImported && call.output !== undefined ? toLogFields(call.output) : call.output;
    const describe = () => `${formatModelRequest(call)} in the state ${formatModelValue(state)}`;
    const changed = copyData(state);
    const copied = copyData(args) as object;
    const given = [spies?.args?.(copied) ?? copied, spies?.reply ?? copyData(reply)] as const;
    const hint = reply === undefined && perform.length > 2 ? NO_REPLY_HINT : '';
    const expected = callModel(
      perform,
      () => perform.call(model.operations, changed, ...given, context),
      describe,
      hint,
    );
    digestModelValue(expected, describe);
    const digest = digestModelValue(changed, describe, 'left a state');
    const next = isSameData(changed, state) ? state : changed;
    latest.result = next;
    latest.digest = digest;
    return { expected, actual: hasFields(expected) ? reply : call.output, next };
  }

  function functionOf({ f }: Call) {
    if (Object.hasOwn(model.operations, f)) return model.operations[f]!;
    const known = joinWithAnd(Object.keys(model.operations));
    throw new BrokenModelError(`operations has no function ${JSON.stringify(f)}, only ${known}`);
  }

  function step(state: unknown, op: number): readonly unknown[] {
    const { expected, actual, next } = predict(state, op);
    return actual === undefined || matchesReply(expected, actual) ? [next] : NO_STATES;
  }

  function digest(state: unknown): DataDigest {
    return state === latest.result ? latest.digest : digestData(state);
  }

  return { step, digest, predict };
}

function toLogFields(value: unknown, key?: unknown): object {
  return { value, ...(key !== undefined && { key }), ...(hasFields(value) && value) };
}

/** Formats a call without its result, such as `reserve({"seat": 1})`. */
export function formatModelRequest({ f, key, input }: Call): string {
  const isInInput = hasFields(input) && input.key === key;
  const isEmpty = (value: unknown) => (value ?? null) === null || (hasFields(value) && Object.keys(value).length === 0);
  const values = [isInInput ? undefined : key, input].filter((value) => !isEmpty(value));
  return `${f}(${values.map((value) => formatModelValue(value)).join(', ')})`;
}
