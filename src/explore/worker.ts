import { withSeed } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { trySeeds } from './try-seeds.js';
import { serveTasks } from './worker-pool.js';

/** Seeds of one scenario. */
export interface SeedBatch {
  scenario: Scenario;
  first: number;
  count: number;
}

// A child process: takes one portion of seeds after another.
serveTasks(({ scenario, first, count }: SeedBatch) => trySeeds((seed) => withSeed(scenario, seed), first, count));
