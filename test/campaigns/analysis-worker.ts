import type { SeedTally } from '../../src/explore/tally.js';
import { serveTasks } from '../../src/explore/worker-pool.js';
import { CAMPAIGNS } from './registry.js';

/** A case whose seeds are done. */
export interface FinishedCase {
  campaign: string;
  name: string;
  tally: SeedTally;
}

// A child process: looks closer at one case after another.
serveTasks(async ({ campaign, name, tally }: FinishedCase) => ({
  name,
  study: await CAMPAIGNS[campaign]!.analyze!(name, tally),
}));
