import { isDeepStrictEqual } from 'node:util';
import type { History } from '../../../src/history/history.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { isConvertedLog } from '../../../src/history/transactions/from-history.js';
import { hasTxnOperations } from '../../../src/history/transactions/from-txn-operations.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from './operations.js';

/** A `txn` operation whose reply describes another transaction than the one that was requested. */
export interface MismatchedReply {
  operation: number;
  /** The difference, as a clause that starts with "the reply" or "step". */
  difference: string;
}

/**
 * Compares the reply of each transaction with its request. The isolation checkers read only the reply,
 * so they would overlook a step that it omits or alters. The importers of other tools' formats make this comparison while
 * they parse, and their bodies are not worth parsing again.
 */
export const mismatchedRepliesOf = oncePerHistory((history: History): MismatchedReply[] => {
  const { host, spec, custom } = history.header;
  const hasTransactions =
    host === 'import'
      ? !isConvertedLog(history) && hasTxnOperations(history)
      : spec.messages.txn !== undefined || custom?.operations.some((name) => meaningOf(spec, name) === 'txn');
  if (!hasTransactions) return [];
  const { count, args, result } = clientOperationsOf(history);
  const mismatched: MismatchedReply[] = [];
  for (let operation = 0; operation < count; operation++) {
    const { do: name, ops: requested } = args(operation);
    if (name !== 'txn' || !Array.isArray(requested)) continue;
    const { ops: returned } = result(operation);
    if (!Array.isArray(returned)) continue;
    const difference = describeDifference(spec.definedAt ? withAppendsOf(returned, requested) : requested, returned);
    if (difference !== undefined) mismatched.push({ operation, difference });
  }
  return mismatched;
});

/** Returns why the transactions of a history cannot be checked, if a reply differs from its request. */
export function describeMismatchedReply(history: History): string | undefined {
  const [first] = mismatchedRepliesOf(history);
  if (first === undefined) return undefined;
  const event = clientOperationsOf(history).end[first.operation];
  return `a reply does not match its transaction: ${first.difference} (event ${event})`;
}

/** `means: txn` generates writes, so a user's store that only appends is not to blame for treating them as appends. */
function withAppendsOf(returned: readonly unknown[], requested: readonly unknown[]): unknown[] {
  return requested.map((step, i) =>
    Array.isArray(step) && step[0] === 'w' && Object(returned[i])[0] === 'append' ? step.with(0, 'append') : step,
  );
}

function describeDifference(requested: readonly unknown[], returned: readonly unknown[]): string | undefined {
  if (returned.length !== requested.length)
    return `the reply has ${pluralize(returned.length, 'step')}, but the request has ${requested.length}`;
  const index = requested.findIndex((request, i) => !isSameStep(request, returned[i]));
  if (index < 0) return undefined;
  const [reply, request] = [returned[index], requested[index]].map((one) => JSON.stringify(one));
  return `step ${index + 1} of the reply is ${reply}, but that of the request is ${request}`;
}

/** A read returns its value, and a write with four elements returns versions in place of its value. */
function isSameStep(request: unknown, reply: unknown): boolean {
  if (!Array.isArray(request) || !Array.isArray(reply)) return !Array.isArray(request);
  const fixed = request[0] === 'r' || reply.length > 3 ? 2 : 3;
  return isDeepStrictEqual(request.slice(0, fixed), reply.slice(0, fixed));
}
