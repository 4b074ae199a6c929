import type { History } from '../../../../src/history/history.js';
import { type ExactNumber, isExactNumber } from '../../../../src/support/exact-numbers.js';
import { parseExplicitTransfer } from '../../../evidence/bank/updates.js';
import { type ClientOperations, clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../../evidence/calls/operations.js';
import type { BankOp, BankTask } from './model.js';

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
  const known = Object.keys(accounts).length === 0 ? undefined : accounts;
  const latest = host === 'import' ? undefined : (spec.recency?.latest ?? []);
  const tasks: FlushedTask[] = [];
  let flushes = 0;
  for (let operation = 0; operation < operations.count; operation++) {
    const action = String(operations.args(operation).do);
    if (action === 'flush') flushes++;
    const op = opOf(operations, operation, known);
    const isLinearizableOp =
      latest === undefined || (op?.is === 'transfer' && op.result === 'applied') || latest.includes(action);
    if (op === undefined || !isLinearizableOp) continue;
    const last = operations.end[operation];
    const end = operations.ending[operation] === ENDED_OK ? { end: last } : last >= 0 && { timeout: last };
    const line = host === 'import' ? (operations.args(operation).line ?? operations.result(operation).line) : undefined;
    const printed = typeof line === 'number' && { line };
    tasks.push({ operation, op, invoke: operations.invoke[operation], ...end, ...printed, flushes });
  }
  return tasks;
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
    const isApplied =
      ending !== ENDED_OK || response.result === 'applied' || response.from !== undefined || accounts === undefined;
    const result = isApplied ? 'applied' : response.result === 'refused' ? 'refused' : 'unknown';
    return {
      is: 'transfer',
      legs,
      result,
      ...(response.mayFail === true && { mayFail: true }),
    };
  }
  if (ending !== ENDED_OK) return undefined;
  const balances = Object.entries(
    response.balances ?? { [String(response.account ?? args.account)]: response.balance },
  );
  const known = balances.filter((one): one is [string, ExactNumber] => isAccount(one[0]) && isExactNumber(one[1]));
  return known.length === 0 ? undefined : { is: 'read', balances: known };
}
