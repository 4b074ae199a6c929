import { type EarlyStop, findEarlyStop } from '../../engine/explore/try-seeds.js';
import type { PortableScenario } from '../../engine/run/open-system.js';
import type { History } from '../../history/history.js';
import type { RunCoverage } from '../../report/conformance/conformance-run.js';
import type { Report } from '../../report/report.js';
import type { AppContext } from '../context.js';
import type { OptionFlags, RunRequest } from '../options/run-request.js';
import { explainError } from '../user-errors.js';
import type { PlannedRun } from './plan-runs.js';
import { type RunHooks, rerunArguments, runAndReport } from './run-one.js';

/** One of the runs of a command. */
export interface RunTask extends PlannedRun {
  index: number;
  request: RunRequest;
}

/** A task as it is sent to a worker process. */
export interface PortableRunTask extends Pick<RunTask, 'index' | 'hostChoice'> {
  scenario: PortableScenario;
  flags: OptionFlags;
  program: readonly string[];
}

/** The run's report, or the message and exit code of the error that prevented it. */
export type RunTaskResult = { index: number; stop?: EarlyStop | undefined; worker?: string } & (
  | { report: Report; interrupted: boolean; coverage?: RunCoverage | undefined }
  | { errorText: string; code: number }
);

/** Runs a task. An error becomes part of the result, so that it costs one run and not the results of the others. */
export async function performRunTask(
  task: RunTask,
  context: AppContext,
  hooks?: RunHooks,
): Promise<{ result: RunTaskResult; history?: History }> {
  const { index, scenario, request } = task;
  try {
    const { report, result, interrupted } = await runAndReport(
      task,
      rerunArguments(task, request),
      request,
      context,
      hooks,
    );
    return {
      result: { index, report, interrupted, stop: findEarlyStop(scenario.seed, { result }) },
      history: result.log,
    };
  } catch (error) {
    return { result: { index, ...explainError(error, context.env), stop: findEarlyStop(scenario.seed, { error }) } };
  }
}
