import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';

/** The constraints and the objective of a search. Loads count only the touched accounts. */
export interface PartitionGoal {
  /** The maximum load of each part. */
  maxLoad: Int32Array;
  /** The load that each part can take before it has to give up untouched accounts. Each of those is a move. */
  freeLoad: Int32Array;
  maxMoves: number;
  minGain: number;
}

/** What all phases of one search share. */
export interface SearchContext {
  goal: PartitionGoal;
  /**
   * Whether refinement picks the move toward an account's home among moves of equal gain. That saves moves, but finds
   * worse cuts, so it is set only once the cut has been found.
   */
  prefersHome: boolean;
  /** Returns an integer from 0 to `bound - 1`. */
  randomBelow(bound: number): number;
  /** Counts the pins visited so far. It takes the place of a clock, so that the search is deterministic. */
  effort: { spent: number };
}

export function createSearchContext(goal: PartitionGoal, seed: number): SearchContext {
  const random = randomSequence(keyedRandom(seed, 'reshard', 'planner'));
  return { goal, prefersHome: false, randomBelow: (bound) => Math.floor(random() * bound), effort: { spent: 0 } };
}

/** Returns the numbers from 0 to `count - 1` in random order. */
export function shuffledVertices(count: number, { randomBelow }: SearchContext): Int32Array {
  const order = new Int32Array(count);
  for (let i = 0; i < count; i++) {
    const other = randomBelow(i + 1);
    order[i] = order[other];
    order[other] = i;
  }
  return order;
}
