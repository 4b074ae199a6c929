/** The values from `min` to `max`, inclusive. */
export interface SumRange {
  min: number;
  max: number;
}

/** The limit on ranges processed, which bounds time and memory. Subset sum is NP-hard for large amounts. */
const MAX_RANGES = 1_000_000;

/**
 * Returns every sum of `base` and a subset of `optional`, as ascending disjoint ranges. Returns undefined if there are
 * too many. Small amounts go first, because they soon fill the gaps and leave few ranges.
 *
 *     base 10, optional 1 and 5     10 to 11, 15 to 16
 */
export function findReachableSums(base: number, optional: readonly number[]): SumRange[] | undefined {
  // To leave out a negative amount is to add its magnitude to the lowest sum.
  const lowest = optional.reduce((sum, amount) => sum + Math.min(amount, 0), base);
  let ranges: SumRange[] = [{ min: lowest, max: lowest }];
  let work = 0;
  for (const amount of optional.map(Math.abs).sort((a, b) => a - b)) {
    work += 2 * ranges.length;
    if (work > MAX_RANGES) return undefined;
    const shifted = ranges.map(({ min, max }) => ({ min: min + amount, max: max + amount }));
    ranges = mergeAdjacentRanges([...ranges, ...shifted].sort((a, b) => a.min - b.min));
  }
  return ranges;
}

function mergeAdjacentRanges(sorted: readonly SumRange[]): SumRange[] {
  const merged: SumRange[] = [];
  for (const range of sorted) {
    const last = merged.at(-1);
    if (last !== undefined && range.min <= last.max + 1) last.max = Math.max(last.max, range.max);
    else merged.push(range);
  }
  return merged;
}
