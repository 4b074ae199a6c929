import type { PlannedRun, RunCollector, RunExecutor } from '../../app/run/execute-runs.js';
import { performRunTask } from '../../app/run/run-task.js';
import { UsageError } from '../../app/usage-error.js';
import { type CliConsole, createProgressLine } from '../../cli/console.js';
import type { WorkersOptions } from '../../cli/flags/queue-flags.js';
import { NotSimulableError } from '../../hosts/sim/not-simulable-error.js';
import type { CheckOverrides } from '../../run/check-run.js';
import type { RecordedSimulation } from '../../run/run.js';
import { fetchRecording, type RunPlan } from '../conformance/admit-runs.js';
import { decodeRunRecording, type RunRecording } from '../conformance/run-recording.js';
import { jobDigest } from '../job/compare-jobs.js';
import { describeJob, whyNotDistributable } from '../job/describe-job.js';
import type { QueuedJob } from '../queue/queued-job.js';
import { coordinateJob, formatWorkerCount } from './coordinate.js';

interface WorkerRunOptions {
  seeds: number;
  requirements: CheckOverrides;
  workers: WorkersOptions;
}

/**
 * Returns an executor for `seeds` runs of each scenario. This process saves and reports each history
 * in the planned order, with the code of a local run, so the results are those of `--jobs 1`. Throws UsageError.
 */
export function createWorkerExecutor(
  selected: readonly PlannedRun[],
  { seeds, requirements, workers }: WorkerRunOptions,
  console: CliConsole,
): RunExecutor {
  const description = selected.map(({ scenario }) => {
    const obstacle = whyNotDistributable(scenario);
    if (obstacle !== undefined) throw new UsageError(`${scenario.file} cannot run on workers: ${obstacle}`);
    return describeJob(scenario, requirements);
  });
  // The HTML report of a single run shows its history, so this process must read it.
  const checkOnWorkers = (requirements.checkers ?? []).length === 0 && selected.length * seeds > 1;
  const plan: RunPlan = { seeds, checkOnWorkers };
  // A history records its document, so only a job with the same documents can be resumed.
  const identity = { plan, jobs: description.map((job) => [jobDigest(job), job.scenario.document]) };
  return async (collector) => {
    const { signal } = collector;
    try {
      const request = { kind: 'conform', description, plan, identity };
      return await coordinateJob(workers, request, console, signal, (job) => collectRuns(job, collector, console));
    } catch (error) {
      if (!signal.aborted || error !== signal.reason) throw error;
      return { isCutShort: false };
    }
  };
}

async function collectRuns(job: QueuedJob, collector: RunCollector, console: CliConsole): ReturnType<RunExecutor> {
  const { tasks, signal } = collector;
  const progress = createProgressLine(console);
  // A recorded run is complete, so an interrupt must not mark it as cut short.
  const quiet: CliConsole = {
    ...console,
    columns: () => undefined,
    interruptible: (work) => work(new AbortController().signal),
  };
  const startedAt = performance.now();
  let done = 0;
  /** These wait for the next result, because a job that ends early gives up all its queued tasks for one reason. */
  const givenUp: { index: number; reason: string }[] = [];
  const reportGivenUp = (runs: typeof givenUp): void => {
    progress.clear();
    for (const { index, reason } of runs) if (!collector.isStopped()) collector.abort(index, reason);
  };
  try {
    const { unfinished } = await job.run({
      tasks: tasks.length,
      async accept(index, result, worker) {
        const stored = await fetchRecording(result, job);
        if (stored === undefined) return 'its history is not in the object store';
        const recording = decodeRunRecording(stored, tasks[index]!.scenario);
        if ('problem' in recording) return recording.problem;
        reportGivenUp(givenUp.splice(0));
        if (collector.isStopped()) return undefined;
        const { coverage, statistics } = ('passed' in recording && recording.passed) || {};
        const { result: ended, history } = await performRunTask(tasks[index]!, quiet, {
          recorded: () => unwrapRecording(recording),
          amendReport: (report) => (statistics === undefined ? report : { ...report, statistics }),
        });
        collector.finish('report' in ended ? { ...ended, coverage, worker } : { ...ended, worker }, history);
        done = index + 1;
        return undefined;
      },
      giveUp(index, reason) {
        if (!signal.aborted) givenUp.push({ index, reason });
      },
      isStopped: collector.isStopped,
      onProgress(count) {
        const rate = Math.round((1000 * done) / (performance.now() - startedAt));
        progress.show('scenarios', `${formatWorkerCount(count)}, ${done} of ${tasks.length} done, ${rate} seeds/s`);
      },
    });
    const failed = givenUp.filter(({ reason }) => reason !== unfinished);
    reportGivenUp(failed);
    if (unfinished === undefined || signal.aborted || collector.isStopped()) return { isCutShort: false };
    // One run is reported as incomplete, so that the exit code and every report file show that runs are missing.
    const missing =
      givenUp.find(({ reason }) => reason === unfinished)?.index ?? (failed.at(-1)?.index ?? done - 1) + 1;
    if (missing < tasks.length) collector.abort(missing, unfinished);
    return { isCutShort: true };
  } finally {
    progress.clear();
  }
}

/** Throws the error that the simulation threw on the worker, if any. */
function unwrapRecording(recording: RunRecording): RecordedSimulation {
  if (!('failure' in recording)) return { ...recording, checked: recording.passed?.checked };
  const { kind, message } = recording.failure;
  throw kind === 'not-simulable' ? new NotSimulableError(message) : new UsageError(message);
}
