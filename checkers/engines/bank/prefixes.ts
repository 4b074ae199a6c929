import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import {
  type BalanceLimit,
  type BankCall,
  limitsOf,
  openBankOf,
  type TransferCall,
} from '../../evidence/bank/calls.js';
import { balanceAfter } from '../../evidence/bank/legs.js';
import { accountSumsOf, acknowledgedBalance } from './account-sums.js';
import { findMovements } from './subsets.js';

/** What a prefix must contain. */
export interface PrefixFloor {
  /** The lowest cut that may be used. It must cover the required transfers. */
  cut: number;
  isRequired(transfer: TransferCall): boolean;
}

const ANY_PREFIX: PrefixFloor = { cut: 0, isRequired: () => false };

/** `cut` is the first cut tried that was not ruled out. */
export type PrefixMatch = { is: 'found' | 'undecided'; cut: number } | { is: 'none' };

/** A few seconds, and more for a long history. */
const BASE_STEPS = 1e7;
const STEPS_PER_CALL = 2000;

/**
 * Matches one observation against the states that the bank may have passed through, if its transfers take effect in an
 * order that respects real time. Each prefix of such an order belongs to one cut. Cut k has the kth transfer to be
 * invoked and no later one, all that had completed by then, and any of those that were still open:
 *
 *     t1 |---|                   in
 *     t2    |---------|          in or out
 *     t3         |---|           in: this is cut 3
 *     t4            |---|        out
 */
export function createPrefixSearch(history: History) {
  const { transfers, calls } = openBankOf(history);
  const sums = accountSumsOf(history);
  const invokes = transfers.map(({ invoke }) => invoke);
  const doubts = transfers.filter(({ end }) => end === Infinity);
  const doubtInvokes = doubts.map(({ invoke }) => invoke);
  /** For each cut: the acknowledged transfers that are open, including its own. */
  const overlapping: TransferCall[][] = [[]];
  for (const transfer of transfers)
    overlapping.push([...overlapping.at(-1)!, transfer].filter(({ end }) => end > transfer.invoke && end < Infinity));
  const allowance = { steps: BASE_STEPS + STEPS_PER_CALL * calls.length };
  /** Returns the last cut whose transfer was invoked at or before an event. */
  const cutAt = (event: number) => firstAbove(invokes, event);

  function matchCut(call: BankCall, limits: readonly BalanceLimit[], cut: number, floor: PrefixFloor) {
    const last = transfers[cut - 1];
    const time = last?.invoke ?? -1;
    const open = [...overlapping[cut], ...doubts.slice(0, firstAbove(doubtInvokes, time))];
    const isIncluded = (transfer: TransferCall) => transfer === last || floor.isRequired(transfer);
    const included = open.filter(isIncluded);
    const balanceOf = (account: string) => balanceAfter(acknowledgedBalance(sums, account, time), included, account);
    const optional = open.filter((transfer) => !isIncluded(transfer));
    if (call.is === 'read') return findMovements(limits, balanceOf, optional, allowance);
    const matches = limits.map((limit) => findMovements([limit], balanceOf, optional, allowance));
    return matches.find(Array.isArray) ?? (matches.includes('undecided') ? 'undecided' : 'none');
  }

  /** Tries the cuts from `start` upwards, and then downwards. By default it therefore finds the earliest one. */
  function find(call: BankCall, floor: PrefixFloor, start = floor.cut): PrefixMatch {
    const last = cutAt(call.end);
    const first = Math.min(Math.max(start, floor.cut), last + 1);
    const limits = limitsOf(call);
    let possible: number | undefined;
    for (let tried = 0; tried <= last - floor.cut; tried++) {
      const cut = first + tried <= last ? first + tried : last - tried;
      const match = matchCut(call, limits, cut, floor);
      if (match === 'none') continue;
      possible ??= cut;
      if (match !== 'undecided') return { is: 'found', cut: possible };
      if (allowance.steps < 0) break;
    }
    return possible === undefined ? { is: 'none' } : { is: 'undecided', cut: possible };
  }

  /** Requires every transfer that was acknowledged before an event. */
  function acknowledgedBefore(event: number): PrefixFloor {
    let cut = cutAt(event);
    while (cut > 0 && transfers[cut - 1].end > event) cut--;
    return { cut, isRequired: ({ end }) => end < event };
  }

  return { find, cutAt, acknowledgedBefore };
}

/** Matches every observation against all prefixes, however old. */
export function matchAnyPrefix(history: History): (call: BankCall) => PrefixMatch {
  const search = createPrefixSearch(history);
  // A replica usually returns the same state as before or a slightly newer one.
  const lastCuts = new Map<string, number>();
  return (call) => {
    const match = search.find(call, ANY_PREFIX, lastCuts.get(call.node));
    if (match.is === 'found') lastCuts.set(call.node, match.cut);
    return match;
  };
}

export const TOO_MANY_DOUBTS = 'too many updates are concurrent or in doubt to try all their combinations';
