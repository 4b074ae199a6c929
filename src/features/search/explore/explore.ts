import { availableParallelism } from 'node:os';
import { digestRun } from '../../../run/divergence.js';
import { hasHostablePrograms } from '../../../run/launcher.js';
import { fromPortableScenario, toPortableScenario } from '../../../run/open-system.js';
import { hasUserPrograms, userCommandsOf } from '../../../run/user-programs.js';
import { runWorkerPool } from '../../../run/worker-pool.js';
import { nodeArgvOf } from '../../simulators/lockstep/hosted/node-script.js';
import { discardPooledProcesses } from '../../simulators/lockstep/pool.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { createExplorationCollector } from './collector.js';
import type { Exploration, ExploreOptions } from './exploration.js';
import type { ScenarioSource } from './scenario-source.js';
import { listViolatedRules } from './tally.js';
import { runFirstSeed, type SeedBatchResult } from './try-seeds.js';
import type { ExploreTask, InterruptedTask } from './worker.js';

/** Batches make messages to the workers rare. A user's program is so much slower that it gets one seed at a time. */
const MAX_BATCH_SIZE = 10;

/**
 * Simulates the scenarios of `seeds` consecutive seeds, in parallel worker processes. Unless it is native, the first runs in this
 * process if it may end the exploration, as when a user's program cannot be simulated. No worker then has to start.
 */
export async function explore(scenario: ScenarioSource, options: ExploreOptions): Promise<Exploration> {
  const { firstSeed, seeds, jobs = availableParallelism(), requirements, failFast, signal } = options;
  const collector = createExplorationCollector(options);
  if (signal?.aborted) return collector.finish();
  const stopper = new AbortController();
  const collect = (result: SeedBatchResult): void => {
    if (!collector.isComplete()) options.onBatch?.(result);
    collector.add(result);
    if (collector.isComplete()) stopper.abort();
  };
  const commands = userCommandsOf(scenario);
  const hasUserCode = commands.length > 0 || scenario.definition.file !== undefined;
  // A native run can take minutes, for which this process could not handle an interrupt.
  const mayEndAtOnce = !hasNativeNodes(scenario) && (hasUserCode || failFast === true || seeds === 1);
  /** The first seed, if it has run here and is not counted yet. */
  let pending = mayEndAtOnce ? runFirstSeed(scenario, firstSeed, { ...options, keepsRuns: true }) : undefined;
  const hosting = hasHostablePrograms(scenario)
    ? pending!.history && { seed: firstSeed, digest: digestRun(pending!.history) }
    : undefined;
  // A worker reproduces the first seed before it hosts others. If it hosts all programs, that is the test of determinism.
  // Only a pass may wait for that test, because an interrupt would lose the result.
  if (hosting === undefined || !commands.every(nodeArgvOf) || pending!.batch.tally.pass === 0) confirmFirstSeed();
  const maxBatchSize = hasUserPrograms(scenario) ? 1 : MAX_BATCH_SIZE;
  const batchSize = Math.max(1, Math.min(maxBatchSize, Math.floor(seeds / jobs / 4)));
  let assigned = mayEndAtOnce ? 1 : 0;
  /** How each seed failed that a worker is still repeating. */
  const unconfirmed = new Map<number, string>();
  const announced = new Set<string>();

  function confirmFirstSeed(): void {
    if (pending !== undefined) collect(pending.confirm());
    pending = undefined;
  }

  await runWorkerPool<ExploreTask, SeedBatchResult | InterruptedTask, SeedBatchResult>({
    entry: 'src/features/search/explore/worker.ts',
    jobs,
    countRunsLeft: options.jobs === undefined ? () => seeds - assigned : undefined,
    isHosting: hosting !== undefined,
    signal: signal === undefined ? stopper.signal : AbortSignal.any([signal, stopper.signal]),
    stopsSimulations: () => signal?.aborted === true && options.onInterruptedRun !== undefined,
    next() {
      const isFirstSeed = assigned === 0;
      if (assigned === seeds || !(isFirstSeed || collector.wantsMore())) return undefined;
      const count = isFirstSeed ? 1 : Math.min(batchSize, seeds - assigned);
      assigned += count;
      return {
        scenario: toPortableScenario(scenario),
        first: firstSeed + assigned - count,
        count,
        isFirstSeed,
        earlier: collector.current().tally,
        requirements,
        failFast,
        keepsRuns: true,
        hosting,
      };
    },
    onInterimResult({ first, tally, stop }) {
      const findings = listViolatedRules(tally);
      const failures = [...findings, ...Object.keys(tally.unmet).map((at) => `the expectation at ${at}`)];
      if (failures.length > 0) unconfirmed.set(first, failures.join(', '));
      const fresh = findings.filter((id) => !announced.has(id));
      // A run that hangs is not repeated.
      if (fresh.length === 0 || tally.asExpected > 0 || stop?.reason === 'hang' || signal?.aborted) return;
      for (const id of fresh) announced.add(id);
      options.onUnconfirmedFindings?.(fresh, first);
    },
    onResult(result) {
      if ('interrupted' in result) {
        const { scenario, recorded } = result.interrupted;
        return options.onInterruptedRun?.({ scenario: fromPortableScenario(scenario), recorded });
      }
      unconfirmed.delete(result.first);
      if (pending !== undefined) collect(pending.batch);
      pending = undefined;
      // The processes of the first seed would otherwise stay idle for the whole search.
      discardPooledProcesses();
      collect(result);
    },
    onHostingFailure() {
      if (signal?.aborted) return false;
      confirmFirstSeed();
      return true;
    },
    onTaskError(task, problem) {
      if (signal?.aborted) return;
      // A worker returns only an error's text. Running the seed here throws it again with its class, which sets the exit code.
      if (task.isFirstSeed) runFirstSeed(scenario, firstSeed, options);
      throw new Error(problem);
    },
  });
  if (!signal?.aborted) confirmFirstSeed();
  if (!signal?.aborted || collector.isComplete()) return collector.finish();
  for (const [first, failures] of unconfirmed)
    collector.skip({ first, count: 1 }, `it violated ${failures}, but its repetition was interrupted`);
  return { ...collector.finish(), unconfirmed: [...unconfirmed.keys()] };
}
