import { type AccountHolders, holdersOf } from '../../src/history/groups.js';
import type { History } from '../../src/history/history.js';
import { addIfAbsent, getOrCreate } from './collections.js';
import { rowsOfKind, txAt } from './event-index.js';
import { oncePerHistory } from './once-per-history.js';

/** An account moves from one cluster to another at event `row`. */
export interface AccountMove {
  row: number;
  account: string;
  from: number;
  to: number;
}

export interface OwnershipTimeline extends AccountHolders {
  /** All moves, in history order. */
  readonly moves: readonly AccountMove[];
  movesOf(account: string): readonly AccountMove[];
  /** The first event that reports a move to a nonexistent cluster, or -1. */
  readonly firstInvalidMove: number;
  /** Returns the cluster that owns the account at event `row`, or at the end of the history if `row` is omitted. */
  ofAccount(account: string, row?: number): number;
}

/** Tracks which cluster owns each account over the course of the history. */
export const ownershipTimelineOf: (history: History) => OwnershipTimeline = oncePerHistory((history) => {
  const initial = holdersOf(history.header);
  const moves: AccountMove[] = [];
  const byAccount = new Map<string, AccountMove[]>();
  const ofAccount = (name: string, row = Number.POSITIVE_INFINITY) =>
    byAccount.get(name)?.findLast((move) => move.row <= row)?.to ?? initial.ofAccount(name);
  const seenMoves = new Set<string>();
  let firstInvalidMove = -1;
  for (const row of rowsOfKind(history, 'node', history.header.spec.postings?.move)) {
    const body = history.body(row);
    const [account, to] = [String(body.account), initial.names.indexOf(String(body.to))];
    if (to < 0 && firstInvalidMove < 0) firstInvalidMove = row;
    // Every node of both clusters may report the same move, some of them late. Only the first report counts.
    if (!addIfAbsent(seenMoves, JSON.stringify([txAt(history, row), account])) || to < 0) continue;
    const accountMove = { row, account, from: ofAccount(account), to };
    moves.push(accountMove);
    getOrCreate(byAccount, account, () => []).push(accountMove);
  }
  return { ...initial, moves, movesOf: (account) => byAccount.get(account) ?? [], firstInvalidMove, ofAccount };
});

/** Returns true if an operation with these arguments moves money from one cluster to another. */
export function isBetweenGroups(history: History, { from, to }: Record<string, unknown>): boolean {
  if (history.header.groups === undefined) return false;
  const [source, target] = [from, to].map((name) => ownershipTimelineOf(history).ofAccount(String(name)));
  return source >= 0 && target >= 0 && source !== target;
}
