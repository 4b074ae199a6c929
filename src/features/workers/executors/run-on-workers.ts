import { type AppContext, withMinorProgress, withSignal } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { ensureParallel, type RunExecutor } from '../../../app/run/execute-runs.js';
import type { PlannedRun } from '../../../app/run/plan-runs.js';
import { performRunTask, type RunSink } from '../../../app/run/run-task.js';
import { UsageError } from '../../../app/usage-error.js';
import type { ConformHooks } from '../../../conform/conform-hooks.js';
import type { MachineCheck } from '../../../conform/simulation-guard.js';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { deriveReportOutcome } from '../../../report/outcome.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { userCommandsOf } from '../../../run/user-programs.js';
import { runFirstSeed } from '../../search/explore/try-seeds.js';
import type { TrialHooks, TrialSharing } from '../../services/perform/sessions/trial-hooks.js';
import { fetchRecording, type RunPlan } from '../conformance/admit-runs.js';
import { decodeRunRecording, type RunRecording } from '../conformance/run-recording.js';
import { jobDigest } from '../job/compare-jobs.js';
import { describeJob, whyNotDistributable } from '../job/describe-job.js';
import { describeUncomparedPrograms } from '../job/digests.js';
import { watchJobFiles } from '../job/file-changes.js';
import type { QueuedJob } from '../queue/queued-job.js';
import { coordinateJob, formatWorkerCount, type WorkersOptions } from './coordinate.js';
import { describeChangedFile, describeUnrepeatedFailure, MACHINE_HINT } from './worker-failures.js';

/** Returns the hook with which `conform` runs its scenarios on workers. */
export function distributeConformance(
  workers: WorkersOptions,
  request: RunRequest,
  context: AppContext,
): NonNullable<ConformHooks['distribute']> {
  return (selected, seeds) => ({
    execute: createWorkerExecutor(selected, seeds, request, workers, context),
    checkMachine: createMachineCheck(selected),
  });
}

/** A worker's run has no verdict if its stop does not occur when all runs of the seed are on this machine. */
function createMachineCheck(selected: readonly PlannedRun[]): MachineCheck {
  const findChangedFile = watchJobFiles(selected.map(({ scenario }) => scenario));
  return ({ report, worker }, stop, planned) => {
    if (worker === undefined || stop.reason === 'hang') return undefined;
    const file = findChangedFile();
    if (file === undefined && runFirstSeed(planned, planned.seed).confirm().stop?.reason === stop.reason)
      return undefined;
    if (file !== undefined) return { why: describeChangedFile(file), advice: 'Run the command again.' };
    const { seed } = report;
    const why = report.asExpected
      ? `seed ${seed} runs differently on worker ${worker} than on this machine`
      : describeUnrepeatedFailure(worker, { seed, cause: deriveReportOutcome(report).summary });
    return { why, advice: MACHINE_HINT };
  };
}

/**
 * Returns an executor for `seeds` runs of each scenario. This process saves and reports each history
 * in the planned order, with the code of a local run, so the results are those of `--jobs 1`. Throws UsageError.
 */
function createWorkerExecutor(
  selected: readonly PlannedRun[],
  seeds: number,
  request: RunRequest,
  workers: WorkersOptions,
  context: AppContext,
): RunExecutor {
  const description = selected.map(({ scenario }) => {
    const obstacle = whyNotDistributable(scenario);
    if (obstacle !== undefined) throw new UsageError(`${scenario.file} cannot run on workers: ${obstacle}`);
    return describeJob(scenario, request);
  });
  const commands = selected.flatMap(({ scenario }) => userCommandsOf(scenario));
  for (const warning of describeUncomparedPrograms(commands)) context.onNotice(warning);
  // The HTML report of a single run shows its history, so this process must read it.
  const checkOnWorkers = request.checkers.length === 0 && selected.length * seeds > 1;
  const plan: RunPlan = { seeds, checkOnWorkers };
  // A history records its document, so only a job with the same documents can be resumed.
  const identity = { plan, jobs: description.map((job) => [jobDigest(job), job.scenario.document]) };
  return async (sink) => {
    const { signal } = sink;
    ensureParallel(sink.tasks);
    try {
      const jobRequest = { kind: 'conform', description, plan, identity };
      return await coordinateJob(workers, jobRequest, context, signal, (job) => collectRuns(job, sink, context));
    } catch (error) {
      if (!signal.aborted || error !== signal.reason) throw error;
      return { isCutShort: false };
    }
  };
}

async function collectRuns(job: QueuedJob, sink: RunSink, context: AppContext): ReturnType<RunExecutor> {
  const { tasks, signal } = sink;
  const progress = context.openProgress();
  // A recorded run is complete, so an interrupt must not mark it as cut short.
  const quiet = withSignal(withMinorProgress(context), new AbortController().signal);
  const startedAt = performance.now();
  let done = 0;
  /** These wait for the next result, because a job that ends early gives up all its queued tasks for one reason. */
  const givenUp: { index: number; reason: string }[] = [];
  const reportGivenUp = (runs: typeof givenUp): void => {
    progress.clear();
    for (const { index, reason } of runs) if (!sink.isStopped()) sink.abort(index, reason);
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
        if (sink.isStopped()) return undefined;
        const { coverage, statistics } = ('passed' in recording && recording.passed) || {};
        const { confirmedFindings, knownFindings }: TrialSharing = sink.sharingOf(index);
        const hooks: TrialHooks = {
          recorded: () => unwrapRecording(recording),
          confirmedFindings,
          knownFindings,
          amendReport: (report) => (statistics === undefined ? report : { ...report, statistics }),
        };
        const { result: ended, run } = await performRunTask(tasks[index]!, quiet, hooks);
        sink.finish('report' in ended ? { ...ended, coverage, worker } : { ...ended, worker }, run?.log);
        done = index + 1;
        return undefined;
      },
      giveUp(index, reason) {
        if (!signal.aborted) givenUp.push({ index, reason });
      },
      isStopped: sink.isStopped,
      onProgress(count) {
        const rate = Math.round((1000 * done) / (performance.now() - startedAt));
        progress.show('scenarios', `${formatWorkerCount(count)}, ${done} of ${tasks.length} done, ${rate} seeds/s`);
      },
    });
    const failed = givenUp.filter(({ reason }) => reason !== unfinished);
    reportGivenUp(failed);
    if (unfinished === undefined || signal.aborted || sink.isStopped()) return { isCutShort: false };
    // One run is reported as incomplete, so that the exit code and every report file show that runs are missing.
    const missing =
      givenUp.find(({ reason }) => reason === unfinished)?.index ?? (failed.at(-1)?.index ?? done - 1) + 1;
    if (missing < tasks.length) sink.abort(missing, unfinished);
    return { isCutShort: true };
  } finally {
    progress.clear();
  }
}

/** Throws the error that the simulation threw on the worker, if any. */
function unwrapRecording(recording: RunRecording): RecordedSimulation {
  if (!('failure' in recording)) return { ...recording, checked: recording.passed?.checked };
  const { kind, message, linkLimit } = recording.failure;
  if (linkLimit !== undefined) throw new LinkLimitError(message, linkLimit);
  throw kind === 'not-simulable' ? new NotSimulableError(message) : new UsageError(message);
}
