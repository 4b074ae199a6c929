import '../../src/features/index.js';
import { createSeedTally, mergeTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import { trySeeds } from '../../src/features/search/explore/try-seeds.js';
import { serveTasks } from '../../src/run/worker-pool.js';
import { tallyOfBatch } from './batch-tally.js';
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
  const { scenario, runSeed, runRange } = CAMPAIGNS[campaign]!;
  if (runRange !== undefined) return { name, tally: await runRange(name, first, count) };
  const tally =
    runSeed === undefined
      ? tallyOfBatch(trySeeds(scenario!(name), first, count))
      : await runSeeds(runSeed(name), first, count);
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
