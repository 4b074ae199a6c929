import { availableParallelism } from 'node:os';
import type { Scenario } from '../scenario/scenario.js';
import { createSeedTally, mergeTally, type SeedTally } from './tally.js';
import type { SeedBatchResult } from './try-seeds.js';
import type { ExploreTask } from './worker.js';
import { runWorkerPool } from './worker-pool.js';

/** The result of running a scenario on many seeds. */
export interface Exploration {
  firstSeed: number;
  /** Number of seeds requested. `tally.runs` is the number that actually ran. */
  seeds: number;
  tally: SeedTally;
  /** Number of distinct orders in which nodes received each other's messages. */
  orders: number;
  seconds: number;
  interrupted: boolean;
}

export interface ExploreOptions {
  firstSeed: number;
  seeds: number;
  /** Number of worker processes. Defaults to one per core. */
  jobs?: number;
  /** Stops the exploration early. Results collected so far are kept. */
  signal?: AbortSignal;
  onProgress?(progress: Exploration): void;
}

const MAX_BATCH_SIZE = 10;

/** Simulates a scenario on `seeds` consecutive seeds, in parallel worker processes. */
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
  await runWorkerPool<ExploreTask, SeedBatchResult>({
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
