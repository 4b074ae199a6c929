import { gunzipSync } from 'node:zlib';
import type { AppContext } from '../../../app/context.js';
import { UsageError } from '../../../app/usage-error.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import { createExplorationCollector } from '../../search/explore/collector.js';
import type { Exploration, ExploreOptions } from '../../search/explore/exploration.js';
import type { ScenarioSource } from '../../search/explore/scenario-source.js';
import { listNewFailingSeeds } from '../../search/explore/tally.js';
import { runFirstSeed } from '../../search/explore/try-seeds.js';
import { formatExploreProgress } from '../../search/session/explore-report.js';
import type { SearchResult } from '../../search/session/search-seeds.js';
import { jobDigest } from '../job/compare-jobs.js';
import { describeJob, whyNotDistributable } from '../job/describe-job.js';
import { watchJobFiles } from '../job/file-changes.js';
import { MAX_OBJECT_BYTES } from '../queue/job-objects.js';
import { QueueError } from '../queue/queue-error.js';
import type { QueuedJob } from '../queue/queued-job.js';
import { collectSeeds } from '../seeds/collect-seeds.js';
import type { UnrepeatedFailure } from '../seeds/confirm-failures.js';
import { digestSeedResult } from '../seeds/first-seed-digest.js';
import { historyFileOf, parseRangePlan, planRanges } from '../seeds/range-plan.js';
import { coordinateJob, formatWorkerCount, type WorkersOptions } from './coordinate.js';
import { describeChangedFile, describeUnrepeatedFailure, MACHINE_HINT, saveWorkerHistory } from './worker-failures.js';

export interface WorkerExploreOptions extends ExploreOptions {
  signal: AbortSignal;
  workers: WorkersOptions;
  /** If true, a resumed job keeps the first seed that it started with. */
  isFirstSeedRandom: boolean;
  showProgress(text: string): void;
  /** The directory for the history of a failure that only a worker saw. */
  out: string;
}

/** Runs `explore --workers`. */
export async function exploreOnWorkers(
  scenario: ScenarioSource,
  options: WorkerExploreOptions,
  context: AppContext,
): Promise<SearchResult> {
  const { firstSeed, seeds, durationMs, requirements, failFast, signal, isFirstSeedRandom } = options;
  const obstacle = whyNotDistributable(scenario);
  if (obstacle !== undefined) throw new UsageError(`${scenario.file} cannot run on workers: ${obstacle}`);
  const notify = context.onNotice;
  const findChangedFile = watchJobFiles([scenario]);
  const description = describeJob(scenario, requirements);
  const startedAt = performance.now();
  // As without workers, the first seed runs here. It shows whether the nodes can be explored, and how long a seed takes.
  const probe = runFirstSeed(scenario, firstSeed, options).confirm();
  // Only a user's program depends on the machine. If the first seed stops the exploration, workers get no ranges.
  const needsTrial = hasUserPrograms(scenario) && probe.stop === undefined;
  const request = {
    kind: 'explore',
    description,
    plan: {
      ...planRanges(options, hasUserPrograms(scenario) ? 'userProgram' : 'builtIn', probe.tally.covered.events),
      ...(needsTrial && { firstSeedDigest: digestSeedResult(probe) }),
    },
    identity: {
      job: jobDigest(description),
      firstSeed: isFirstSeedRandom ? null : firstSeed,
      seeds,
      durationMs,
      failFast: failFast || undefined,
    },
  };
  /** Only a worker's first failure is described, because a missing package fails every range. */
  const reasons = new Map<string, string>();
  async function explainUnrepeated(job: QueuedJob, failure: UnrepeatedFailure, worker: string) {
    // After a change here, it is the worker that runs the job's node.
    if (findChangedFile() !== undefined) return undefined;
    if (!reasons.has(worker)) {
      const history = await fetchHistory(job, failure.seed);
      const saved = history && `; the worker's history is in ${saveWorkerHistory(options.out, failure.seed, history)}`;
      reasons.set(worker, describeUnrepeatedFailure(worker, failure) + (saved ?? ''));
      notify(
        `Warning: the failures of worker ${worker} do not repeat here, so its ranges with them are not counted. ${MACHINE_HINT}`,
      );
    }
    return reasons.get(worker);
  }
  async function run(job: QueuedJob): Promise<SearchResult> {
    const plan = parseRangePlan(job.plan);
    if (plan?.seeds !== seeds || (!isFirstSeedRandom && plan.firstSeed !== firstSeed))
      throw new QueueError('unavailable', 'the job on the server does not match this command. Run the command again.');
    // A resumed job keeps its own first seed, and the digest from the coordinator that started it.
    const first = plan.firstSeed === firstSeed ? probe : runFirstSeed(scenario, plan.firstSeed, options).confirm();
    if (plan.firstSeedDigest !== undefined && plan.firstSeedDigest !== digestSeedResult(first))
      notify(
        `Warning: seed ${plan.firstSeed} runs differently here than when the job started, and workers must reproduce the earlier run. To start again, interrupt this command and run "touchstone worker URL --remove-abandoned".`,
      );
    const exploration = await collectSeeds(scenario, plan, job, {
      ...options,
      probe: first,
      startedAt,
      onUnrepeated: (failure, worker) => explainUnrepeated(job, failure, worker),
      onProgress: (soFar, queue) =>
        options.showProgress(`${formatWorkerCount(queue)}, ${formatExploreProgress(scenario, soFar)}`),
    });
    const changedFile = findChangedFile();
    if (changedFile === undefined) return { exploration };
    notify(
      `Warning: ${describeChangedFile(changedFile)}. The results are those of the earlier version, and failures are neither confirmed nor shrunk here.`,
    );
    const histories = [...(await fetchHistories(job, exploration))];
    const saveRemoteHistories = () =>
      new Map(histories.map(([seed, history]) => [seed, saveWorkerHistory(options.out, seed, history)]));
    return { exploration, saveRemoteHistories };
  }
  try {
    return await coordinateJob(options.workers, request, context, signal, run);
  } catch (error) {
    if (!signal.aborted || error !== signal.reason) throw error;
    return { exploration: createExplorationCollector(options).finish() };
  }
}

async function fetchHistories(job: QueuedJob, { tally }: Exploration): Promise<Map<number, Uint8Array>> {
  const histories = new Map<number, Uint8Array>();
  for (const seed of listNewFailingSeeds(tally)) {
    const history = await fetchHistory(job, seed);
    if (history !== undefined) histories.set(seed, history);
  }
  return histories;
}

async function fetchHistory(job: QueuedJob, seed: number): Promise<Uint8Array | undefined> {
  try {
    const compressed = await job.readFile(historyFileOf(seed));
    return compressed && gunzipSync(compressed, { maxOutputLength: MAX_OBJECT_BYTES });
  } catch {
    // The results must not be lost over a history.
    return undefined;
  }
}
