import type { CliConsole } from '../../cli/console.js';
import { handleCliError } from '../../cli/error-handler.js';
import { type EarlyStop, findEarlyStop } from '../../explore/try-seeds.js';
import type { History } from '../../history/history.js';
import type { RunCoverage } from '../../report/conformance/conformance-run.js';
import type { Report } from '../../report/report.js';
import type { PortableScenario } from '../../run/open-system.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { HostChoice } from './host-choice.js';
import { type RunFlags, type RunHooks, rerunArguments, runAndReport } from './run-one.js';

/** A scenario to run, with the user's flags. */
export interface RunTask {
  index: number;
  scenario: Scenario;
  hostChoice: HostChoice;
  source: readonly string[];
  options: RunFlags;
  program: readonly string[];
}

/** A task as it is sent to a worker process. */
export type PortableRunTask = Omit<RunTask, 'scenario'> & { scenario: PortableScenario };

/** The run's report, or the message and exit code of the error that prevented it. */
export type RunTaskResult = { index: number; stop?: EarlyStop | undefined; worker?: string } & (
  | { report: Report; interrupted: boolean; coverage?: RunCoverage | undefined }
  | { errorText: string; code: number }
);

/** Runs a task. An error becomes part of the result, so that it costs one run and not the results of the others. */
export async function performRunTask(
  { index, scenario, hostChoice, source, options }: RunTask,
  console: CliConsole,
  hooks?: RunHooks,
): Promise<{ result: RunTaskResult; history?: History }> {
  try {
    const again = rerunArguments(scenario, hostChoice, source, options);
    const { report, result, interrupted } = await runAndReport(scenario, hostChoice, again, options, console, hooks);
    return {
      result: { index, report, interrupted, stop: findEarlyStop(scenario.seed, { result }) },
      history: result.log,
    };
  } catch (error) {
    let errorText = '';
    const code = handleCliError(error, { ...console, err: (text) => void (errorText += text) });
    return { result: { index, errorText, code, stop: findEarlyStop(scenario.seed, { error }) } };
  }
}
