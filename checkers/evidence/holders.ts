import { type Holders, holdersOf } from '../../src/history/groups.js';
import type { History } from '../../src/history/history.js';
import { isNew, kept } from './kept.js';
import { oncePerHistory } from './once-per-history.js';
import { rowsOf, txAt } from './rows.js';

/** An account goes from one group to another at this row. */
export interface Move {
  row: number;
  account: string;
  from: number;
  to: number;
}

export interface HoldersInTime extends Holders {
  /** In the order of the history. */
  readonly moves: readonly Move[];
  movesOf(account: string): readonly Move[];
  /** Row of the first report of a move to a group that there is not, or -1. */
  readonly astray: number;
  /** The group that holds an account at a row; without one: at the end. */
  ofAccount(account: string, row?: number): number;
}

/** Who holds copies of which accounts. */
export const holdersIn: (history: History) => HoldersInTime = oncePerHistory((history) => {
  const start = holdersOf(history.header);
  const moves: Move[] = [];
  const byAccount = new Map<string, Move[]>();
  const ofAccount = (name: string, row = Number.POSITIVE_INFINITY) =>
    byAccount.get(name)?.findLast((move) => move.row <= row)?.to ?? start.ofAccount(name);
  const known = new Set<string>();
  let astray = -1;
  for (const row of rowsOf(history, 'node', history.header.spec.postings?.move)) {
    const body = history.body(row);
    const [account, to] = [String(body.account), start.names.indexOf(String(body.to))];
    if (to < 0 && astray < 0) astray = row;
    // Every node of both groups may tell of a move, some of them late: the first one counts.
    if (!isNew(known, JSON.stringify([txAt(history, row), account])) || to < 0) continue;
    const one = { row, account, from: ofAccount(account), to };
    moves.push(one);
    kept(byAccount, account, () => []).push(one);
  }
  return { ...start, moves, movesOf: (account) => byAccount.get(account) ?? [], astray, ofAccount };
});

/** Whether what a client asks for moves money from one of the header's groups to another. */
export function isBetweenGroups(history: History, { from, to }: Record<string, unknown>): boolean {
  if (history.header.groups === undefined) return false;
  const [one, other] = [from, to].map((name) => holdersIn(history).ofAccount(String(name)));
  return one >= 0 && other >= 0 && one !== other;
}
