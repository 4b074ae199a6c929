import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { type EarlyStop, findEarlyStop } from '../../run/early-stop.js';
import type { RunResult } from '../../run/result.js';
import type { AppContext } from '../context.js';
import type { RunRequest } from '../options/run-request.js';
import { explainError } from '../user-errors.js';
import type { RunCoverage } from './conformance-run.js';
import type { RunHooks, RunSharing } from './performer.js';
import type { PlannedRun } from './plan-runs.js';
import { rerunArguments, runAndReport } from './run-one.js';

/** One of the runs of a command. */
export interface RunTask extends PlannedRun {
  index: number;
  request: RunRequest;
}

/** The run's report, or the message and exit code of the error that prevented it. */
export type RunTaskResult = { index: number; stop?: EarlyStop | undefined; worker?: string } & (
  | { report: Report; interrupted: boolean; isConfirmed?: boolean; coverage?: RunCoverage | undefined }
  | { errorText: string; code: number }
);

/** Receives the results of the runs. */
export interface RunSink {
  tasks: readonly RunTask[];
  signal: AbortSignal;
  /** Whether the observer wants no more runs. */
  isStopped(): boolean;
  /** Returns the next run to start, unless none is left or wanted. */
  take(): RunTask | undefined;
  countFinished(): number;
  /** Call this when the run is about to start. */
  sharingOf(index: number): RunSharing;
  finish(result: RunTaskResult, history?: History): void;
  /** Reports a run that has no result. `why` is a clause. */
  abort(index: number, why: string, interrupted?: boolean): void;
}

/** Runs a task. An error becomes part of the result, so that it costs one run and not the results of the others. */
export async function performRunTask(
  task: RunTask,
  context: AppContext,
  hooks?: RunHooks,
): Promise<{ result: RunTaskResult; run?: RunResult }> {
  const { index, scenario, request } = task;
  try {
    const { report, result, interrupted, isConfirmed } = await runAndReport(
      task,
      rerunArguments(task, request),
      request,
      context,
      hooks,
    );
    return {
      result: { index, report, interrupted, isConfirmed, stop: findEarlyStop(scenario.seed, { result }) },
      run: result,
    };
  } catch (error) {
    return { result: { index, ...explainError(error, context.env), stop: findEarlyStop(scenario.seed, { error }) } };
  }
}
