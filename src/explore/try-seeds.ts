import { checkInSimulation } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';
import { hashDeliveryOrder } from './coverage.js';
import { createSeedTally, mergeTally, type SeedTally, tallyRun } from './tally.js';

/** The result of a batch of seeds, as a worker returns it. */
export interface SeedBatchResult {
  tally: SeedTally;
  /** The hash of each run's delivery order. */
  orders: number[];
}

/** Simulates `scenario(seed)` for `count` consecutive seeds, starting at `first`. */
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
