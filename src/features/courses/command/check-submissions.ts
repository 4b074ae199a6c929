import type { CheckSelection } from '../../../app/check-selection.js';
import { EXIT, exitCodeOf } from '../../../app/exit-code.js';
import { buildHistoryReport, runSelectedChecks } from '../../../app/history-report.js';
import { buildUnreadableReport } from '../../../app/reports/unreadable-report.js';
import { type CliConsole, createProgressLine } from '../../../cli/console.js';
import { startTimeBudget, warnIgnoredFlags } from '../../../cli/flags/check-flags.js';
import type { CheckCommandFlags } from '../../../cli/flags/check-inputs.js';
import { openReports } from '../../../cli/output/report-files.js';
import type { History } from '../../../history/history.js';
import { importWarningsOf } from '../../../history/import-notes.js';
import { toTableRow } from '../../../report/ci/tables.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { Report } from '../../../report/report.js';
import { numberViolations } from '../../../report/violations.js';
import type { CheckOverrides } from '../../../run/check-run.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { AssignmentInputError } from '../course/assignment.js';
import { countComparedValues } from '../explainers.js';
import { UnreadableArgumentError } from '../inputs/read-text.js';
import { findSubmissions, type OutputProbe, type Submission } from './find-submissions.js';
import { type AssignmentFlags, assignmentOutputArgs, readAssignmentOutput } from './read-output.js';

type Options = CheckCommandFlags & AssignmentFlags;

/** Whether the positional arguments are submissions, that is, the outputs of many programs for one assignment input. */
export function areSubmissions(files: readonly string[], { system, input, output }: AssignmentFlags): boolean {
  return files.length > 0 && system !== undefined && input !== undefined && output === undefined;
}

/**
 * Checks each submission separately and prints one line for it. An unreadable submission also gets a line. An unreadable
 * assignment input aborts the command with AssignmentInputError or UsageError.
 */
export function checkSubmissions(
  paths: readonly string[],
  selection: CheckSelection & CheckOverrides,
  options: Options,
  console: CliConsole,
): number {
  warnIgnoredFlags({ '--certificate': options.certificate }, 'with submissions, because it writes one file', console);
  const collector = openReports(options, console);
  const { print, reports } = collector;
  const { submissions, ignored } = findSubmissions(paths, createOutputProbe(options));
  const width = Math.min(40, Math.max(...submissions.map(({ name }) => name.length)));
  const progress = createProgressLine(console);
  const warnings: (readonly string[])[] = [];
  for (const [i, submission] of submissions.entries()) {
    progress.show('submissions', `${i + 1} of ${submissions.length}, ${submission.name}`);
    const { report, history } = checkSubmission(submission, selection, options, console);
    collector.add(report, history, report.isUnreadable === true ? EXIT.notAsExpected : exitCodeOf(report));
    if (history !== undefined) warnings.push(importWarningsOf(history));
    const { name, verdict, sentence, line } = toTableRow(report);
    const lineSuffix = line === '' || firstViolationCitesLines(report) ? '' : ` (line ${line})`;
    const compared = report.verdict === 'pass' ? `${pluralize(countComparedValues(report), 'value')} compared` : '';
    progress.clear();
    print(
      `${escapeTerminal(`${name.padEnd(width)}  ${verdict.padEnd(10)}  ${sentence || compared}${lineSuffix}`).trimEnd()}\n`,
    );
  }
  const passed = reports.filter(({ verdict }) => verdict === 'pass').length;
  const unknown = reports.filter(({ verdict, isUnreadable }) => verdict === 'unknown' && !isUnreadable).length;
  const failed = reports.filter(({ verdict }) => verdict === 'fail').length;
  const others = unknown === 0 ? '' : ` ${failed} failed, and ${unknown} could not be decided.`;
  print(`\n${passed} of ${reports.length} passed.${others}\n`);
  // Only warnings that apply to every submission are printed. The others would bury the table, and are in the reports.
  const common = (warnings[0] ?? []).filter((warning) => warnings.every((others) => others.includes(warning)));
  for (const warning of common) console.err(escapeTerminal(`All submissions: ${warning}.`).concat('\n'));
  if (ignored.length > 0)
    console.err(escapeTerminal(`Not counted as submissions: ${ignored.join(', ')}.`).concat('\n'));
  return collector.finish({ html: { noun: 'submission' } });
}

/** Creates a probe that classifies files by trying to parse them, alone or together. */
function createOutputProbe(options: Options): OutputProbe {
  const read = (files: readonly string[]): History | undefined => {
    try {
      return readAssignmentOutput({ ...options, output: files });
    } catch (error) {
      if (isOutputError(error, options)) return undefined;
      throw error;
    }
  };
  return {
    isOutput(file) {
      const history = read([file]);
      return history !== undefined && hasParsedEvents(history);
    },
    areParts: (files) => read(files) !== undefined,
  };
}

/**
 * Whether any event was parsed from the output. Events that come from the input, or stand for missing output, have no
 * `line`.
 */
function hasParsedEvents(history: History): boolean {
  for (let row = 0; row < history.length; row++) {
    const { v } = history.kinds[history.kind[row]!]!;
    if (v === 'relay' || v === 'node' || (v === 'client' && history.body(row).line !== undefined)) return true;
  }
  return false;
}

/** Whether an error is about the submission rather than the assignment input. */
function isOutputError(error: unknown, { input }: Options): boolean {
  const isParseError = error instanceof AssignmentInputError && error.file !== input;
  // A RangeError is a stack overflow or an overlong string, which an absurd output can cause in any parser.
  return (
    isParseError ||
    error instanceof RangeError ||
    (error instanceof UnreadableArgumentError && error.flag === '--output')
  );
}

function checkSubmission(
  { name, files }: Submission,
  selection: CheckSelection & CheckOverrides,
  options: Options,
  console: CliConsole,
): { report: Report; history?: History } {
  const submissionFlags = { ...options, output: files };
  if (files.length === 0) return { report: reportEmptySubmission(name, options, console) };
  try {
    const history = readAssignmentOutput(submissionFlags);
    const checks = runSelectedChecks(history, selection, undefined, startTimeBudget(options));
    const report = buildHistoryReport(history, files.join(', '), checks, selection, console.program);
    const { history: _, ...rest } = report;
    const line = firstViolationLine(history, report);
    const again = ['check', ...assignmentOutputArgs(submissionFlags)];
    return {
      report: { ...rest, scenario: name, file: files[0]!, ...(line !== undefined && { line }), again },
      history,
    };
  } catch (error) {
    if (!isOutputError(error, options)) throw error;
    const hasReason = error instanceof AssignmentInputError || error instanceof UnreadableArgumentError;
    const report = buildUnreadableReport(files[0]!, hasReason ? error.reason : (error as Error).message, {
      scenario: name,
      system: options.system!,
      ...(error instanceof AssignmentInputError && { line: error.line }),
      program: console.program,
      again: ['check', ...assignmentOutputArgs(submissionFlags)],
    });
    return { report };
  }
}

/** The linearizability checker names the lines of the output in its summaries, so the table need not repeat them. */
function firstViolationCitesLines({ checks }: Report): boolean {
  return numberViolations(checks)[0]?.checker === 'linearizability';
}

/** Returns the line of the output that contains the last event of the first violation. */
function firstViolationLine(history: History, { checks }: Report): number | undefined {
  const [first] = checks.flatMap(({ violations }) => violations);
  const lines = (first?.events ?? []).map((row) => history.body(row).line).filter((line) => typeof line === 'number');
  return lines.at(-1);
}

function reportEmptySubmission(name: string, { system, input }: Options, { program }: CliConsole): Report {
  const again = ['check', '--system', system!, '--input', input!, name];
  return buildUnreadableReport(name, 'the directory contains no output', { system: system!, program, again });
}
