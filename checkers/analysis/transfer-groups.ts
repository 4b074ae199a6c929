import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { oncePerHistory } from './once-per-history.js';
import { ownershipTimelineOf } from './ownership.js';
import { accountActionsOf } from './postings.js';
import type { TransferRequest } from './transfer-requests.js';

/**
 * Returns the cluster responsible for one account of a transfer, or -1 if there is none. Accounts can move, so this is
 * the owner when a node first acted on the account for this transfer. Failing that, it is the owner when the transfer
 * was acknowledged, or else when it was requested.
 */
export function owningGroupOf(history: History, { tx, applied, row }: TransferRequest, account: string): number {
  const { moves, ofAccount } = ownershipTimelineOf(history);
  if (moves.length === 0) return ofAccount(account);
  return ofAccount(account, firstActionsOf(history).get(`${tx} ${account}`) ?? applied ?? row);
}

const firstActionsOf = oncePerHistory((history): ReadonlyMap<string, number> => {
  const rows = new Map<string, number>();
  for (const { tx, account, row } of accountActionsOf(history)) getOrCreate(rows, `${tx} ${account}`, () => row);
  return rows;
});

/** Returns the clusters responsible for the accounts of a transfer, the source account's first. */
export function involvedGroupsOf(history: History, request: TransferRequest): number[] {
  const accounts = [request.account, request.to].filter((name) => name !== '');
  return [...new Set(accounts.map((name) => owningGroupOf(history, request, name)))];
}

/** Returns true if the node is expected to apply the transfer. */
export function isInvolvedNode(history: History, request: TransferRequest, node: string): boolean {
  const groups = involvedGroupsOf(history, request);
  return groups.length === 0 || groups.includes(ownershipTimelineOf(history).ofNode(node));
}
