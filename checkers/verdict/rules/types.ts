import type { AnyValue, ArgsOf, ResultOf, UntypedApi } from '../../base/api-types.js';

/**
 * Rules about a system's operations, as plain functions that throw an assertion error. See docs/reference/system-checks.md.
 *
 * `Api` has one entry for each type of operation: `{args, result}`, or a function whose last parameter is the arguments.
 *
 * @example
 * export default {
 *   always: {
 *     'stock is never negative': (operation) => {
 *       if (operation.type === 'stock' && operation.outcome === 'ok') assert(operation.result >= 0);
 *     },
 *   },
 * } satisfies Rules<{ order: { args: { item: string } }; stock: { result: number } }>;
 */
export interface Rules<Api = UntypedApi> {
  /** Each is called for every operation, with those that completed before it, and those that were in progress at its end. */
  always?: Record<
    string,
    (
      operation: RuleOperation<Api>,
      earlier: readonly RuleOperation<Api>[],
      pending: readonly RuleOperation<Api>[],
    ) => void
  >;
  /** Each is called with the latest round of final reads, and the operations of the clients. */
  eventually?: Record<
    string,
    (finalReads: readonly (RuleOperation<Api> & { outcome: 'ok' })[], operations: readonly RuleOperation<Api>[]) => void
  >;
}

/** Rules for any API. */
export type AnyRules = Partial<Record<keyof Rules, Record<string, (...parameters: never) => void>>>;

/** An operation as a rule sees it. Testing `type` and `outcome` narrows the types of `args` and `result`. */
export type RuleOperation<Api = UntypedApi> = {
  [Type in keyof Api & string]:
    | OperationOf<Type, ArgsOf<Api[Type]>, 'ok', ResultOf<Api[Type]>>
    | OperationOf<Type, ArgsOf<Api[Type]>, 'fail' | 'info', string extends Type ? AnyValue : undefined>;
}[keyof Api & string];

export interface OperationOf<Type, Args, Outcome, Result> {
  readonly type: Type;
  readonly args: Args;
  /** `fail` means that the operation had no effect, and `info` that it may have had one, or may still. */
  readonly outcome: Outcome;
  /** What the adapter returned, or the fields of the node's reply. It is undefined unless the outcome is `ok`. */
  readonly result: Result;
  /** The code of the error with which it ended, if any. */
  readonly code?: number | string | undefined;
  readonly client: string;
  /** The node or member to which the client sent the request. */
  readonly at: string;
  /** Milliseconds since the start of the run. */
  readonly start: number;
  /** Milliseconds since the start of the run, or Infinity if the operation never completed. */
  readonly end: number;
}
