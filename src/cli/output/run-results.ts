import { EXIT } from '../../app/exit-code.js';
import type { FinishedRun, RunObserver } from '../../app/run/execute-runs.js';
import type { PlannedRun } from '../../app/run/plan-runs.js';
import { withFinalState } from '../../app/run/run-report.js';
import { formatBriefResult, renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { pluralize } from '../../support/pluralize.js';
import type { CliConsole } from '../console.js';
import type { CommandReports } from './report-files.js';

export interface RunPrinter extends Pick<RunObserver, 'onRun'> {
  /** Writes the requested report files, and returns the exit code. */
  finish(end: { interrupted: boolean }): number;
}

/** Prints the results of runs. A single run gets a full report. Among several runs, only the unexpected ones do. */
export function createRunPrinter(
  planned: readonly PlannedRun[],
  reports: CommandReports,
  console: CliConsole,
): RunPrinter {
  const { print, layout, codes } = reports;
  const isSeveral = planned.length > 1;

  function onRun({ index, report, code, errorText, loadHistory }: FinishedRun): void {
    const isBrief = isSeveral && code === EXIT.asExpected;
    const history = !isBrief || reports.needsHistories ? loadHistory() : undefined;
    if (errorText !== undefined) console.err(errorText);
    else if (isBrief) print(formatBriefResult(report, layout));
    else {
      const full = history === undefined ? report : withFinalState(report, planned[index]!.scenario, history);
      const before = codes.length > 0 ? '\n' : '';
      const after = planned.length > codes.length + 1 ? '\n' : '';
      print(`${before}${renderTerminalReport(full, history, layout)}${after}`);
    }
    reports.add(report, history, code);
  }

  return {
    onRun,
    finish({ interrupted }) {
      const code = reports.finish({ html: { isOverview: isSeveral } });
      if (isSeveral) print(`\n${formatSummary(codes, planned.length)}\n`);
      return interrupted ? EXIT.interrupted : code;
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
