/**
 * Tracks which cluster owns each account. The header gives the first owner, and migrations change it. Nodes normally report that
 * with a `move` event. If the nodes of the old owner never report one, the account is untracked, and its moves are inferred from signs
 * of ownership: a cluster changes the account, locks it, or lists it in a dump. For an untracked account that starts in g1:
 *
 *     event 10   a client requests its migration to g2
 *     event 14   g1 debits it       no move, because g1 is the owner already
 *     event 30   g2 credits it      a move from g1 to g2, at event 30
 */

import { type AccountHolders, holdersOf } from '../../../src/history/groups.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { findOwnershipSigns, untrackedAccountsOf } from './unreported-moves.js';

/** An account moves from one cluster to another at event `row`. */
export interface AccountMove {
  row: number;
  account: string;
  from: number;
  to: number;
  /** The migration, or undefined if no node reported the move. `row` is then the first sign of the new owner. */
  tx?: string;
}

export interface OwnershipTimeline extends AccountHolders {
  /** All moves, in history order. */
  readonly moves: readonly AccountMove[];
  movesOf(account: string): readonly AccountMove[];
  /** Returns the last move of the account up to event `row`, or in the whole history if `row` is omitted. */
  lastMoveOf(account: string, row?: number): AccountMove | undefined;
  /** The first event that reports a move to a nonexistent cluster, or -1. */
  readonly firstInvalidMove: number;
  /** Returns the cluster that owns the account at event `row`, or at the end of the history if `row` is omitted. */
  ofAccount(account: string, row?: number): number;
}

export const ownershipTimelineOf: (history: History) => OwnershipTimeline = oncePerHistory((history) => {
  const initial = holdersOf(history.header);
  const moves: AccountMove[] = [];
  const byAccount = new Map<string, { moves: AccountMove[]; rows: number[] }>();
  const lastMoveOf = (account: string, row = Number.POSITIVE_INFINITY) => {
    const known = byAccount.get(account);
    return known?.moves[firstAbove(known.rows, row) - 1];
  };
  const ofAccount = (account: string, row?: number) => lastMoveOf(account, row)?.to ?? initial.ofAccount(account);
  const { reported, firstInvalidMove } = readMoveEvents(history, initial);
  const signs = findOwnershipSigns(history).map(({ row, account, group }) => ({ row, account, to: group }));
  for (const move of [...reported, ...signs].sort((a, b) => a.row - b.row)) {
    const from = ofAccount(move.account);
    const confirmsOwner = from === move.to && untrackedAccountsOf(history).has(move.account);
    if (confirmsOwner) continue;
    const accountMove = { from, ...move };
    const known = byAccount.getOrInsertComputed(move.account, () => ({ moves: [], rows: [] }));
    moves.push(accountMove);
    known.moves.push(accountMove);
    known.rows.push(move.row);
  }
  const movesOf = (account: string) => byAccount.get(account)?.moves ?? [];
  return Object.assign({}, initial, { moves, movesOf, lastMoveOf, firstInvalidMove, ofAccount });
});

/** Every node of both clusters may report the same move, some of them late. Only the first report counts. */
function readMoveEvents(history: History, { names }: AccountHolders) {
  const reported: Omit<AccountMove, 'from'>[] = [];
  const seen = new Set<string>();
  let firstInvalidMove = -1;
  for (const row of rowsOfKind(history, 'node', history.header.spec.postings?.move)) {
    const body = history.body(row);
    const tx = String(txAt(history, row));
    const account = String(body.account);
    const to = names.indexOf(String(body.to));
    if (to < 0 && firstInvalidMove < 0) firstInvalidMove = row;
    if (addIfAbsent(seen, JSON.stringify([tx, account])) && to >= 0) reported.push({ row, account, to, tx });
  }
  return { reported, firstInvalidMove };
}

/** Whether two nodes should hold the same state, because no shard or cluster has only one of them. */
export function areReplicas({ spec, groups }: Header, one: string, other: string): boolean {
  const parts = [
    ...Object.values(spec.members?.shards ?? {}),
    ...Object.values(groups ?? {}).map(({ nodes }) => nodes),
  ];
  return parts.every((nodes) => nodes.includes(one) === nodes.includes(other));
}
