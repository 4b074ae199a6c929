import { createExplorationCollector, INTERRUPTED_REASON } from '../../search/explore/collector.js';
import { type Exploration, type ExploreOptions, toSeedBatch } from '../../search/explore/exploration.js';
import type { ScenarioSource } from '../../search/explore/scenario-source.js';
import type { SeedBatchResult } from '../../search/explore/try-seeds.js';
import { validateSeedBatch } from '../../search/explore/validate-batch.js';
import type { QueueProgress } from '../queue/coordinator.js';
import type { QueuedJob } from '../queue/queued-job.js';
import { findUnrepeatedFailure, type UnrepeatedFailure } from './confirm-failures.js';
import { countRanges, countSeedsBefore, type RangePlan, rangeAt } from './range-plan.js';

export interface CollectSeedsOptions extends Pick<ExploreOptions, 'durationMs' | 'requirements' | 'signal'> {
  /** This machine's result of the plan's first seed. */
  probe: SeedBatchResult;
  /** When the command began to explore, by `performance.now()`. */
  startedAt: number;
  onProgress(soFar: Exploration, queue: QueueProgress): void;
  /** Returns why the range with this failure is not counted, as a clause, or undefined if it counts all the same. */
  onUnrepeated(failure: UnrepeatedFailure, worker: string): Promise<string | undefined>;
}

/** The state in a checkpoint. */
interface SavedExploration {
  batch: SeedBatchResult;
  seconds: number;
}

/** The coordinator's side of `explore --workers`: feeds the results of the workers to the collector. */
export async function collectSeeds(
  scenario: ScenarioSource,
  plan: RangePlan,
  job: QueuedJob,
  { durationMs, requirements, signal, probe, startedAt, onProgress, onUnrepeated }: CollectSeedsOptions,
): Promise<Exploration> {
  const { firstSeed, seeds } = plan;
  const saved = restoreExploration(plan, job.checkpoint);
  const earlierSeconds = (saved?.seconds ?? 0) + (performance.now() - startedAt) / 1000;
  const remainingMs = durationMs === undefined ? undefined : durationMs - 1000 * earlierSeconds;
  const collector = createExplorationCollector({
    firstSeed,
    seeds,
    durationMs: remainingMs,
    ...(signal && { signal }),
  });
  const withEarlierTime = (exploration: Exploration): Exploration => ({
    ...exploration,
    seconds: exploration.seconds + earlierSeconds,
    ...(durationMs !== undefined && { durationMs }),
  });
  collector.add(saved?.batch ?? probe);
  if (collector.isComplete()) return withEarlierTime(collector.finish());
  const { issued, unfinished } = await job.run({
    tasks: countRanges(plan),
    firstTask: saved === undefined ? 0 : job.checkpoint!.settled,
    async accept(index, result, worker) {
      const checked = validateSeedBatch(result, rangeAt(plan, index));
      if ('problem' in checked) return checked.problem;
      const failure = await findUnrepeatedFailure(scenario, checked.batch, collector.current().tally, requirements);
      const reason = failure && (await onUnrepeated(failure, worker));
      if (reason === undefined) collector.add(checked.batch);
      else collector.skip(rangeAt(plan, index), reason);
      return undefined;
    },
    giveUp: (index, reason) => collector.skip(rangeAt(plan, index), signal?.aborted ? INTERRUPTED_REASON : reason),
    shouldIssue: collector.wantsMore,
    isStopped: collector.isComplete,
    snapshot(): SavedExploration {
      const exploration = withEarlierTime(collector.current());
      return { batch: toSeedBatch(exploration), seconds: exploration.seconds };
    },
    onProgress(queue) {
      const soFar = withEarlierTime(collector.current());
      onProgress({ ...soFar, received: Math.min(seeds, soFar.received + queue.buffered * plan.rangeSize) }, queue);
    },
  });
  if (unfinished !== undefined && !signal?.aborted) {
    const before = countSeedsBefore(plan, issued);
    const rest = { first: firstSeed + before, count: seeds - before };
    // With a time limit, the number of seeds is only an upper bound, so one range stands for the rest.
    const missed = durationMs === undefined ? rest : rangeAt(plan, issued);
    collector.skip(missed, unfinished);
    collector.omit({ first: missed.first + missed.count, count: rest.count - missed.count });
  }
  return withEarlierTime(collector.finish());
}

/** Returns undefined if there is no valid checkpoint. The ranges whose results are gone then run again. */
function restoreExploration(plan: RangePlan, checkpoint: QueuedJob['checkpoint']): SavedExploration | undefined {
  if (checkpoint === undefined || checkpoint.settled > countRanges(plan)) return undefined;
  const { batch, seconds } = (checkpoint.state ?? {}) as SavedExploration;
  const checked = validateSeedBatch(batch, {
    first: plan.firstSeed,
    count: countSeedsBefore(plan, checkpoint.settled),
  });
  return 'batch' in checked && Number.isFinite(seconds) && seconds >= 0 ? { batch, seconds } : undefined;
}
