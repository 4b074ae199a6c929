import type { HostChoice } from '../../app/host-choice.js';
import { serveTasks } from '../../explore/worker-pool.js';
import type { Report } from '../../report/report.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { CliConsole } from '../console.js';
import { handleCliError } from '../error-handler.js';
import { EXIT } from '../exit-code.js';
import { type RunFlags, runAndReport } from './run-one.js';

/** A scenario for a worker to run, with the user's flags. */
export interface RunTask {
  index: number;
  scenario: Scenario;
  hostChoice: HostChoice;
  source: readonly string[];
  options: RunFlags;
  program: readonly string[];
}

/** The run's report, or the message and exit code of the error that prevented it. */
export type RunTaskResult = { index: number } & (
  | { report: Report; interrupted: boolean }
  | { errorText: string; code: number }
);

// This module is the entry point of a worker process. If the parent dies, the worker exits, which stops its children.
process.on('disconnect', () => process.exit(EXIT.asExpected));
serveTasks(async ({ index, scenario, hostChoice, source, options, program }: RunTask): Promise<RunTaskResult> => {
  let stderr = '';
  const console: CliConsole = {
    out() {},
    err: (text) => void (stderr += text),
    columns: () => undefined,
    env: process.env,
    interruptible,
    program,
  };
  try {
    const { report, interrupted } = await runAndReport(scenario, hostChoice, source, options, console);
    return { index, report, interrupted };
  } catch (error) {
    stderr = '';
    const code = handleCliError(error, console);
    return { index, errorText: stderr, code };
  }
});

async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (): void => controller.abort();
  process.on('SIGINT', interrupt);
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', interrupt);
  }
}
