import { createSeedTally, mergeTally, type SeedTally } from '../../src/explore/tally.js';
import { trySeeds } from '../../src/explore/try-seeds.js';
import { serveTasks } from '../../src/explore/worker-pool.js';
import { CAMPAIGNS } from './registry.js';

/** A range of seeds for one case of a campaign. */
export interface SeedBatch {
  campaign: string;
  name: string;
  first: number;
  count: number;
}

// Child process: runs one batch of seeds at a time.
serveTasks(async ({ campaign, name, first, count }: SeedBatch) => {
  const { scenario, runSeed } = CAMPAIGNS[campaign]!;
  const tally =
    runSeed === undefined ? trySeeds(scenario!(name), first, count).tally : await runSeeds(runSeed(name), first, count);
  return { name, tally };
});

async function runSeeds(
  runSeed: (seed: number) => SeedTally | Promise<SeedTally>,
  first: number,
  count: number,
): Promise<SeedTally> {
  const tally = createSeedTally();
  for (let seed = first; seed < first + count; seed++) mergeTally(tally, await runSeed(seed));
  return tally;
}
