import { createSeedTally, mergeTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import { runWorkerPool } from '../../src/run/worker-pool.js';
import type { FinishedCase } from './analysis-worker.js';
import type { CampaignAnalysis } from './campaign.js';
import { CAMPAIGNS } from './registry.js';
import type { SeedBatch } from './seed-worker.js';

const SEEDS_PER_BATCH = 10;

/** Runs the seeds of all cases, by default on all cores. `onProgress` receives the number of finished runs. */
export async function runCampaignSeeds(
  campaign: string,
  cases: readonly string[],
  first: number,
  seeds: number,
  jobs: number | undefined,
  onProgress: (runs: number) => void,
): Promise<Map<string, SeedTally>> {
  const tallies = new Map(cases.map((name) => [name, createSeedTally()]));
  const batches = cases.flatMap((name) =>
    batchesOf(campaign, name, first, CAMPAIGNS[campaign]!.seedsFor?.(name, seeds) ?? seeds),
  );
  let runs = 0;
  const isDone = (name: string) => CAMPAIGNS[campaign]!.isDone?.(name, tallies.get(name)!) ?? false;
  await runWorkerPool<SeedBatch, { name: string; tally: SeedTally }>({
    entry: 'test/campaigns/seed-worker.ts',
    jobs,
    next() {
      let batch = batches.shift();
      while (batch !== undefined && isDone(batch.name)) batch = batches.shift();
      return batch;
    },
    onResult({ name, tally }) {
      mergeTally(tallies.get(name)!, tally);
      runs += tally.runs;
      onProgress(runs);
    },
  });
  return tallies;
}

/** Runs the campaign's `analyze` for every case, by default on all cores. */
export async function analyzeCampaignCases(
  campaign: string,
  tallies: ReadonlyMap<string, SeedTally>,
  jobs: number | undefined,
): Promise<Map<string, CampaignAnalysis>> {
  const cases = [...tallies];
  const analyses = new Map<string, CampaignAnalysis>();
  await runWorkerPool<FinishedCase, { name: string; analysis: CampaignAnalysis }>({
    entry: 'test/campaigns/analysis-worker.ts',
    jobs,
    next() {
      const [name, tally] = cases.shift() ?? [];
      return name === undefined ? undefined : { campaign, name, tally: tally! };
    },
    onResult: ({ name, analysis }) => void analyses.set(name, analysis),
  });
  return analyses;
}

function batchesOf(campaign: string, name: string, first: number, seeds: number): SeedBatch[] {
  if (CAMPAIGNS[campaign]!.runRange !== undefined) return [{ campaign, name, first, count: seeds }];
  const batches: SeedBatch[] = [];
  for (let done = 0; done < seeds; done += SEEDS_PER_BATCH) {
    batches.push({ campaign, name, first: first + done, count: Math.min(SEEDS_PER_BATCH, seeds - done) });
  }
  return batches;
}
