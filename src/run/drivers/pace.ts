import { keyedRandom } from '../../hosts/node-api/random.js';

/** Returns when an operation is due, in mean gaps after the warm-up. At an even pace, that is its number. */
export type Pace = (operation: number) => number;

export const evenPace: Pace = (operation) => operation;

/** Every operation whose number is a multiple of this is due when it would be at an even pace. */
const BLOCK = 64;

/**
 * Returns a pace whose gaps are uniform between 0 and twice the mean, as in Maelstrom, so that some operations overlap
 * even at a low rate. The operations are numbered from `first` to `last`.
 *
 * Each gap in the second half of a block complements one in the first half. A workload therefore has the same number of
 * operations as at an even pace, and any due time can be computed without those of earlier blocks.
 */
export function createRandomPace(seed: number, first: number, last: number): Pace {
  const random = keyedRandom(seed, 'gap', 'workload');
  return (operation) => {
    const block = Math.floor(operation / BLOCK) * BLOCK;
    const start = Math.max(block, first);
    const half = Math.floor((Math.min(block + BLOCK, last) - start) / 2);
    // Complementary gaps cancel, so only the unpaired ones move the operation away from its even time.
    let shift = 0;
    for (let gap = Math.max(0, operation - start - half); gap < Math.min(operation - start, half); gap++)
      shift += 2 * random(start + gap - first) - 1;
    return operation + shift;
  };
}
