/**
 * An account's version counts its changes, so it says how many of the node's messages a balance includes, but not which ones. A
 * change is undetermined if the balance may or may not include it. Suppose that a node starts with 10 and sends 3, that credits of
 * 5 and 2 reach it, and that a client then reads version 2. The debit is certain and both credits are undetermined. The version
 * leaves room for one of them, so the balance must be 12 or 9.
 *
 * A posting is a local event that reports a debit or a credit. The `source` of a balance is `made` in the result of an applied
 * transfer, and `dump` in the final read.
 */

import { sum } from '../../src/support/numbers.js';
import type { ObservedBalance } from '../evidence/bank/observed-balances.js';
import type { BalanceChange, ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { transferTracesOf } from './transfer-traces.js';

/** Money that a node sent, or that was delivered to it, at event `row`. */
interface MessageChange extends BalanceChange {
  node: string;
  isDebit: boolean;
  /** The event by which the node had consumed the message, or -1. */
  consumedAt: number;
}

/** Before the final read, a balance that lags behind its messages is checked only if the node has at most this many. */
const MAX_MESSAGES = 30;

/** If at most this many changes are undetermined, every subset that fits the version is tried. */
const MAX_EXHAUSTIVE = 10;

/**
 * Derives the expected balance of a node that reports no postings from its messages. Money leaves when the message is
 * sent and arrives once it is consumed. The account's version shows how many of these changes a balance includes.
 * The returned function must be called in history order.
 */
export function createExpectedFromMessages({
  history,
  settledAt,
}: MoneyContext): (observed: ObservedBalance) => ExpectedBalance | undefined {
  const changes: MessageChange[] = [];
  for (const { tx, sends } of transferTracesOf(history).values()) {
    for (const { node, to, amount, row, delivered, consumed } of sends) {
      changes.push({ node, isDebit: true, change: -amount, tx, row, consumedAt: row });
      if (delivered.length > 0)
        changes.push({ node: to, isDebit: false, change: amount, tx, row: delivered[0], consumedAt: consumed });
    }
  }
  changes.sort((a, b) => a.row - b.row);
  const byNode = new Map(history.header.nodes.map((node) => [node, { all: [] as MessageChange[], total: 0 }]));
  let next = 0;
  return (observed) => {
    for (; next < changes.length && changes[next].row < observed.row; next++) {
      const known = byNode.get(changes[next].node)!;
      known.all.push(changes[next]);
      known.total += changes[next].change;
    }
    const { all, total } = byNode.get(observed.node)!;
    // Until the system has settled, a dump may lag like any other read.
    const source = observed.source === 'dump' && settledAt < 0 ? 'read' : observed.source;
    return expectedFrom(all, (history.header.accounts[observed.account] ?? 0) + total, { ...observed, source });
  };
}

/** `total` is the balance after all the changes. */
function expectedFrom(
  all: readonly MessageChange[],
  total: number,
  { version, balance, tx, requestedAt, source }: ObservedBalance,
): ExpectedBalance | undefined {
  // A node may reply to the client before it sends the transfer's message.
  if (source === 'made' && all.findLast((one) => one.tx === tx) === undefined) return undefined;
  const expected = { balance: total, basis: 'the messages it sent and received', changes: () => all };
  // Report a wrong version only if the balance is right.
  const afterAllChanges = balance === total && version !== all.length ? { ...expected, version: all.length } : expected;
  if (version >= all.length) return afterAllChanges;
  if (all.length > MAX_MESSAGES && source !== 'dump') return undefined;
  // A node may credit a message some time after consuming it.
  const undetermined = all.filter((one) =>
    one.isDebit
      ? one.row >= requestedAt && one.tx !== tx
      : one.consumedAt < 0 || one.consumedAt >= requestedAt || source !== 'dump',
  );
  if (undetermined.length === 0) return afterAllChanges;
  const uncertain = undetermined.map(({ change }) => change);
  const min = total - sum(uncertain);
  const includedCount = version - (all.length - undetermined.length);
  // The version is too low even for the certain changes.
  if (includedCount < 0) return { ...expected, balance: min, version: all.length - undetermined.length };
  if (undetermined.length > MAX_EXHAUSTIVE) return { ...expected, balance: min, uncertain };
  const possible = [...new Set(subsetSums(uncertain, includedCount))].map((sum) => min + sum);
  const candidates = () =>
    includedCount > 0 ? [] : all.map((one) => ({ ...one, isExcluded: undetermined.includes(one) }));
  return { ...expected, balance: possible.includes(balance) ? balance : possible[0], possible, changes: candidates };
}

/** Returns the sums of all subsets with exactly `count` elements. */
function subsetSums([first, ...others]: readonly number[], count: number): number[] {
  if (count === 0) return [0];
  if (first === undefined) return [];
  return [...subsetSums(others, count - 1).map((sum) => sum + first), ...subsetSums(others, count)];
}
