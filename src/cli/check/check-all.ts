import type { CheckSelection } from '../../app/check-selection.js';
import { EXIT } from '../../app/exit-code.js';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { buildUnreadableReport } from '../../app/reports/unreadable-report.js';
import { UsageError } from '../../app/usage-error.js';
import { userErrorMessage } from '../../app/user-errors.js';
import type { History } from '../../history/history.js';
import { AbortedRunError } from '../../history/logs/store.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import type { Report } from '../../report/report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { isInterruption } from '../../support/user-code/user-code-guards.js';
import { type CliConsole, createProgressLine } from '../console.js';
import { handleCliError } from '../error-handler.js';
import { misappliedBankFlags, printImportWarnings, startTimeBudget } from '../flags/check-flags.js';
import type { CheckCommandFlags, CheckInput } from '../flags/check-inputs.js';
import { openReports } from '../output/report-files.js';
import { writeCertificate } from './certificate-file.js';

/** Checks every input, prints the results and writes the requested files. Returns the exit code. */
export function checkAllInputs(
  inputs: readonly CheckInput[],
  selection: CheckSelection & CheckOverrides,
  options: CheckCommandFlags,
  console: CliConsole,
): number {
  const reports = openReports(options, console);
  let hasAbortedRun = false;
  for (const [index, input] of inputs.entries()) {
    const { name, again } = input;
    try {
      const { report, history } = checkInput(input, selection, options, console, { rejectsMisappliedFlags: true });
      reports.print(`${index > 0 ? '\n' : ''}${renderTerminalReport(report, history, reports.layout)}`);
      if (options.certificate !== undefined)
        writeCertificate(options.certificate, report.checks, { history, name, flags: options }, console);
      reports.add(report, history);
    } catch (error) {
      // The process survives the signal if a user's module listens for it.
      if (isInterruption(error)) return EXIT.interrupted;
      const code = handleCliError(error, console);
      // Without a row for this input, the report files would show only the inputs that could be read.
      const why = userErrorMessage(error) ?? `internal error: ${String(error)}`;
      const report = buildUnreadableReport(name, why, { program: console.program, again });
      hasAbortedRun ||= error instanceof AbortedRunError;
      reports.add(report, undefined, error instanceof AbortedRunError ? EXIT.undecided : code);
    }
  }
  if (inputs.length > 1) reports.print(`\n${formatTotal(reports.reports)}\n`);
  const code = reports.finish();
  // Old stores often hold an aborted run. It is an error, but it must not hide a violation in another run.
  return hasAbortedRun && code === EXIT.undecided ? EXIT.badInput : code;
}

function formatTotal(reports: readonly Report[]): string {
  const count = (...kinds: string[]) => reports.filter((one) => kinds.includes(deriveReportOutcome(one).kind)).length;
  const others = Object.entries({ unknown: count('unknown', 'broken'), unreadable: count('unreadable') });
  const rest = others.map(([name, n]) => (n === 0 ? '' : `, ${n} ${name}`)).join('');
  return `${reports.length} logs: ${count('pass')} passed, ${count('fail', 'missed')} failed${rest}`;
}

/**
 * Reads and checks one input, and prints the importer's warnings. A flag that does not apply to this kind of log is a
 * warning unless `rejectsMisappliedFlags` is set.
 */
export function checkInput(
  { name, read, again, reportFields, advise }: CheckInput,
  selection: CheckSelection & CheckOverrides,
  options: CheckCommandFlags,
  console: CliConsole,
  { rejectsMisappliedFlags = false } = {},
): { report: Report; history: History } {
  const progress = createProgressLine(console);
  try {
    progress.show(name, 'reading');
    const budget = startTimeBudget(options);
    const history = read();
    const [misapplied] = misappliedBankFlags(history, name, options);
    if (rejectsMisappliedFlags && misapplied !== undefined) throw new UsageError(misapplied);
    const checks = runSelectedChecks(history, selection, (text) => progress.show(name, text), budget);
    const report = { ...buildHistoryReport(history, name, checks, selection, console.program), ...reportFields, again };
    progress.clear();
    printImportWarnings(history, name, console, options);
    const checkTrial = (trial: History) =>
      buildHistoryReport(
        trial,
        name,
        runSelectedChecks(trial, selection, undefined, budget),
        selection,
        console.program,
      );
    if (report.verdict === 'unknown') advise?.(history, report, checkTrial, console);
    return { report, history };
  } finally {
    progress.clear();
  }
}
