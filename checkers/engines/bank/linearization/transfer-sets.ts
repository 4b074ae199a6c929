import type { WorkDone } from '../../../base/search-budget.js';
import { amountOf, type ObservationEntry, type TransferEntry } from './ledger.js';
import { type BalanceVector, maxBalance, minBalance } from './model.js';

/** The transfers that may come before the next observation. */
export interface TransferPool {
  /** In the order of completion. */
  transfers: readonly TransferEntry[];
  /** How unlikely each transfer is, at least 1. Prices decide only which sets are found first. */
  prices: readonly number[];
  /** For each account, the indexes of the transfers into it and out of it. */
  credits: readonly (readonly number[])[];
  debits: readonly (readonly number[])[];
  /** For each account, the sums of those transfers. */
  totalCredit: readonly number[];
  totalDebit: readonly number[];
  /** The most accounts that one transfer raises, or that one lowers. */
  width: number;
  /**
   * With many different amounts, few sets give one account its balance. It then pays to settle the account with the fewest
   * undecided transfers first, and not the one that is closest to a dead end.
   */
  hasVariedAmounts: boolean;
}

const MIN_VARIED_AMOUNTS = 24;

export function areAmountsVaried(transfers: readonly TransferEntry[]): boolean {
  return transfers.length >= MIN_VARIED_AMOUNTS && new Set(transfers.map(amountOf)).size >= MIN_VARIED_AMOUNTS;
}

const byCompletion = (a: TransferEntry, b: TransferEntry) => (a.end === b.end ? b.invoke - a.invoke : a.end - b.end);

export function createTransferPool(
  unsorted: readonly TransferEntry[],
  accounts: number,
  priceOf: (transfer: TransferEntry) => number,
): TransferPool {
  // A pool is built for every read, and sorting even a sorted list costs as much as most searches.
  const isSorted = unsorted.every((transfer, index) => index === 0 || byCompletion(unsorted[index - 1], transfer) <= 0);
  const transfers = isSorted ? unsorted : unsorted.toSorted(byCompletion);
  const credits: number[][] = [];
  const debits: number[][] = [];
  const totalCredit: number[] = [];
  const totalDebit: number[] = [];
  for (let account = 0; account < accounts; account++) {
    totalCredit.push(0);
    totalDebit.push(0);
    credits.push([]);
    debits.push([]);
  }
  let width = 1;
  transfers.forEach(({ legs }, index) => {
    let raised = 0;
    for (const { account, change } of legs) {
      if (change > 0) raised++;
      (change > 0 ? totalCredit : totalDebit)[account] += Math.abs(change);
      if (change !== 0) (change > 0 ? credits : debits)[account].push(index);
    }
    width = Math.max(width, raised, legs.length - raised);
  });
  const prices = transfers.map(priceOf);
  return {
    transfers,
    prices,
    credits,
    debits,
    totalCredit,
    totalDebit,
    width,
    hasVariedAmounts: areAmountsVaried(transfers),
  };
}

const UNDECIDED = 0;
const INCLUDED = 1;
const EXCLUDED = 2;

const CHOICES_PER_PAUSE = 1024;

/** One of `candidates` must be added to the set. Those before `at` have been tried, and are now excluded. */
interface Choice {
  candidates: readonly number[];
  at: number;
  /** The number of decisions before the current candidate was included, or -1 if none has been. */
  decisionsBefore: number;
}

/**
 * Enumerates the sets of transfers that lead from `balances` to balances that the observation allows, and whose total
 * price is above `minPrice` and at most `maxPrice`. Yields undefined to pause. Returns true if there may be dearer sets.
 *
 * This is a subset sum in one dimension per account. If an account is too low, every solution has another credit to it,
 * so the search branches on those credits only; likewise for debits. A branch ends when the undecided transfers are too
 * small to close the gap. Each set respects real time: with a transfer, it has all that completed before that one began.
 */
export function* enumerateTransferSets(
  { transfers, prices, credits, debits, totalCredit, totalDebit, width, hasVariedAmounts }: TransferPool,
  balances: BalanceVector<number>,
  { limits, invoke }: Pick<ObservationEntry, 'limits' | 'invoke'>,
  [minPrice, maxPrice]: readonly [number, number],
  counter: WorkDone,
): Generator<TransferEntry[] | undefined, boolean> {
  const minChange = limits.map(({ account, min }) => min - maxBalance(balances[account]));
  const maxChange = limits.map(({ account, max }) => max - minBalance(balances[account]));
  const status = transfers.map(() => UNDECIDED);
  const decisions: number[] = [];
  /** For each account: the net effect of the included transfers, and the sums of the undecided ones. */
  const change = balances.map(() => 0);
  const undecidedCredit = totalCredit.slice();
  const undecidedDebit = totalDebit.slice();
  const undecidedCount = credits.map(({ length }, account) => length + debits[account].length);
  const stack: Choice[] = [];
  let price = 0;
  let hasDearerSets = false;
  counter.steps += (transfers.length + balances.length) >> 2;

  /** Adds the effect of a decision to the sums, or takes it back. */
  function book(index: number, direction: number): void {
    const { legs } = transfers[index];
    const isIncluded = status[index] === INCLUDED;
    for (let i = 0; i < legs.length; i++) {
      const { account, change: amount } = legs[i];
      if (amount > 0) undecidedCredit[account] -= direction * amount;
      else undecidedDebit[account] += direction * amount;
      if (amount !== 0) undecidedCount[account] -= direction;
      if (isIncluded) change[account] += direction * amount;
    }
    if (isIncluded) price += direction * prices[index];
  }

  function decide(index: number, decision: number): void {
    if (status[index] !== UNDECIDED) return;
    status[index] = decision;
    decisions.push(index);
    book(index, 1);
  }

  function undoDecisions(keep: number): void {
    while (decisions.length > keep) {
      const index = decisions.pop()!;
      book(index, -1);
      status[index] = UNDECIDED;
    }
  }

  function includeCompletedBefore(time: number): void {
    for (let i = 0; i < transfers.length && transfers[i].end < time; i++) decide(i, INCLUDED);
  }

  function excludeWithSuccessors(index: number): void {
    decide(index, EXCLUDED);
    const { end } = transfers[index];
    if (end === Infinity) return;
    for (let i = index + 1; i < transfers.length; i++) if (transfers[i].invoke > end) decide(i, EXCLUDED);
  }

  /** Pushes the next choice, unless this is a dead end. Returns true if the included transfers are a solution. */
  function branch(): boolean {
    counter.steps += 1 + (limits.length >> 4);
    let tooLow = 0;
    let tooHigh = 0;
    let candidates: readonly number[] | undefined;
    let leastFreedom = Infinity;
    for (let i = 0; i < limits.length; i++) {
      const { account } = limits[i];
      const isLow = change[account] < minChange[i];
      if (!isLow && change[account] <= maxChange[i]) continue;
      const slack = isLow
        ? change[account] + undecidedCredit[account] - minChange[i]
        : maxChange[i] - change[account] + undecidedDebit[account];
      if (!(slack >= 0)) return false;
      if (isLow) tooLow++;
      else tooHigh++;
      const freedom = hasVariedAmounts ? undecidedCount[account] : slack;
      if (freedom >= leastFreedom) continue;
      leastFreedom = freedom;
      candidates = isLow ? credits[account] : debits[account];
    }
    // A transfer raises at most `width` accounts and lowers as many, and costs at least 1.
    if (price + Math.max(tooLow, tooHigh) / width > maxPrice) {
      hasDearerSets = true;
      return false;
    }
    // A solution can be extended by transfers that cancel out, or that involve other accounts.
    stack.push({ candidates: candidates ?? [...transfers.keys()], at: 0, decisionsBefore: -1 });
    return candidates === undefined;
  }

  /** Moves to the next untried candidate, backtracking where necessary. Returns false if there is none. */
  function includeNextCandidate(): boolean {
    for (; stack.length > 0; stack.pop()) {
      const choice = stack[stack.length - 1];
      const { candidates } = choice;
      if (choice.decisionsBefore >= 0) {
        undoDecisions(choice.decisionsBefore);
        excludeWithSuccessors(candidates[choice.at]);
      }
      while (choice.at < candidates.length && status[candidates[choice.at]] !== UNDECIDED) choice.at++;
      if (choice.at === candidates.length) continue;
      choice.decisionsBefore = decisions.length;
      decide(candidates[choice.at], INCLUDED);
      includeCompletedBefore(transfers[candidates[choice.at]].invoke);
      return true;
    }
    return false;
  }

  includeCompletedBefore(invoke);
  let choices = 0;
  do {
    if (branch() && price > minPrice) yield transfers.filter((_, index) => status[index] === INCLUDED);
    if (++choices % CHOICES_PER_PAUSE === 0) yield;
  } while (includeNextCandidate());
  return hasDearerSets;
}
