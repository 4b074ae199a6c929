import { checkInSimulation } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';
import { hashDeliveryOrder } from './coverage.js';
import { createSeedTally, mergeTally, type SeedTally, tallyRun } from './tally.js';

/** What some seeds came to, as a child process answers. */
export interface SeedBatchResult {
  tally: SeedTally;
  /** For each run a number for the order of its deliveries. */
  orders: number[];
}

/** Runs what `scenario` gives for each of `count` seeds from `first` on. */
export function trySeeds(scenario: (seed: number) => Scenario, first: number, count: number): SeedBatchResult {
  const tally = createSeedTally();
  const orders: number[] = [];
  for (let seed = first; seed < first + count; seed++) {
    const result = checkInSimulation(scenario(seed));
    mergeTally(tally, tallyRun(result));
    orders.push(hashDeliveryOrder(result.log!));
  }
  return { tally, orders };
}
