/** Numbers of which every choice is tried, as long as these come to no more sums; beyond that only bounds are known. */
const MAX_NUMBERS = 64;
const MAX_SUMS = 2 ** 16;

/** Whether some choice of `numbers` adds up to `sum`; undefined: there are too many to say. */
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

/** What choices of `numbers` add up to, ascending; undefined: to more than `most` sums. */
export function subsetSums(numbers: readonly number[], maxSums: number): number[] | undefined {
  const sums = new Set([0]);
  for (const number of numbers) {
    for (const other of [...sums]) sums.add(other + number);
    if (sums.size > maxSums) return undefined;
  }
  return [...sums].sort((a, b) => a - b);
}
