/**
 * Converts the clients' operations into tasks for the bank's linearizability search. A task is a transfer or a read, with the events
 * between which it may have taken effect:
 *
 *     operation   completion              task
 *     transfer    ok, "applied"           an applied transfer, with an `end`
 *     transfer    ok, "refused"           a refused transfer, with an `end`
 *     transfer    a timeout, or none      an applied transfer without an `end`, so it need not have taken effect
 *     read        ok, with balances       a read, with an `end`
 *     read        a timeout, or none      no task, because it shows nothing
 *     either      fail                    no task, because it had no effect
 */

import type { History } from '../../../../src/history/history.js';
import { type ExactNumber, isExactNumber } from '../../../../src/support/exact-numbers.js';
import { parseExplicitTransfer } from '../../../evidence/bank/updates.js';
import { type ClientOperations, clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../../evidence/calls/operations.js';
import type { BankOp, BankTask, TransferOp } from './model.js';

/** Returns one reason for each result that could not be parsed from the output of the program under test. */
export function findUnparsedResults(history: History): string[] {
  const operations = clientOperationsOf(history);
  const reasons = Array.from({ length: operations.count }, (_, operation) => operations.result(operation).unread);
  return reasons.filter((why) => typeof why === 'string');
}

interface FlushedTask extends BankTask {
  /** The number of earlier `flush` operations. A flush resets all balances, so it starts a new set of accounts. */
  flushes: number;
}

/**
 * Returns the transfers and balance reads in the order of invocation. For a Touchstone run, it keeps only applied
 * transfers and the operations that the spec declares linearizable. Other reads and refusals may observe an older state.
 */
export function collectBankTasks(history: History): FlushedTask[] {
  const { accounts, host, spec } = history.header;
  const operations = clientOperationsOf(history);
  // Imported logs do not list their accounts.
  const knownAccounts = Object.keys(accounts).length === 0 ? undefined : accounts;
  const isImported = host === 'import';
  const linearizableActions = spec.recency?.latest ?? [];
  const tasks: FlushedTask[] = [];
  let flushes = 0;
  for (let operation = 0; operation < operations.count; operation++) {
    const action = String(operations.args(operation).do);
    if (action === 'flush') flushes++;
    const op = opOf(operations, operation, knownAccounts);
    if (op === undefined) continue;
    const isAppliedTransfer = op.is === 'transfer' && op.result === 'applied';
    const mustBeLinearizable = isImported || isAppliedTransfer || linearizableActions.includes(action);
    if (!mustBeLinearizable) continue;
    tasks.push({
      operation,
      op,
      invoke: operations.invoke[operation],
      ...completionOf(operations, operation),
      ...(isImported && sourceLineOf(operations, operation)),
      flushes,
    });
  }
  return tasks;
}

function completionOf({ end, ending }: ClientOperations, operation: number): { end?: number; timeout?: number } {
  const row = end[operation];
  if (ending[operation] === ENDED_OK) return { end: row };
  return row >= 0 ? { timeout: row } : {};
}

/** Returns the line of the imported text that shows the operation, if it is known. */
function sourceLineOf(operations: ClientOperations, operation: number): { line?: number } {
  const line = operations.args(operation).line ?? operations.result(operation).line;
  return typeof line === 'number' ? { line } : {};
}

/** Returns `unknown` if a reply does not say whether the transfer was applied. The search then decides that by the balances. */
function readTransferResult(response: Record<string, unknown>): TransferOp['result'] {
  if (response.result === 'applied' || response.from !== undefined) return 'applied';
  return response.result === 'refused' ? 'refused' : 'unknown';
}

/** Converts a client operation. Returns undefined if it is irrelevant to the bank model. */
function opOf(operations: ClientOperations, operation: number, accounts: object | undefined): BankOp | undefined {
  const ending = operations.ending[operation];
  const args = operations.args(operation);
  if (ending === ENDED_FAIL) return undefined;
  const response = operations.result(operation);
  const isAccount = (name: string) => accounts === undefined || Object.hasOwn(accounts, name);
  const legs = parseExplicitTransfer(args);
  if (legs !== undefined) {
    if (!legs.every(({ account }) => isAccount(account))) return undefined;
    // Without a reply, the only effect to consider is that of an applied transfer. In a log without accounts, `ok` means applied.
    const isResultInReply = ending === ENDED_OK && accounts !== undefined;
    return {
      is: 'transfer',
      legs,
      result: isResultInReply ? readTransferResult(response) : 'applied',
      // A conflict may have aborted it, even if its accounts covered it.
      ...(response.mayFail === true && { mayFail: true }),
    };
  }
  if (ending !== ENDED_OK) return undefined;
  // A read returns either several balances, or that of one account.
  const balances = Object.entries(
    response.balances ?? { [String(response.account ?? args.account)]: response.balance },
  );
  const known = balances.filter((one): one is [string, ExactNumber] => isAccount(one[0]) && isExactNumber(one[1]));
  return known.length === 0 ? undefined : { is: 'read', balances: known };
}
