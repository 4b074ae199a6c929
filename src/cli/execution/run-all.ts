import type { HostChoice } from '../../app/host-choice.js';
import type { History } from '../../history/history.js';
import { readHistoryFile } from '../../history/io/read.js';
import type { Report } from '../../report/report.js';
import { formatBriefResult, renderTerminalReport } from '../../report/terminal/terminal-report.js';
import type { Scenario } from '../../scenario/scenario.js';
import { pluralize } from '../../support/pluralize.js';
import { finalAssignmentOutput } from '../assignment/input-scenario.js';
import { type CliConsole, createProgressLine, layoutFor } from '../console.js';
import { EXIT, exitCodeOf, worstExitCode } from '../exit-code.js';
import { createHtmlWriter } from '../output/html-file.js';
import { writeReports } from '../output/report-files.js';
import { buildUnreadableReport } from '../output/unreadable-report.js';
import { type RunFlags, runAndReport } from './run-one.js';
import type { RunTask, RunTaskResult } from './run-worker.js';

/** A scenario and the host chosen for it. */
export interface PlannedRun {
  scenario: Scenario;
  hostChoice: HostChoice;
}

/**
 * Runs scenarios, up to `jobs` at a time, and prints their results in the given order. A single run gets a full report.
 * Among several runs, only the unexpected ones do.
 */
export async function runScenarios(
  planned: readonly PlannedRun[],
  jobs: number,
  options: RunFlags,
  console: CliConsole,
): Promise<number> {
  const tasks = planned.map(({ scenario, hostChoice }, index): RunTask => {
    const source = [scenario.file.startsWith('-') ? `./${scenario.file}` : scenario.file];
    return { index, scenario, hostChoice, source, options, program: console.program };
  });
  const reporter = createReporter(planned, options, console);
  if (jobs > 1 && planned.length > 1) await runInParallel(tasks, jobs, console, reporter.add);
  else {
    for (const { index, scenario, hostChoice, source } of tasks) {
      const { report, result, interrupted } = await runAndReport(scenario, hostChoice, source, options, console);
      reporter.add({ index, report, interrupted }, result.log);
      if (interrupted) break;
    }
  }
  return reporter.close();
}

/**
 * Runs tasks in worker processes, each with its own broker if it needs one. On an interrupt, active runs shut down
 * cleanly.
 */
async function runInParallel(
  tasks: readonly RunTask[],
  jobs: number,
  console: CliConsole,
  onResult: (taskResult: RunTaskResult) => void,
): Promise<void> {
  const { runWorkerPool } = await import('../../explore/worker-pool.js');
  const progress = createProgressLine(console);
  const waiting = [...tasks];
  let done = 0;
  try {
    await console.interruptible((signal) =>
      runWorkerPool<RunTask, RunTaskResult>({
        entry: 'src/cli/execution/run-worker.ts',
        jobs: Math.min(jobs, tasks.length),
        signal,
        killSignal: 'SIGINT',
        next: () => (signal.aborted ? undefined : waiting.shift()),
        onResult(taskResult) {
          progress.clear();
          onResult(taskResult);
          progress.show('scenarios', `${++done} of ${tasks.length} done`);
        },
      }),
    );
  } finally {
    progress.clear();
  }
}

/**
 * Prints results in the order of the scenarios. A result that arrives early is buffered until all earlier ones are
 * printed.
 */
function createReporter(planned: readonly PlannedRun[], options: RunFlags, console: CliConsole) {
  const stream = options.json === true ? 'err' : 'out';
  const layout = layoutFor(console, stream);
  const htmlWriter = createHtmlWriter(options, planned.length);
  const pending = new Map<number, { taskResult: RunTaskResult; log: History | undefined }>();
  const reports: Report[] = [];
  const codes: number[] = [];
  let next = 0;

  function reportResult(taskResult: RunTaskResult, log: History | undefined): void {
    const { scenario } = planned[taskResult.index]!;
    if ('errorText' in taskResult) {
      console.err(taskResult.errorText);
      const fields = {
        program: console.program,
        again: ['run', scenario.file],
        isUnreadable: taskResult.code === EXIT.badInput,
      };
      reports.push(buildUnreadableReport(scenario.file, taskResult.errorText.trim(), fields));
      codes.push(taskResult.code);
      return;
    }
    const { report, interrupted } = taskResult;
    const code = interrupted ? EXIT.interrupted : exitCodeOf(report);
    const isBrief = planned.length > 1 && code === EXIT.asExpected;
    // A worker does not send its history back, so it is read from disk if it is needed.
    const mustRead = log === undefined && report.history !== undefined && (!isBrief || options.html !== undefined);
    const history = mustRead ? readHistoryFile(report.history!) : log;
    if (isBrief) console[stream](formatBriefResult(report, layout));
    else {
      const assignmentOutput = history === undefined ? [] : finalAssignmentOutput(scenario, history);
      const [before, after] = [reports.length > 0 ? '\n' : '', planned.length > reports.length + 1 ? '\n' : ''];
      console[stream](`${before}${renderTerminalReport({ ...report, assignmentOutput }, history, layout)}${after}`);
    }
    htmlWriter.add(report, history);
    reports.push(report);
    codes.push(code);
  }

  function flushPending(isLast: boolean): void {
    for (; next < planned.length; next++) {
      const waiting = pending.get(next);
      if (waiting === undefined && !isLast) return;
      pending.delete(next);
      if (waiting !== undefined) reportResult(waiting.taskResult, waiting.log);
    }
  }

  return {
    add(taskResult: RunTaskResult, log?: History): void {
      pending.set(taskResult.index, { taskResult, log });
      flushPending(false);
    },
    /** Writes the requested report files and returns the overall exit code. */
    close(): number {
      flushPending(true);
      writeReports(reports, options, console);
      htmlWriter.write();
      if (planned.length > 1) console[stream](`\n${formatSummary(codes, planned.length)}\n`);
      return codes.length === 0 ? EXIT.interrupted : worstExitCode(codes);
    },
  };
}

/** The labels under which the summary counts unexpected runs, with their exit codes. */
const UNEXPECTED_EXIT_CODES = {
  'not as expected': EXIT.notAsExpected,
  undecided: EXIT.undecided,
  invalid: EXIT.badInput,
  broken: EXIT.broken,
  interrupted: EXIT.interrupted,
};

function formatSummary(codes: readonly number[], planned: number): string {
  const unexpected = Object.entries(UNEXPECTED_EXIT_CODES).flatMap(([label, code]) => {
    const count = codes.filter((other) => other === code).length;
    return count === 0 ? [] : [`${count} ${label}`];
  });
  const missing = planned - codes.length;
  const rest = missing === 0 ? '' : `, ${missing} not run`;
  return `${pluralize(codes.length, 'run')}, ${unexpected.length === 0 ? 'all as expected' : unexpected.join(', ')}${rest}.`;
}
