import { gzipSync } from 'node:zlib';
import type { CheckOverrides } from '../run/check-run.js';
import { fromPortableScenario, type PortableScenario } from '../run/open-system.js';
import { runInSimulation } from '../run/simulate.js';
import { type ScenarioSource, scenarioOfSeed } from './scenario-source.js';
import { listNewFailingSeeds, type SeedTally } from './tally.js';
import { type SeedBatchResult, searchPolicyOf, trySeeds, withoutHungSeed } from './try-seeds.js';
import { serveTasks } from './worker-pool.js';

/** A range of seeds of one scenario or generator. */
export interface ExploreTask {
  scenario: PortableScenario & Pick<ScenarioSource, 'generator'>;
  first: number;
  count: number;
  /** The results that were known when the batch was assigned. */
  earlier: SeedTally;
  requirements: CheckOverrides | undefined;
  failFast?: boolean | undefined;
  /** Asks for the histories of the failing seeds that the report may list. */
  keepHistories?: boolean;
}

export interface ExploreTaskResult extends SeedBatchResult {
  /** Compressed with gzip, by seed. */
  histories?: Map<number, Uint8Array>;
}

// Worker process: runs one batch of seeds at a time.
serveTasks((task: ExploreTask): ExploreTaskResult => {
  const { scenario, first, count, earlier, requirements, failFast, keepHistories } = task;
  const source: ScenarioSource = { ...scenario, ...fromPortableScenario(scenario) };
  const seeded = (seed: number) => scenarioOfSeed(source, seed);
  const batch = trySeeds(seeded, first, count, earlier, requirements, searchPolicyOf(source, failFast));
  if (keepHistories !== true) return batch;
  const seeds = withoutHungSeed(listNewFailingSeeds(batch.tally, earlier), batch.stop);
  const record = (seed: number) => gzipSync(runInSimulation(seeded(seed), requirements).bytes!);
  return { ...batch, histories: new Map(seeds.map((seed) => [seed, record(seed)])) };
});
