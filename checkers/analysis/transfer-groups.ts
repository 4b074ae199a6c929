import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { oncePerHistory } from './once-per-history.js';
import { ownershipTimelineOf } from './ownership.js';
import { accountActionsOf } from './postings.js';
import type { TransferRequest } from './transfer-requests.js';

/**
 * The group that an order is for in one of its accounts; -1: none. Accounts move: it is the one that holds the account when a
 * node first does something to it for that order, or else when the client is told, or asks.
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

/** The groups of the accounts that an order names, the payer's first. */
export function involvedGroupsOf(history: History, request: TransferRequest): number[] {
  const accounts = [request.account, request.to].filter((name) => name !== '');
  return [...new Set(accounts.map((name) => owningGroupOf(history, request, name)))];
}

/** Whether it is a node's business to carry out an order. */
export function isInvolvedNode(history: History, request: TransferRequest, node: string): boolean {
  const groups = involvedGroupsOf(history, request);
  return groups.length === 0 || groups.includes(ownershipTimelineOf(history).ofNode(node));
}
