import '../../src/features/index.js';
import { randomInt } from 'node:crypto';
import { type SeedBatchResult, trySeeds } from '../../src/features/search/explore/try-seeds.js';
import type { ExploreTask } from '../../src/features/search/explore/worker.js';
import { fromPortableScenario } from '../../src/run/open-system.js';
import { serveTasks } from '../../src/run/worker-pool.js';
import { withSeed } from '../../src/scenario/overrides.js';

// Child process. It simulates one range of each size, and returns copies of that result for the others. One such process
// thus loads a coordinator like hundreds of real ones.

const samples = new Map<number, SeedBatchResult>();

serveTasks(({ scenario, first, count }: ExploreTask): SeedBatchResult => {
  if (!samples.has(count))
    samples.set(
      count,
      trySeeds((seed) => withSeed(fromPortableScenario(scenario), seed), first, count),
    );
  const sample = samples.get(count)!;
  return { ...sample, first, orders: sample.orders.map(() => randomInt(2 ** 32)) };
});
