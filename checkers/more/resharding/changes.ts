import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { observedBalancesOf } from '../../evidence/bank/observed-balances.js';
import { type AccountAction, accountActionsOf, reportedPostingsOf } from '../../evidence/bank/postings.js';
import { transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { migrationsByAccountOf } from '../../evidence/protocols/migrations.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';

/** A lock on an account or a change to it. `version`, `balance` and `change` are NaN for a lock. */
export interface AccountChange extends AccountAction {
  version: number;
  balance: number;
  change: number;
}

/** The changes of one account in history order, and their events. */
export interface AccountChanges {
  changes: AccountChange[];
  rows: number[];
}

/**
 * The locks and changes of every account that a migration names. Only a cluster's first report of each counts, because
 * that is when the cluster made it. Lagging and restarted replicas repeat it at any later time.
 */
export const firstChangesOf = oncePerHistory((history): ReadonlyMap<string, AccountChanges> => {
  const byAccount = new Map<string, AccountChanges>();
  for (const account of migrationsByAccountOf(history).keys()) byAccount.set(account, { changes: [], rows: [] });
  const relevant = reportedPostingsOf(history).all.filter(({ account }) => byAccount.has(account));
  const postings = new Map(relevant.map((posting) => [posting.row, posting]));
  const seen = new Set<string>();
  for (const action of accountActionsOf(history)) {
    const known = byAccount.get(action.account);
    if (known === undefined || action.action === 'release') continue;
    const { version = Number.NaN, balance = Number.NaN, change = Number.NaN } = postings.get(action.row) ?? {};
    if (!addIfAbsent(seen, `${action.group} ${action.tx} ${action.account} ${version}`)) continue;
    known.changes.push({ version, balance, change, ...action });
    known.rows.push(action.row);
  }
  return byAccount;
});

/** Returns true if every node of the cluster reports its changes, so that the first report of each is not late. */
export function reportsChanges(history: History, group: number): boolean {
  const { reporting, all } = reportedPostingsOf(history);
  // If no node reports a change, the balances show whether there was one.
  if (all.length === 0) return !hasChangedBalances(history);
  return ownershipTimelineOf(history).nodes[group]?.every((node) => reporting.has(node)) ?? false;
}

const hasChangedBalances = oncePerHistory(
  (history) =>
    [...transferRequestsOf(history).values()].some(({ applied }) => applied !== undefined) ||
    observedBalancesOf(history).some(
      ({ account, balance, version }) => version > 0 || balance !== history.header.accounts[account],
    ),
);
