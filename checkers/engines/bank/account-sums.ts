/**
 * The bank engine reasons from the replies of an open bank. Unlike a register's value, a balance does not identify a write. But
 * transfers commute, so it is the initial balance plus the changes of some set of them. Each check says which transfers that set
 * must have and which it may have, and asks whether any such set gives the balance. With a = 10 at first:
 *
 *     a → b: 4   |--|                 acknowledged before the read
 *     b → a: 1          |-------|     concurrent with it
 *     read a              |--|        6 or 7 is current, 10 or 11 is stale, and no set gives 8
 *
 * This file answers that for one account, from the sums of its credits and debits. The other files ask for more:
 *
 *     subsets.ts                          one set that gives several balances
 *     final-state.ts, freshness.ts        a set with the transfers that a final read or a session requires
 *     prefixes.ts                         a set that is a prefix of an order which respects real time
 *     causality/                          a set for each read, so that together they respect causal order
 *     linearization/                      one order of all calls, which respects real time
 *     serial-order.ts, session-order.ts   one order at the weaker levels, which long-fork.ts can refute
 *     likely-anomaly.ts                   the mistake that would explain a wrong balance
 */

import { declaredLevelOf } from '../../../src/history/bank-consistency.js';
import type { History } from '../../../src/history/history.js';
import {
  addExact,
  type ExactNumber,
  isBelow,
  isNegative,
  isPositive,
  maxExact,
  minExact,
  subtractExact,
  sumExact,
} from '../../../src/support/exact-numbers.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { type BalanceLimit, type BankCall, openBankOf, type TransferCall } from '../../evidence/bank/calls.js';
import { changeBy, mergeLegs, totalChangeBy } from '../../evidence/bank/legs.js';
import { hasSubsetSum } from '../sums/subset-sum.js';

/** The total effect of some transfers on one account. */
export interface AccountSum {
  count: number;
  credits: ExactNumber;
  debits: ExactNumber;
}

export const EMPTY_SUM: AccountSum = { count: 0, credits: 0, debits: 0 };

export function addToSum({ count, credits, debits }: AccountSum, change: ExactNumber): AccountSum {
  if (isNegative(change)) return { count: count + 1, credits, debits: subtractExact(debits, change) };
  return { count: count + 1, credits: addExact(credits, change), debits };
}

/** The total is summed like an account, which deposits and withdrawals change. */
const TOTAL = Symbol('total');

type Subject = string | typeof TOTAL;

/** Returns a function that sums, in O(log n), the transfers of an account whose `time` is before an event. */
function indexByAccount(transfers: readonly TransferCall[], time: 'invoke' | 'end') {
  const accounts = new Map<Subject, { times: number[]; sums: AccountSum[]; transfers: TransferCall[] }>();
  const entryOf = (account: Subject) =>
    accounts.getOrInsertComputed(account, () => ({ times: [], sums: [EMPTY_SUM], transfers: [] }));
  function add(transfer: TransferCall, account: Subject, change: ExactNumber): void {
    if (change === 0) return;
    const entry = entryOf(account);
    entry.times.push(transfer[time]);
    entry.sums.push(addToSum(entry.sums.at(-1)!, change));
    entry.transfers.push(transfer);
  }
  for (const transfer of transfers.filter((one) => one[time] < Infinity).sort((a, b) => a[time] - b[time])) {
    for (const { account, change } of transfer.legs) add(transfer, account, change);
    add(transfer, TOTAL, totalChangeBy(transfer));
  }
  const countBefore = (account: Subject, event: number) => firstAbove(entryOf(account).times, event - 1);
  return {
    sum: (account: Subject, event: number) => entryOf(account).sums[countBefore(account, event)],
    list: (account: string, event: number) => entryOf(account).transfers.slice(0, countBefore(account, event)),
  };
}

/** The transfers that were requested, and those that were acknowledged, before an event. */
const wholeSumsOf = oncePerHistory((history) => {
  const { transfers } = openBankOf(history);
  return { history, requested: indexByAccount(transfers, 'invoke'), acknowledged: indexByAccount(transfers, 'end') };
});

export type AccountSums = ReturnType<typeof wholeSumsOf>;

/** A saga takes one step at a time and undoes them if it fails, so each step of any request may be visible on its own. */
export const sagaSumsOf = oncePerHistory((history): AccountSums => {
  const steps = openBankOf(history).calls.flatMap((call) => {
    if (call.is === 'read') return [];
    return call.requested.map((step) => ({ ...call, legs: mergeLegs([step]) }));
  });
  return { ...wholeSumsOf(history), requested: indexByAccount(steps, 'invoke') };
});

/** Returns the sums for the bank's level. */
export function accountSumsOf(history: History): AccountSums {
  return declaredLevelOf(history.header) === 'saga' ? sagaSumsOf(history) : wholeSumsOf(history);
}

/** Returns the lowest and the highest total that the deposits and withdrawals requested before an event allow. */
export function totalRangeAt(history: History, event: number): [min: ExactNumber, max: ExactNumber] {
  const { credits, debits } = wholeSumsOf(history).requested.sum(TOTAL, event);
  return [subtractExact(initialTotalOf(history), debits), addExact(initialTotalOf(history), credits)];
}

/** The same for a read that must reflect everything that was acknowledged before it began. */
export function currentTotalRange(
  history: History,
  { invoke, end }: Pick<BankCall, 'invoke' | 'end'>,
): [ExactNumber, ExactNumber] {
  const [min, max] = totalRangeAt(history, end);
  const { credits, debits } = wholeSumsOf(history).acknowledged.sum(TOTAL, invoke);
  return [addExact(min, credits), subtractExact(max, debits)];
}

const initialTotalOf = oncePerHistory(({ header }) => sumExact(Object.values(header.accounts)));

/** Returns by how much the total of a read of every account is above the range, or below it. It is 0 for any other call. */
export function surplusOf(history: History, call: BankCall, [min, max] = totalRangeAt(history, call.end)): ExactNumber {
  if (call.is !== 'read' || call.balances.length < openBankOf(history).initial.size) return 0;
  const total = call.balances.reduce<ExactNumber>((sum, [, balance]) => addExact(sum, balance), 0);
  return subtractExact(total, minExact(max, maxExact(min, total)));
}

/** Returns the initial balance plus the transfers that were acknowledged before an event. */
export function acknowledgedBalance(
  { history, acknowledged }: AccountSums,
  account: string,
  event: number,
): ExactNumber {
  const { credits, debits } = acknowledged.sum(account, event);
  return balanceWith(history.header.accounts[account], credits, debits);
}

const balanceWith = (initial: number, credits: ExactNumber, debits: ExactNumber) =>
  addExact(initial, subtractExact(credits, debits));

/** The transfers that a balance must include. */
export interface RequiredTransfers {
  sum: AccountSum;
  has(transfer: TransferCall): boolean;
}

const NONE_REQUIRED: RequiredTransfers = { sum: EMPTY_SUM, has: () => false };

/** With more optional transfers than this, their subsets reach nearly every value within the bounds. */
const MAX_EXACT_TRANSFERS = 16;
/** Listing the optional transfers scans all of the account's, which would make a long history take quadratic time. */
const MAX_SCANNED_TRANSFERS = 200;

/**
 * Tests a balance against the weakest model: the initial balance, the required transfers, and any of the others that
 * were requested before `event`. If that cannot give the balance, returns a phrase for what it can give.
 */
export function findUnreachableBalance(
  { history, requested }: AccountSums,
  { account, min, max }: BalanceLimit,
  event: number,
  required = NONE_REQUIRED,
): string | undefined {
  const all = requested.sum(account, event);
  const initial = history.header.accounts[account];
  const lowest = balanceWith(initial, required.sum.credits, all.debits);
  const highest = balanceWith(initial, all.credits, required.sum.debits);
  if (isBelow(max, lowest) || isBelow(highest, min))
    return lowest === highest ? String(lowest) : `between ${lowest} and ${highest}`;
  const optional = all.count - required.sum.count;
  if (min !== max || optional === 0 || optional > MAX_EXACT_TRANSFERS) return undefined;
  if (all.count > MAX_SCANNED_TRANSFERS) return undefined;
  const others = requested.list(account, event).filter((transfer) => !required.has(transfer));
  const changes = others.map((transfer) => changeBy(transfer, account));
  const base = balanceWith(initial, required.sum.credits, required.sum.debits);
  if (hasSubsetSum(subtractExact(min, base), changes) !== false) return undefined;
  if (changes.length === 1) return `either ${base} or ${addExact(base, changes[0])}`;
  const signed = changes.map((change) => (isPositive(change) ? `+${change}` : change));
  return `${base}, changed by any subset of (${signed.join(', ')})`;
}
