import {
  addExact,
  areSmallIntegers,
  type ExactNumber,
  findCommonUnit,
  isBelow,
  isFiniteExact,
  isPositive,
  maxExact,
  minExact,
  subtractExact,
} from '../../../src/support/exact-numbers.js';
import type { WorkDone, WorkLeft } from '../../base/search-budget.js';
import type { BalanceLimit } from '../../evidence/bank/calls.js';
import { changeBy, type Leg, type LegChange } from '../../evidence/bank/legs.js';
import type { TransferEntry } from './linearization/ledger.js';
import { createTransferPool, enumerateTransferSets } from './linearization/transfer-sets.js';

/** Changes that may have happened together, to different accounts. They need not add up to zero. */
export interface Movement {
  legs: readonly LegChange[];
  /** How unlikely the movement is. The default is 1. */
  price?: number;
}

/** A step takes roughly half a microsecond. */
const MAX_STEPS_PER_SEARCH = 200_000;
/** `isOutOfReach` scans all movements for each limit. */
const MAX_SCANNED_LIMITS = 16;

/**
 * Finds some of the `optional` movements, of at most `maxPrice` together, that take the balances to the limits. Returns
 * 'none' if there are none, and 'undecided' if the steps run out first.
 */
export function findMovements<Option extends Movement>(
  limits: readonly BalanceLimit[],
  balanceOf: (account: string) => ExactNumber,
  optional: readonly Option[],
  allowance: WorkLeft,
  maxPrice = Infinity,
): Option[] | 'none' | 'undecided' {
  if (allowance.steps < 0) return 'undecided';
  // From here on, a limit applies to the change of its balance.
  const gaps = limits.map(({ account, min, max }) => {
    const balance = balanceOf(account);
    return { account, min: subtractExact(min, balance), max: subtractExact(max, balance) };
  });
  // Most calls end here, and a search would take far longer to set up.
  if (limits.length <= MAX_SCANNED_LIMITS && gaps.some((gap) => isOutOfReach(gap, optional))) {
    allowance.steps -= optional.length + limits.length;
    return 'none';
  }
  const numbers = new Map(limits.map(({ account }, number) => [account, number]));
  const options: NumberedMovement[] = [];
  for (let task = 0; task < optional.length; task++) {
    // Only the legs on limited accounts matter.
    let legs: Leg<number>[] | undefined;
    for (const { account, change } of optional[task].legs) {
      const number = numbers.get(account);
      if (number !== undefined && change !== 0) (legs ??= []).push({ account: number, change, needs: 0 });
    }
    if (legs !== undefined) options.push({ is: 'transfer', task, invoke: 0, end: Infinity, legs, timeout: Infinity });
  }
  const priceOf = ({ task }: NumberedMovement) => optional[task].price ?? 1;
  const counted = toIntegers(gaps, options);
  const counter = { steps: optional.length + limits.length, bytes: 0 };
  const found =
    counted === undefined
      ? tryAllSets(gaps, options, priceOf, maxPrice, counter)
      : searchIntegers(counted, priceOf, maxPrice, counter);
  allowance.steps -= counter.steps;
  return Array.isArray(found) ? found.map(({ task }) => optional[task]) : found;
}

type NumberedMovement = Omit<TransferEntry, 'legs'> & { legs: readonly Leg<number>[] };
type SearchResult = NumberedMovement[] | 'none' | 'undecided';
type PriceOf = (option: NumberedMovement) => number;

interface IntegerProblem {
  limits: { account: number; min: number; max: number }[];
  entries: TransferEntry[];
}

/** Counts all amounts in their common unit, unless they are small integers already. Returns undefined if doubles would round the counts. */
function toIntegers(gaps: readonly BalanceLimit[], options: NumberedMovement[]): IntegerProblem | undefined {
  const changes: ExactNumber[] = [];
  for (const { legs } of options) for (const { change } of legs) changes.push(change);
  const isPlain = (bound: ExactNumber) => Number.isSafeInteger(bound) || !isFiniteExact(bound);
  if (areSmallIntegers(changes) && gaps.every(({ min, max }) => isPlain(min) && isPlain(max))) {
    const limits = gaps.map(({ min, max }, account) => ({ account, min: min as number, max: max as number }));
    return { limits, entries: options as TransferEntry[] };
  }
  if (!changes.every(isFiniteExact)) return undefined;
  const unit = findCommonUnit([...changes, ...gaps.map(({ min }) => min)]);
  const count = (amount: ExactNumber) => Number(isFiniteExact(amount) ? unit.count(amount) : amount);
  if (!areSmallIntegers(changes.map(count))) return undefined;
  return {
    limits: gaps.map(({ min, max }, account) => ({ account, min: count(min), max: count(max) })),
    entries: options.map((one) => ({
      ...one,
      legs: one.legs.map(({ account, change }) => ({ account, change: count(change), needs: 0 })),
    })),
  };
}

function searchIntegers(
  { limits, entries }: IntegerProblem,
  priceOf: PriceOf,
  maxPrice: number,
  counter: WorkDone,
): SearchResult {
  const pool = createTransferPool(entries, limits.length, priceOf);
  const sets = enumerateTransferSets(
    pool,
    limits.map(() => 0),
    { limits, invoke: 0 },
    [-1, maxPrice],
    counter,
  );
  let next = sets.next();
  while (!next.done && next.value === undefined && counter.steps < MAX_STEPS_PER_SEARCH) next = sets.next();
  return next.done ? 'none' : next.value === undefined ? 'undecided' : [...next.value];
}

/** An addition of bigints takes about this many steps. */
const STEPS_PER_EXACT_SUM = 2;
const MAX_EXACT_OPTIONS = 200;

/** A plain search for amounts that have too many digits for a double. It leaves a branch once a limit is out of reach. */
function tryAllSets(
  gaps: readonly BalanceLimit[],
  options: readonly NumberedMovement[],
  priceOf: PriceOf,
  maxPrice: number,
  counter: WorkDone,
): SearchResult {
  if (options.length > MAX_EXACT_OPTIONS) return 'undecided';
  const addLegs = (sums: readonly ExactNumber[], option: NumberedMovement, part = (change: ExactNumber) => change) =>
    sums.map((sum, account) => addExact(sum, part(changeBy(option, account))));
  const zeros: ExactNumber[] = gaps.map(() => 0);
  // For each number of options: how far the first ones can lower and raise each balance.
  const lowest = [zeros];
  const highest = [zeros];
  for (const option of options) {
    lowest.push(addLegs(lowest.at(-1)!, option, (change) => minExact(0, change)));
    highest.push(addLegs(highest.at(-1)!, option, (change) => maxExact(0, change)));
  }
  function search(left: number, sums: readonly ExactNumber[], price: number): SearchResult {
    counter.steps += 3 * STEPS_PER_EXACT_SUM * gaps.length;
    if (counter.steps > MAX_STEPS_PER_SEARCH) return 'undecided';
    const isMissed = ({ min, max }: BalanceLimit, i: number) =>
      isBelow(addExact(sums[i], highest[left][i]), min) || isBelow(max, addExact(sums[i], lowest[left][i]));
    if (price > maxPrice || gaps.some(isMissed)) return 'none';
    if (left === 0) return [];
    const without = search(left - 1, sums, price);
    if (without !== 'none') return without;
    const option = options[left - 1];
    const others = search(left - 1, addLegs(sums, option), price + priceOf(option));
    return Array.isArray(others) ? [...others, option] : others;
  }
  return search(options.length, zeros, 0);
}

/** Whether not even all credits, or all debits, change the balance enough. */
function isOutOfReach({ account, min, max }: BalanceLimit, movements: readonly Movement[]): boolean {
  let lowest: ExactNumber = 0;
  let highest: ExactNumber = 0;
  for (const { legs } of movements)
    for (const leg of legs) {
      if (leg.account !== account) continue;
      if (isPositive(leg.change)) highest = addExact(highest, leg.change);
      else lowest = addExact(lowest, leg.change);
    }
  return isBelow(highest, min) || isBelow(max, lowest);
}
