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

/** A scenario, and where it takes place. */
export interface PlannedRun {
  scenario: Scenario;
  hostChoice: HostChoice;
}

/**
 * Runs scenarios one after the other, or so many at once, and tells of them in their order: of a single run its whole story, of
 * several that of those which did not come out as expected.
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

/** Each in a process of its own, with its own broker where it needs one. An interrupt lets those that run end in good order. */
async function runInParallel(
  tasks: readonly RunTask[],
  jobs: number,
  console: CliConsole,
  onResult: (taskResult: RunTaskResult) => void,
): Promise<void> {
  const { runWorkerPool: runPool } = await import('../../explore/worker-pool.js');
  const progress = createProgressLine(console);
  const waiting = [...tasks];
  let done = 0;
  try {
    await console.interruptible((signal) =>
      runPool<RunTask, RunTaskResult>({
        entry: 'src/cli/execution/run-worker.ts',
        jobs: Math.min(jobs, tasks.length),
        signal,
        abortSignal: 'SIGINT',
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

/** Tells what came of the runs, in the order of their scenarios, as soon as all before them have been told. */
function createReporter(planned: readonly PlannedRun[], options: RunFlags, console: CliConsole) {
  const stream = options.json === true ? 'err' : 'out';
  const layout = layoutFor(console, stream);
  const htmlWriter = createHtmlWriter(options, planned.length);
  const pending = new Map<number, { answer: RunTaskResult; log: History | undefined }>();
  const reports: Report[] = [];
  const codes: number[] = [];
  let next = 0;

  function reportResult(taskResult: RunTaskResult, log: History | undefined): void {
    const { scenario } = planned[taskResult.index]!;
    if ('errorText' in taskResult) {
      console.err(taskResult.errorText);
      const again = ['run', scenario.file];
      reports.push(
        buildUnreadableReport(scenario.file, taskResult.errorText.trim(), { program: console.program, again }),
      );
      codes.push(taskResult.code);
      return;
    }
    const { report, interrupted } = taskResult;
    const code = interrupted ? EXIT.interrupted : exitCodeOf(report);
    const isBrief = planned.length > 1 && code === EXIT.asExpected;
    const hasHistory = log !== undefined || report.history === undefined || (isBrief && options.html === undefined);
    const history = hasHistory ? log : readHistoryFile(report.history!);
    if (isBrief) console[stream](formatBriefResult(report, layout));
    else {
      const assignmentOutput = history === undefined ? [] : finalAssignmentOutput(scenario, history);
      const [before, after] = [reports.length > 0 ? '\n' : '', planned.length > reports.length + 1 ? '\n' : ''];
      console[stream](
        `${before}${renderTerminalReport({ ...report, prints: assignmentOutput }, history, layout)}${after}`,
      );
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
      if (waiting !== undefined) reportResult(waiting.answer, waiting.log);
    }
  }

  return {
    add(taskResult: RunTaskResult, log?: History): void {
      pending.set(taskResult.index, { answer: taskResult, log });
      flushPending(false);
    },
    /** Writes what was asked for; gives the exit code of all. */
    close(): number {
      flushPending(true);
      writeReports(reports, options, console);
      htmlWriter.write();
      if (planned.length > 1) console[stream](`\n${formatSummary(codes, planned.length)}\n`);
      return codes.length === 0 ? EXIT.interrupted : worstExitCode(codes);
    },
  };
}

/** How runs are counted that did not come out as expected, by their exit codes. */
const UNEXPECTED_EXIT_CODES = {
  'not as expected': EXIT.notAsExpected,
  undecided: EXIT.undecided,
  refused: EXIT.badInput,
  broken: EXIT.broken,
  interrupted: EXIT.interrupted,
};

function formatSummary(codes: readonly number[], planned: number): string {
  const unexpected = Object.entries(UNEXPECTED_EXIT_CODES).flatMap(([word, code]) => {
    const count = codes.filter((one) => one === code).length;
    return count === 0 ? [] : [`${count} ${word}`];
  });
  const missing = planned - codes.length;
  const rest = missing === 0 ? '' : `, ${missing} not run`;
  return `${pluralize(codes.length, 'run')}, ${unexpected.length === 0 ? 'all as expected' : unexpected.join(', ')}${rest}.`;
}
