import { createSeedTally, mergeTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import { trySeeds } from '../../src/features/search/explore/try-seeds.js';
import { tallyOfBatch } from './batch-tally.js';
import type { Campaign } from './campaign.js';

/** Runs `count` seeds of one case in this process. */
export async function runCampaignBatch(
  campaign: Campaign,
  name: string,
  first: number,
  count: number,
): Promise<SeedTally> {
  const { scenario, runSeed, runRange } = campaign;
  if (runRange !== undefined) return runRange(name, first, count);
  if (runSeed === undefined) return tallyOfBatch(trySeeds(scenario!(name), first, count));
  const run = runSeed(name);
  const tally = createSeedTally();
  for (let seed = first; seed < first + count; seed++) mergeTally(tally, await run(seed));
  return tally;
}
