import { EXIT, worstExitCode } from '../../app/exit-code.js';
import { finalAssignmentOutput } from '../../app/live/input-scenario.js';
import { createHtmlWriter } from '../../app/reports/html-file.js';
import { executeRuns, type FinishedRun, type PlannedRun, type RunObserver } from '../../app/run/execute-runs.js';
import type { RunFlags } from '../../app/run/run-one.js';
import type { Report } from '../../report/report.js';
import { formatBriefResult, renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { pluralize } from '../../support/pluralize.js';
import { type CliConsole, layoutFor } from '../console.js';
import { writeReports } from './report-files.js';

/**
 * Runs scenarios, up to `jobs` at a time, prints their results in the given order, writes the requested report files
 * and returns the exit code. A single run gets a full report. Among several runs, only the unexpected ones do.
 */
export async function runScenarios(
  planned: readonly PlannedRun[],
  jobs: number,
  options: RunFlags,
  console: CliConsole,
  observer: Omit<RunObserver, 'onRun'> = {},
): Promise<number> {
  const stream = options.json === true ? 'err' : 'out';
  const layout = layoutFor(console, stream);
  const htmlWriter = createHtmlWriter(options, planned.length);
  const reports: Report[] = [];
  const codes: number[] = [];

  function onRun({ index, report, code, errorText, loadHistory }: FinishedRun): void {
    const isBrief = planned.length > 1 && code === EXIT.asExpected;
    const history = !isBrief || options.html !== undefined ? loadHistory() : undefined;
    if (errorText !== undefined) console.err(errorText);
    else if (isBrief) console[stream](formatBriefResult(report, layout));
    else {
      const assignmentOutput = history === undefined ? [] : finalAssignmentOutput(planned[index]!.scenario, history);
      const [before, after] = [reports.length > 0 ? '\n' : '', planned.length > reports.length + 1 ? '\n' : ''];
      console[stream](`${before}${renderTerminalReport({ ...report, assignmentOutput }, history, layout)}${after}`);
    }
    htmlWriter.add(report, history);
    reports.push(report);
    codes.push(code);
  }

  const { interrupted } = await executeRuns(planned, jobs, options, console, { ...observer, onRun });
  writeReports(reports, options, console);
  htmlWriter.write();
  if (planned.length > 1) console[stream](`\n${formatSummary(codes, planned.length)}\n`);
  return interrupted ? EXIT.interrupted : worstExitCode(codes);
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
