import '../../src/features/index.js';
import type { SeedTally } from '../../src/features/search/explore/tally.js';
import { serveTasks } from '../../src/run/worker-pool.js';
import { CAMPAIGNS } from './registry.js';

/** A case whose seeds have all been run. */
export interface FinishedCase {
  campaign: string;
  name: string;
  tally: SeedTally;
}

// Child process: runs the campaign's `analyze` on one case at a time.
serveTasks(async ({ campaign, name, tally }: FinishedCase) => ({
  name,
  analysis: await CAMPAIGNS[campaign]!.analyze!(name, tally),
}));
