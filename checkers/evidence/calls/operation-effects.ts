import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from './operations.js';

/** The operation did what it was asked to. For a read, that is returning a value. */
export const TOOK_EFFECT = 0;
/**
 * The system answered, but did nothing: a refused transfer, a result with `ok: false`, an error that the system maps to a
 * result, or a compare-and-set that found another value.
 */
export const DECLINED = 1;
/** The operation failed, timed out or was still open at the end. */
export const UNANSWERED = 2;

const COMPARISON_ERRORS: readonly unknown[] = [ERROR_CODES.keyDoesNotExist.code, ERROR_CODES.preconditionFailed.code];

/** A longer result carries data, such as a whole set, and is not worth parsing to look for a refusal. */
const MAX_REFUSAL_BYTES = 1024;

/** Returns the effect of each operation of `clientOperationsOf`. Of an imported log, only the completion types are used. */
export const operationEffectsOf = oncePerHistory((history: History): Uint8Array => {
  const { ending, end, args, result } = clientOperationsOf(history);
  if (history.header.host === 'import') return ending.map((one) => (one === ENDED_OK ? TOOK_EFFECT : UNANSWERED));
  const errors = errorRepliesOf(history);

  function isRefusal(operation: number): boolean {
    if (!history.isParsed && history.bodyLength(end[operation]) > MAX_REFUSAL_BYTES) return false;
    const { result: name, ok } = result(operation);
    return name === 'refused' || ok === false;
  }

  return ending.map((one, operation) => {
    const error = errors[operation];
    if (one === ENDED_OK) return error > 0 || isRefusal(operation) ? DECLINED : TOOK_EFFECT;
    // Any other operation that returns these codes passes on a failure of the node's own store.
    const isCas =
      one === ENDED_FAIL && error > 0 && meaningOf(history.header.spec, String(args(operation).do)) === 'cas';
    return isCas && COMPARISON_ERRORS.includes(history.body(error).code) ? DECLINED : UNANSWERED;
  });
});

const OTHER_REPLY = -1;

/** For each operation: the `send` of its last reply, if all its replies were errors. Otherwise a number below 1. */
export const errorRepliesOf = oncePerHistory((history: History): Int32Array => {
  const { count, invoke, end, session } = clientOperationsOf(history);
  const { process, ref, type } = history;
  const errors = new Int32Array(count);
  const errorType = history.typeOf('error');
  if (errorType < 0) return errors;
  const latest = new Int32Array(history.processes.length).fill(-1);
  let next = 0;
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    for (; next < count && invoke[next] < row; next++) latest[session[next]] = next;
    const operation = latest[process[row]];
    const reply = ref[row];
    if (operation < 0 || end[operation] < row || ref[reply] < invoke[operation]) continue;
    if (errors[operation] !== OTHER_REPLY) errors[operation] = type[reply] === errorType ? reply : OTHER_REPLY;
  }
  return errors;
});
