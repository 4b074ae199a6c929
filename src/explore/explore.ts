import { availableParallelism } from 'node:os';
import type { Scenario } from '../scenario/scenario.js';
import { createSeedTally, mergeTally, type SeedTally } from './tally.js';
import type { SeedBatchResult } from './try-seeds.js';
import type { SeedBatch } from './worker.js';
import { runWorkerPool } from './worker-pool.js';

/** How a scenario came out on many seeds. */
export interface Exploration {
  firstSeed: number;
  /** How many were asked for; `tally.runs` says how many were run. */
  seeds: number;
  tally: SeedTally;
  /** Different orders in which the nodes got each other's messages. */
  orders: number;
  seconds: number;
  interrupted: boolean;
}

export interface ExploreOptions {
  firstSeed: number;
  seeds: number;
  /** Child processes; absent: one for each core. */
  jobs?: number;
  /** Ends it where it stands. */
  signal?: AbortSignal;
  onProgress?(progress: Exploration): void;
}

const MAX_BATCH_SIZE = 10;

/** Runs a scenario in simulation on `seeds` seeds in a row, over the cores. */
export async function explore(scenario: Scenario, options: ExploreOptions): Promise<Exploration> {
  const { firstSeed, seeds, jobs = availableParallelism(), signal } = options;
  const startedAt = performance.now();
  const tally = createSeedTally();
  const orders = new Set<number>();
  const batchSize = Math.max(1, Math.min(MAX_BATCH_SIZE, Math.floor(seeds / jobs / 4)));
  let assigned = 0;
  const progress = (): Exploration => ({
    firstSeed,
    seeds,
    tally,
    orders: orders.size,
    seconds: (performance.now() - startedAt) / 1000,
    interrupted: signal?.aborted === true,
  });
  await runWorkerPool<SeedBatch, SeedBatchResult>({
    entry: 'src/explore/worker.ts',
    jobs: Math.min(jobs, Math.ceil(seeds / batchSize)),
    ...(signal !== undefined && { signal }),
    next() {
      if (assigned === seeds) return undefined;
      const batch = { scenario, first: firstSeed + assigned, count: Math.min(batchSize, seeds - assigned) };
      assigned += batch.count;
      return batch;
    },
    onResult(result) {
      mergeTally(tally, result.tally);
      for (const order of result.orders) orders.add(order);
      options.onProgress?.(progress());
    },
  });
  return progress();
}
