import { randomInt } from 'node:crypto';
import { type SeedBatchResult, trySeeds } from '../../src/engine/explore/try-seeds.js';
import type { ExploreTask } from '../../src/engine/explore/worker.js';
import { serveTasks } from '../../src/engine/explore/worker-pool.js';
import { fromPortableScenario } from '../../src/engine/run/open-system.js';
import { withSeed } from '../../src/engine/scenario/overrides.js';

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
