import { type AccountHolders, holdersOf } from '../../src/history/groups.js';
import type { History } from '../../src/history/history.js';
import { addIfAbsent, getOrCreate } from './collections.js';
import { rowsOfKind, txAt } from './event-index.js';
import { oncePerHistory } from './once-per-history.js';

/** An account goes from one group to another at this row. */
export interface AccountMove {
  row: number;
  account: string;
  from: number;
  to: number;
}

export interface OwnershipTimeline extends AccountHolders {
  /** In the order of the history. */
  readonly moves: readonly AccountMove[];
  movesOf(account: string): readonly AccountMove[];
  /** Row of the first report of a move to a group that there is not, or -1. */
  readonly firstInvalidMove: number;
  /** The group that holds an account at a row; without one: at the end. */
  ofAccount(account: string, row?: number): number;
}

/** Who holds copies of which accounts. */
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
    // Every node of both groups may tell of a move, some of them late: the first one counts.
    if (!addIfAbsent(seenMoves, JSON.stringify([txAt(history, row), account])) || to < 0) continue;
    const accountMove = { row, account, from: ofAccount(account), to };
    moves.push(accountMove);
    getOrCreate(byAccount, account, () => []).push(accountMove);
  }
  return { ...initial, moves, movesOf: (account) => byAccount.get(account) ?? [], firstInvalidMove, ofAccount };
});

/** Whether what a client asks for moves money from one of the header's groups to another. */
export function isBetweenGroups(history: History, { from, to }: Record<string, unknown>): boolean {
  if (history.header.groups === undefined) return false;
  const [source, target] = [from, to].map((name) => ownershipTimelineOf(history).ofAccount(String(name)));
  return source >= 0 && target >= 0 && source !== target;
}
