import type { GeneratorInputs } from '../src/features/search/explore/scenario-source.js';
import { createSeedTally, listViolatedRules, mergeTally } from '../src/features/search/explore/tally.js';
import { runFirstSeed, type SeedBatchResult } from '../src/features/search/explore/try-seeds.js';
import type { ExploreTask } from '../src/features/search/explore/worker.js';
import { generateWithIngredients } from '../src/features/search/generate/plans.js';
import { digestRun } from '../src/run/divergence.js';
import { hasHostablePrograms } from '../src/run/launcher.js';
import { toPortableScenario } from '../src/run/open-system.js';
import { runWorkerPool } from '../src/run/worker-pool.js';
import type { Scenario } from '../src/scenario/scenario.js';
import { treeCpuSeconds } from './tree-cpu.js';

export interface MeasuredRun {
  ingredients: readonly string[];
  hasFailed: boolean;
  cpu: number;
}

/** Runs seeds in one worker, as a search does, but goes on after a failure. */
export async function measureRuns(
  pilot: Scenario,
  generator: GeneratorInputs,
  seeds: readonly number[],
): Promise<MeasuredRun[]> {
  const source = { ...pilot, generator };
  const history = hasHostablePrograms(source) ? runFirstSeed(source, 1).history : undefined;
  const hosting = history && { seed: 1, digest: digestRun(history) };
  const runs: MeasuredRun[] = [];
  const earlier = createSeedTally();
  const common = { scenario: toPortableScenario(source), earlier, requirements: undefined, hosting };
  // An empty task pays for the start of each worker.
  const start = { ...common, first: 1, count: 0 };
  const queued: ExploreTask[] = [start];
  let before = 0;
  await runWorkerPool<ExploreTask, SeedBatchResult>({
    entry: 'src/features/search/explore/worker.ts',
    jobs: 1,
    isHosting: hosting !== undefined,
    next() {
      before = treeCpuSeconds();
      if (queued.length > 0) return queued.shift();
      const first = seeds[runs.length];
      return first === undefined ? undefined : { ...common, first, count: 1 };
    },
    onResult({ tally }, { first: seed, count }) {
      if (count === 0) return;
      const cpu = treeCpuSeconds() - before;
      const { ingredients } = generateWithIngredients({ pilot, ...generator }, seed);
      runs.push({ ingredients, hasFailed: listViolatedRules(tally).length > 0, cpu });
      mergeTally(earlier, tally);
    },
    onHostingFailure() {
      before = treeCpuSeconds();
      queued.push(start);
      return true;
    },
  });
  return runs;
}

/** A run counts for each of its ingredients. */
export function formatRates(runs: readonly MeasuredRun[]): string[] {
  const byIngredient = new Map<string, MeasuredRun[]>();
  for (const run of runs)
    for (const name of run.ingredients) byIngredient.getOrInsertComputed(name, () => []).push(run);
  const rows = [...byIngredient].map(([name, own]) => ({ name, ...summarize(own) })).sort((a, b) => b.rate - a.rate);
  return rows.map(({ name, text }) => `  ${name.padEnd(44)} ${text}`);
}

export function summarize(runs: readonly MeasuredRun[]): { rate: number; text: string } {
  const failures = runs.filter(({ hasFailed }) => hasFailed).length;
  const cpu = runs.reduce((total, run) => total + run.cpu, 0);
  const rate = cpu === 0 ? 0 : failures / cpu;
  const counts = `${String(failures).padStart(4)} of ${String(runs.length).padStart(5)} runs failed`;
  return { rate, text: `${counts} ${cpu.toFixed(1).padStart(7)} CPU s ${rate.toFixed(3).padStart(7)} per CPU s` };
}
