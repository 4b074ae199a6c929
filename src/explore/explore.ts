import { availableParallelism } from 'node:os';
import { toPortableScenario } from '../run/open-system.js';
import { createExplorationCollector } from './collector.js';
import type { Exploration, ExploreOptions } from './exploration.js';
import type { ScenarioSource } from './scenario-source.js';
import { type SeedBatchResult, tryFirstSeed } from './try-seeds.js';
import { hasUserPrograms } from './user-programs.js';
import type { ExploreTask } from './worker.js';
import { runWorkerPool } from './worker-pool.js';

/** Batches make messages to the workers rare. A user's program is so much slower that it gets one seed at a time. */
const MAX_BATCH_SIZE = 10;

/**
 * Simulates the scenarios of `seeds` consecutive seeds. The first runs in this process, so that a node that cannot be
 * explored is noticed before any worker starts. The others run in parallel worker processes.
 */
export async function explore(scenario: ScenarioSource, options: ExploreOptions): Promise<Exploration> {
  const { firstSeed, seeds, jobs = availableParallelism(), requirements, failFast, signal } = options;
  const collector = createExplorationCollector(options);
  if (signal?.aborted) return collector.finish();
  const stopper = new AbortController();
  const onResult = (result: SeedBatchResult): void => {
    collector.add(result);
    if (collector.isComplete()) stopper.abort();
  };
  onResult(tryFirstSeed(scenario, firstSeed, options));
  const maxBatchSize = hasUserPrograms(scenario) ? 1 : MAX_BATCH_SIZE;
  const batchSize = Math.max(1, Math.min(maxBatchSize, Math.floor(seeds / jobs / 4)));
  let assigned = 1;
  await runWorkerPool<ExploreTask, SeedBatchResult>({
    entry: 'src/explore/worker.ts',
    jobs,
    signal: signal === undefined ? stopper.signal : AbortSignal.any([signal, stopper.signal]),
    next() {
      if (assigned === seeds || !collector.wantsMore()) return undefined;
      const count = Math.min(batchSize, seeds - assigned);
      assigned += count;
      return {
        scenario: toPortableScenario(scenario),
        first: firstSeed + assigned - count,
        count,
        earlier: collector.current().tally,
        requirements,
        failFast,
      };
    },
    onResult,
  });
  return collector.finish();
}
