import type { History } from '../../src/history/history.js';
import { holdersIn } from './holders.js';
import { kept } from './kept.js';
import { oncePerHistory } from './once-per-history.js';
import type { Order } from './orders.js';
import { holdingsOf } from './postings.js';

/**
 * The group that an order is for in one of its accounts; -1: none. Accounts move: it is the one that holds the account when a
 * node first does something to it for that order, or else when the client is told, or asks.
 */
export function groupFor(history: History, { tx, applied, row }: Order, account: string): number {
  const { moves, ofAccount } = holdersIn(history);
  if (moves.length === 0) return ofAccount(account);
  return ofAccount(account, firstDeeds(history).get(`${tx} ${account}`) ?? applied ?? row);
}

const firstDeeds = oncePerHistory((history): ReadonlyMap<string, number> => {
  const rows = new Map<string, number>();
  for (const { tx, account, row } of holdingsOf(history)) kept(rows, `${tx} ${account}`, () => row);
  return rows;
});

/** The groups of the accounts that an order names, the payer's first. */
export function groupsFor(history: History, order: Order): number[] {
  const named = [order.account, order.to].filter((name) => name !== '');
  return [...new Set(named.map((name) => groupFor(history, order, name)))];
}

/** Whether it is a node's business to carry out an order. */
export function concerns(history: History, order: Order, node: string): boolean {
  const groups = groupsFor(history, order);
  return groups.length === 0 || groups.includes(holdersIn(history).ofNode(node));
}
