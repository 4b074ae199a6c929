import { EXIT } from '../../app/exit-code.js';
import type { FinishedRun, RunObserver } from '../../app/run/execute-runs.js';
import type { PlannedRun } from '../../app/run/plan-runs.js';
import { withFinalState } from '../../app/run/run-report.js';
import type { SkippedSuite } from '../../report/ci/junit.js';
import { escapeTerminal } from '../../report/escape.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { type Report, reportTitle } from '../../report/report.js';
import { formatCutLine, type TextLayout } from '../../report/terminal/layout.js';
import { formatBriefResult, renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { splitMessageLines } from '../../support/text/plain-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import type { CliConsole } from '../console.js';
import type { CommandReports } from './report-files.js';

export interface RunPrinter extends Pick<RunObserver, 'onRun'> {
  /** Writes the requested report files, and returns the exit code. */
  finish(end: { interrupted: boolean }): number;
}

/** Beyond this many runs, those that go as expected show only as progress. */
const MAX_LISTED_RUNS = 20;
const MAX_FULL_REPORTS = 3;

/** Prints the results of runs. A single run gets a full report. Among several runs, only the unexpected ones do, and among many only the first few. */
export function createRunPrinter(
  planned: readonly PlannedRun[],
  reports: CommandReports,
  console: CliConsole,
  unselected: readonly SkippedSuite[] = [],
): RunPrinter {
  const { print, layout, codes } = reports;
  const isSeveral = planned.length > 1;
  const listsEach = layout.isVerbose || planned.length <= MAX_LISTED_RUNS;
  let fullReports = 0;

  function onRun({ index, report, code, errorText, loadHistory }: FinishedRun): void {
    const isExpected = code === EXIT.asExpected;
    const isBrief = isExpected ? isSeveral : !listsEach && fullReports++ >= MAX_FULL_REPORTS;
    const history = !isBrief || !isExpected || reports.needsHistories ? loadHistory() : undefined;
    if (errorText !== undefined) console.err(errorText);
    else if (isBrief && !isExpected) print(formatFailedRun(report, layout));
    else if (isBrief) print(listsEach ? formatBriefResult(report, layout) : '');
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
      const json = unselected.length > 0 ? { notRun: unselected.map(({ name }) => name) } : undefined;
      const code = reports.finish({ unselected, json, html: { isOverview: isSeveral } });
      if (isSeveral) print(`\n${formatSummary(codes, planned.length)}\n`);
      if (unselected.length > 0)
        print(
          `\n${layout.palette.warning('PARTIAL')}  ${pluralize(unselected.length, 'scenario')} ${unselected[0].why}.\n`,
        );
      return interrupted ? EXIT.interrupted : code;
    },
  };
}

function formatFailedRun(report: Report, layout: TextLayout): string {
  const { kind, summary } = deriveReportOutcome(report);
  const name = escapeTerminal(report.file ?? reportTitle(report));
  return `${formatCutLine(`${kind.padEnd(7)}  ${name}: `, splitMessageLines(summary)[0], layout)}\n`;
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
