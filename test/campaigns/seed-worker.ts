import '../../src/features/index.js';
import { serveTasks } from '../../src/run/worker-pool.js';
import { CAMPAIGNS } from './registry.js';
import { runCampaignBatch } from './run-batch.js';

/** A range of seeds for one case of a campaign. */
export interface SeedBatch {
  campaign: string;
  name: string;
  first: number;
  count: number;
}

// Child process: runs one batch of seeds at a time.
serveTasks(async ({ campaign, name, first, count }: SeedBatch) => ({
  name,
  tally: await runCampaignBatch(CAMPAIGNS[campaign]!, name, first, count),
}));
