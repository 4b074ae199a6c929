import { setImmediate } from 'node:timers/promises';
import type { History } from '../../history/history.js';
import { readHistoryFile } from '../../history/io/read.js';
import type { Report } from '../../report/report.js';
import type { EarlyStop } from '../../run/early-stop.js';
import { testbedOf } from '../../run/testbed.js';
import { type AppContext, withSignal } from '../context.js';
import { EXIT, exitCodeOf } from '../exit-code.js';
import { type RunRequest, withoutAddedChecks } from '../options/run-request.js';
import { buildUnreadableReport } from '../reports/unreadable-report.js';
import type { RunCoverage } from './conformance-run.js';
import { describeHostChoice } from './host-choice.js';
import type { RunHooks, RunSharing } from './performer.js';
import type { PlannedRun } from './plan-runs.js';
import { rerunArguments } from './run-one.js';
import { performRunTask, type RunSink, type RunTask, type RunTaskResult } from './run-task.js';

/** A run that has ended in any way. Every run that starts gets one, so that it appears in the report files. */
export interface FinishedRun {
  /** The position in the list of planned runs. */
  index: number;
  report: Report;
  /** The exit code of this run alone. */
  code: number;
  /** The message of an error that prevented a result, formatted for standard error. */
  errorText?: string;
  /** Set if a program hung or could not be simulated, which later runs would probably repeat. */
  stop?: EarlyStop | undefined;
  /** Set if the run passed in a worker, so that nothing needs to read its history. */
  coverage?: RunCoverage | undefined;
  /** Set if repeating the run would show nothing new. */
  isConfirmed?: boolean | undefined;
  /** The name of the `touchstone worker` that simulated the run, if any. */
  worker?: string | undefined;
  /** Returns the history. A worker does not send its history back, so this may read it from disk. */
  loadHistory(): History | undefined;
}

export interface RunObserver {
  /** Called after each `onRun`. If it returns false, no more runs start. */
  wantsMore?(): boolean;
  /** Called first when a run ends. The other callbacks receive the run that it returns. */
  review?(run: FinishedRun): FinishedRun;
  /** Receives the runs in the planned order, unless `isUnordered`. A run that ends early waits until all earlier ones have ended. */
  onRun(run: FinishedRun): void;
  isUnordered?: boolean;
  /** Returns the result of a run that has been executed already. */
  findEarlier?(index: number): FinishedRun | undefined;
  /** Asked before each run. A postponed run starts only when no other is left. */
  isPostponed?(index: number): boolean;
  /** Asked before each run but the first. If it returns true, no more runs start. */
  isOver?(): boolean;
  /** Called as soon as a run ends. If it returns true, no more runs start. Active runs still finish. */
  shouldStop?(run: FinishedRun): boolean;
  /** Says what earlier runs have shown, and whether to repeat this one. It is called when the run is about to start. */
  repetitionOf?(index: number): RunSharing;
  /** Keeps the runs in this process, so `jobs` must be 1. */
  hooks?: RunHooks;
}

/** Executes all runs in its own way, after `ensureParallel` if they overlap. `isCutShort` means that it could not execute the remaining ones. */
export type RunExecutor = (collector: RunSink) => Promise<{ isCutShort: boolean }>;

/**
 * Runs scenarios, up to `jobs` at a time, each with its own broker if it needs one. On an interrupt, active runs shut down
 * cleanly and no more start. `jobs` may also be an executor.
 */
export function executeRuns(
  planned: readonly PlannedRun[],
  jobs: number | RunExecutor,
  request: RunRequest,
  context: AppContext,
  observer: RunObserver,
): Promise<{ interrupted: boolean; isCutShort: boolean }> {
  if (typeof jobs === 'number' && jobs > 1) ensureParallel(planned);
  const plain = withoutAddedChecks(request);
  const tasks = planned.map(
    (run, index): RunTask => ({ ...run, index, request: run.keepsOwnChecks ? plain : request }),
  );
  const buffered = new Map<number, FinishedRun>();
  let delivered = 0;
  const earlier = tasks.flatMap(({ index }) => {
    const run = observer.findEarlier?.(index);
    return run === undefined ? [] : { ...run, index };
  });
  const waiting = tasks.filter((task) => !earlier.some(({ index }) => index === task.index));
  let finishedCount = 0;
  let hasStopped = false;
  const hasBegun = () => waiting.length < tasks.length || finishedCount > 0;
  const isStopped = () => hasStopped || (hasBegun() && observer.isOver?.() === true);

  function take(): RunTask | undefined {
    const position = waiting.findIndex(({ index }) => !observer.isPostponed?.(index));
    return waiting.splice(Math.max(0, position), 1)[0];
  }

  function finish(result: RunTaskResult, history?: History): void {
    collect(toFinishedRun(tasks[result.index]!, result, history, context));
  }

  function collect(finished: FinishedRun): void {
    const run = observer.review?.(finished) ?? finished;
    if (observer.shouldStop?.(run) === true) hasStopped = true;
    finishedCount++;
    if (observer.isUnordered) return deliver(run);
    buffered.set(run.index, run);
    while (buffered.has(delivered)) deliver(buffered.get(delivered++)!);
  }

  function abort(index: number, why: string, interrupted = false): void {
    finish({ index, report: buildAbortedReport(tasks[index]!, why, context), interrupted });
  }

  function deliver(run: FinishedRun): void {
    buffered.delete(run.index);
    observer.onRun(run);
    if (observer.wantsMore?.() === false) hasStopped = true;
  }

  return context.interruptible(async (signal) => {
    earlier.forEach(collect);
    const sink: RunSink = {
      tasks,
      signal,
      isStopped,
      take: () => (signal.aborted || isStopped() ? undefined : take()),
      countFinished: () => finishedCount,
      sharingOf: (index) => ({
        sharesStartups: tasks.length > 1,
        ...observer.repetitionOf?.(index),
      }),
      finish,
      abort,
    };
    let isCutShort = false;
    if (typeof jobs === 'function') ({ isCutShort } = await jobs(sink));
    else if (observer.hooks === undefined && needsWorkers(tasks, jobs))
      await (await import('./run-in-workers.js')).runInWorkers(sink, jobs, context);
    else
      for (let task = sink.take(); task !== undefined; task = sink.take()) {
        // All runs share one signal, so that an interrupt between two runs is not lost.
        const hooks = { ...sink.sharingOf(task.index), ...observer.hooks };
        const { result, run } = await performRunTask(task, withSignal(context, signal), hooks);
        finish(result, run?.log);
        // A simulation never returns to the event loop, where an interrupt is handled.
        await setImmediate();
      }
    // An executor that stops early can leave a gap in the order.
    for (const run of [...buffered.values()].sort((a, b) => a.index - b.index)) deliver(run);
    return { interrupted: signal.aborted, isCutShort };
  });
}

/** Throws UsageError if these runs must not overlap. */
export function ensureParallel(planned: readonly PlannedRun[]): void {
  const scenarios = planned.map(({ scenario }) => scenario);
  for (const { setup } of new Set(scenarios.map(testbedOf))) setup.ensureParallel(scenarios);
}

/** Simulations use a worker even for one job, unless they have a custom checker, which may be an object of this process. */
export function needsWorkers(planned: readonly RunTask[], jobs: number): boolean {
  if (
    planned.some(
      ({ scenario, hostChoice }) => hostChoice.kind !== 'sim' && testbedOf(scenario).setup.hasFixedPorts(scenario),
    )
  )
    return false;
  const areSimulated = planned.every(({ hostChoice }) => hostChoice.kind === 'sim');
  const checkers = planned.flatMap(({ request }) => request.checkers);
  return planned.length > 1 && (jobs > 1 || (areSimulated && checkers.every((checker) => typeof checker === 'string')));
}

function toFinishedRun(
  task: RunTask,
  result: RunTaskResult,
  history: History | undefined,
  context: AppContext,
): FinishedRun {
  if ('errorText' in result) {
    const report = buildAbortedReport(task, result.errorText.trim(), context, result.code === EXIT.badInput);
    return { ...result, report, loadHistory: () => undefined };
  }
  const { index, report, interrupted, stop, coverage, isConfirmed, worker } = result;
  return {
    index,
    report,
    stop,
    coverage,
    isConfirmed,
    worker,
    code: interrupted ? EXIT.interrupted : exitCodeOf(report),
    loadHistory: () => history ?? (report.history === undefined ? undefined : readHistoryFile(report.history)),
  };
}

/** Builds the report of a run that produced no result. */
function buildAbortedReport(task: RunTask, why: string, { program }: AppContext, isUnreadable = false): Report {
  const { scenario, hostChoice, request } = task;
  return buildUnreadableReport(scenario.file, why, {
    scenario: scenario.name,
    system: scenario.system,
    seed: scenario.seed,
    where: describeHostChoice(hostChoice, scenario),
    isUnreadable,
    program,
    again: rerunArguments(task, request),
  });
}
