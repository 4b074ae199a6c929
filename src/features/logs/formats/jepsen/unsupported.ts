import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import type { TokenTable, ValueToken } from '../../../../history/transactions/tokens.js';
import { functionNameOf } from './operation-map.js';
import { formatOperationFunction } from './skipped-operations.js';

/** Workloads that are recognized but not supported, by an `:f` that is specific to them. */
const UNSUPPORTED_WORKLOADS = new Map([
  ['inc', 'a counter with :inc instead of :add'],
  ['increment', 'a counter with :increment instead of :add'],
  ['send', 'a message log whose :send has no value such as [[:send "3" 7]]'],
  ['poll', 'a message log whose :poll has no value such as [[:poll]]'],
  ['assign', 'a message log without :send or :poll'],
  ['subscribe', 'kafka with :subscribe'],
]);

const HINT = 'see specs/logs.md for the supported workloads, or pass your own model with --model ./model.js';

/** Creates the error for a workload that is described as `workload`. `at` is a byte offset. */
export function namedWorkloadError(at: number, workload: string): LogFormatError {
  return new LogFormatError(at, `unsupported workload: ${workload}`, HINT);
}

/** Returns the error for an `:f` that is known to belong to an unsupported workload. */
export function unsupportedWorkloadError(at: number, f: ValueToken, tokens: TokenTable): LogFormatError | undefined {
  const workload = UNSUPPORTED_WORKLOADS.get(functionNameOf(tokens, f));
  return workload === undefined ? undefined : namedWorkloadError(at, workload);
}

/** Creates the error for an operation that fits no workload. Its value is at byte offset `at`. */
export function unsupportedOperationError(at: number, f: ValueToken, tokens: TokenTable): LogFormatError {
  const name = formatOperationFunction(tokens, f);
  if (!['txn', ''].includes(functionNameOf(tokens, f)))
    return (
      unsupportedWorkloadError(at, f, tokens) ??
      namedWorkloadError(at, `${name} with this :value fits no built-in model`)
    );
  const hint = 'expected transactions such as [[:append 3 1] [:r 4 nil]] or [[:w 3 1] [:r 4 nil]], or bank transfers';
  return new LogFormatError(at, `the :value of ${name} is not a list of micro-operations`, hint);
}
