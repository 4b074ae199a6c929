/**
 * The sums engine. A balance or a counter is its initial value plus some of the requested changes, and a reply seldom says
 * which. So checks ask about the sums of subsets. For a balance of 10, with the changes +1, +2 and +3 in doubt:
 *
 *     this file            Can it be 17?                     No.
 *     reachable-sums.ts    What can it be?                   10 to 16.
 *     unique-subset.ts     Which changes does 14 include?    +1 and +3. For 13 there are two answers.
 *
 * The problem is NP-hard, so each function has a limit on its work and returns undefined beyond it. They share no search,
 * because each question allows other shortcuts: a yes needs no subset, and ranges merge sums that a subset must distinguish.
 */

import {
  addExact,
  areSmallIntegers,
  type ExactNumber,
  findCommonUnit,
  isFiniteExact,
} from '../../../src/support/exact-numbers.js';
import { sum as sumOf } from '../../../src/support/numbers.js';

/** Limits for listing all sums. */
const MAX_NUMBERS = 64;
const MAX_SUMS = 2 ** 16;
/** Up to this many numbers, listing all sums is the fastest method. */
const FEW_NUMBERS = 4;
/** The most bits that the table of reachable sums may process: some tens of milliseconds. */
const MAX_TABLE_WORK = 2 ** 30;
const MAX_TABLE_BITS = 2 ** 25;
/** Amounts of money tend to be round, so the last digits of their sums take few values. */
const LAST_DIGITS = 1000;

/** Whether some subset of `numbers` adds up to `sum`. Returns undefined if the search exceeds its limits. */
export function hasSubsetSum(sum: ExactNumber, numbers: readonly ExactNumber[]): boolean | undefined {
  if (areSmallIntegers([sum, ...numbers])) return hasIntegerSum(sum as number, numbers as number[]);
  if (![sum, ...numbers].every(isFiniteExact)) return undefined;
  const { count } = findCommonUnit([sum, ...numbers]);
  const [target, ...counts] = [sum, ...numbers].map((one) => Number(count(one)));
  if (areSmallIntegers([target, ...counts])) return hasIntegerSum(target, counts);
  return numbers.length > MAX_NUMBERS ? undefined : collectSums(numbers, MAX_SUMS)?.has(sum);
}

function hasIntegerSum(sum: number, numbers: readonly number[]): boolean | undefined {
  let min = 0;
  let max = 0;
  for (const number of numbers) {
    if (number < 0) min += number;
    else max += number;
  }
  if (sum < min || sum > max) return false;
  if (numbers.length > FEW_NUMBERS) {
    // From either extreme, each choice moves the sum towards the other by the size of a number.
    const answer = canReach(Math.min(sum - min, max - sum), numbers.map(Math.abs));
    if (answer !== undefined) return answer;
  }
  return numbers.length > MAX_NUMBERS ? undefined : collectSums(numbers, MAX_SUMS)?.has(sum);
}

/** Returns the sums of all subsets of `numbers` in ascending order, or undefined if there are more than `maxSums`. */
export function subsetSums(numbers: readonly number[], maxSums: number): number[] | undefined {
  const sums = collectSums(numbers, maxSums);
  return sums && [...sums].map(Number).sort((a, b) => a - b);
}

function collectSums(numbers: readonly ExactNumber[], maxSums: number): Set<ExactNumber> | undefined {
  const sums = new Set<ExactNumber>([0]);
  for (const number of numbers) {
    for (const other of [...sums]) sums.add(addExact(other, number));
    if (sums.size > maxSums) return undefined;
  }
  return sums;
}

/** Solves the problem for integers that are not negative. */
function canReach(target: number, sizes: readonly number[]): boolean | undefined {
  if (target === 0) return true;
  const usable = sizes.filter((size) => size > 0 && size <= target);
  if (sumOf(usable) < target) return false;
  const unit = usable.reduce(greatestCommonDivisor);
  if (target % unit !== 0) return false;
  const bundles = bundleEqualSizes(usable).map((size) => size / unit);
  return searchTable(target / unit, bundles) ?? (hasLastDigits(target, usable) ? undefined : false);
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

/** Replaces n equal sizes by bundles of 1, 2, 4, ... of them, which have the same sums. The result is ascending. */
function bundleEqualSizes(sizes: readonly number[]): number[] {
  const counts = new Map<number, number>();
  for (const size of sizes) counts.set(size, (counts.get(size) ?? 0) + 1);
  const bundles: number[] = [];
  for (const [size, count] of counts)
    for (let left = count, take = 1; left > 0; left -= take, take *= 2) bundles.push(size * Math.min(take, left));
  return bundles.sort((a, b) => a - b);
}

/** Builds the table of reachable sums as a bit set. `sizes` are ascending. */
function searchTable(target: number, sizes: readonly number[]): boolean | undefined {
  let reachable = 1n;
  let total = 0;
  let work = 0;
  const isReached = (value: number) => value <= total && ((reachable >> BigInt(value)) & 1n) === 1n;
  for (const [i, size] of sizes.entries()) {
    if (size > target) break;
    total = Math.min(target, total + size);
    work += total;
    if (work > MAX_TABLE_WORK || total > MAX_TABLE_BITS) return undefined;
    reachable = BigInt.asUintN(total + 1, reachable | (reachable << BigInt(size)));
    if (i % 8 !== 7) continue;
    // The table soon has few gaps in its middle. If large sizes can fill the rest, it need not be finished.
    let rest = target;
    for (let j = sizes.length - 1; j > i; j--) if (rest - sizes[j] >= total / 3) rest -= sizes[j];
    if (isReached(rest)) return true;
  }
  return isReached(target);
}

/** Whether some subset has a sum with the last digits of `target`. */
function hasLastDigits(target: number, sizes: readonly number[]): boolean {
  let reachable = 1n;
  for (const size of sizes) {
    const shifted = reachable << BigInt(size % LAST_DIGITS);
    reachable = BigInt.asUintN(LAST_DIGITS, reachable | shifted | (shifted >> BigInt(LAST_DIGITS)));
  }
  return ((reachable >> BigInt(target % LAST_DIGITS)) & 1n) === 1n;
}
