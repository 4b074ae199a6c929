/** Limits for the exact search. Beyond them, only the minimum and maximum sums are checked. */
const MAX_NUMBERS = 64;
const MAX_SUMS = 2 ** 16;

/** Whether some subset of `numbers` adds up to `sum`. Returns undefined if the search exceeds its limits. */
export function hasSubsetSum(sum: number, numbers: readonly number[]): boolean | undefined {
  let [min, max] = [0, 0];
  for (const number of numbers) {
    if (number < 0) min += number;
    else max += number;
  }
  if (sum < min || sum > max) return false;
  if (numbers.length > MAX_NUMBERS) return undefined;
  const sums = new Set([0]);
  for (const number of numbers) {
    for (const other of [...sums]) sums.add(other + number);
    if (sums.size > MAX_SUMS) return undefined;
  }
  return sums.has(sum);
}

/** Returns the sums of all subsets of `numbers` in ascending order, or undefined if there are more than `maxSums`. */
export function subsetSums(numbers: readonly number[], maxSums: number): number[] | undefined {
  const sums = new Set([0]);
  for (const number of numbers) {
    for (const other of [...sums]) sums.add(other + number);
    if (sums.size > maxSums) return undefined;
  }
  return [...sums].sort((a, b) => a - b);
}
