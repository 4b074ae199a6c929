import {
  areSmallIntegers,
  type CommonUnit,
  type ExactNumber,
  findCommonUnit,
  isFiniteExact,
} from '../../../src/support/exact-numbers.js';

/** The budget for all calls of one search function. */
const MAX_SEARCH_STEPS = 2_000_000;
/** A single search considers at most this many amounts. */
const MAX_AMOUNTS = 4096;

/**
 * Returns a function that finds the subset of the first `count` amounts that adds up to `sum`, as ascending indices. It
 * returns undefined if there is no such subset, more than one, or too many to try. The search prunes a branch when the
 * remaining amounts cannot make up the difference.
 *
 *     amounts 1, 2, 3     the sum 4 gives [0, 2]; the sum 3 has two subsets, and 7 has none
 */
export function createUniqueSubsetSearch() {
  let budget = MAX_SEARCH_STEPS;
  const inUnits = new Map<readonly ExactNumber[], ReturnType<typeof countInUnits>>();
  return (amounts: readonly ExactNumber[], count: number, sum: ExactNumber): number[] | undefined => {
    budget -= count;
    if (budget < 0 || count > MAX_AMOUNTS || !isFiniteExact(sum)) return undefined;
    const { unit, changes } = inUnits.getOrInsertComputed(amounts, () => countInUnits(amounts.slice(0, MAX_AMOUNTS)));
    const target = unit.count(sum);
    if (changes === undefined || unit.times(target) !== sum) return undefined;
    // Bounds on the sum of any subset of the changes from index k on.
    const min = new Float64Array(count + 1);
    const max = new Float64Array(count + 1);
    for (let k = count - 1; k >= 0; k--) {
      min[k] = min[k + 1] + Math.min(changes[k], 0);
      max[k] = max[k + 1] + Math.max(changes[k], 0);
    }
    const chosen: number[] = [];
    const found: number[][] = [];
    function search(k: number, rest: number): void {
      if (--budget < 0 || found.length > 1 || rest < min[k] || rest > max[k]) return;
      if (k === count) return void found.push([...chosen]);
      chosen.push(k);
      search(k + 1, rest - changes![k]);
      chosen.pop();
      search(k + 1, rest);
    }
    search(0, Number(target));
    return budget >= 0 && found.length === 1 ? found[0] : undefined;
  };
}

/** Converts amounts to integers that doubles add without rounding. `changes` is undefined if they are too large for that. */
function countInUnits(amounts: readonly ExactNumber[]): { unit: CommonUnit; changes: number[] | undefined } {
  const unit = findCommonUnit(amounts);
  const changes = amounts.map((amount) => (isFiniteExact(amount) ? Number(unit.count(amount)) : Infinity));
  return { unit, changes: areSmallIntegers(changes) ? changes : undefined };
}
