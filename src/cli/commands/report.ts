import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Option } from 'commander';
import type { CheckSelection } from '../../app/check-selection.js';
import { EXIT } from '../../app/exit-code.js';
import { parseIntegerFlag } from '../../app/options/numbers.js';
import { flagOfOption, VERDICT_OPTIONS } from '../../app/options/option-table.js';
import { writeHtmlReport } from '../../app/reports/html-file.js';
import { ensureOutputFile } from '../../app/reports/output-kinds.js';
import { writeOutputFile } from '../../app/reports/output-paths.js';
import { UsageError } from '../../app/usage-error.js';
import { rememberHistorySecrets } from '../../history/output-masking.js';
import { escapeTerminal } from '../../report/escape.js';
import { findFirstDifference } from '../../report/first-difference.js';
import { formatHistoryDifference, renderDifferencePage } from '../../report/html/difference-page.js';
import { numberViolations } from '../../report/violations.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { pluralize } from '../../support/text/pluralize.js';
import { writeCertificate } from '../check/certificate-file.js';
import { checkAllInputs, checkInput } from '../check/check-all.js';
import type { AddCommand } from '../command.js';
import { collectFlagValues, setExtensibleAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';
import { printImportWarnings, readLogWithFlags, validateCheckFlags, warnIgnoredFlags } from '../flags/check-flags.js';
import {
  addCheckCommandFlags,
  type CheckCommandFlags,
  type CheckInput,
  parseCheckCommandFlags,
  resolveCheckInputs,
} from '../flags/check-inputs.js';
import { openReports } from '../output/report-files.js';

export interface ReportCommandFlags extends CheckCommandFlags {
  o?: string;
  output?: readonly string[];
  violation?: string;
}

const DEFAULT_OVERVIEW = 'overview.html';

/** `touchstone report`. */
export const addReportCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('report')
    .description('write an HTML report of a history, with its verdict, a diagram of each violation and a timeline')
    .argument(
      '[history...]',
      'anything that check accepts; with two histories, the report shows where they first differ',
    )
    .option('-o <file>', 'the HTML file to write (default: next to the history, or overview.html for several)')
    .option('--violation <K>', 'include only violation number K and the events that led to it')
    .option('--output <file>', 'the same as -o; with --input, the assignment output, as in check', collectFlagValues);
  addCheckCommandFlags(command, new Option('--html <file>', 'the same as -o')).addHelpText('after', HELP);
  // A job that runs `check` and then `report` must not get its annotations twice.
  setExtensibleAction(command, { ...console, env: { ...console.env, GITHUB_ACTIONS: undefined } }, finish, reportFiles);
};

/** Returns the exit code. */
export async function reportFiles(
  files: readonly string[],
  flags: ReportCommandFlags,
  console: CliConsole,
): Promise<number> {
  const options = { ...flags, html: chooseHtmlFile([flags.o, flags.html, flags.output?.at(-1)]) };
  if (files.length === 0)
    throw new UsageError('report needs a history, such as runs/my-run/history.jsonl. Put it before the flags.');
  if (files.length === 2) {
    validateCheckFlags(options);
    return compareHistories(files[0]!, files[1]!, options, console);
  }
  const selection = await parseCheckCommandFlags(options);
  const inputs = resolveCheckInputs(files, options);
  if (inputs.length === 1) return reportOneInput(inputs[0], inputs[0].name, selection, options, console);
  return reportOverview(options, console, (withPage, quiet) => checkAllInputs(inputs, selection, withPage, quiet));
}

/** Returns the file that the flags name, if any. Throws UsageError if they name several. */
export function chooseHtmlFile(given: readonly (string | undefined)[]): string | undefined {
  const names = new Set(given.filter((name) => name !== undefined));
  if (names.size > 1) throw new UsageError(`report writes one HTML file, but got ${[...names].join(' and ')}.`);
  return [...names][0];
}

/** Writes the overview of the inputs that `check` checks, and returns the exit code. */
export function reportOverview<Flags extends ReportCommandFlags>(
  options: Flags,
  console: CliConsole,
  check: (options: Flags, console: CliConsole) => number,
): number {
  if (options.violation !== undefined) throw new UsageError('--violation requires exactly one history.');
  const html = options.html ?? DEFAULT_OVERVIEW;
  ensureOutputFile('report', html, 'html');
  const code = check({ ...options, html }, options.json === true ? console : { ...console, out() {} });
  printPagePath(html, options, console);
  return code === EXIT.badInput ? code : EXIT.asExpected;
}

function printPagePath(html: string, { json }: ReportCommandFlags, console: CliConsole): void {
  console[json === true ? 'err' : 'out'](`${escapeTerminal(html)}\n`);
}

/** Writes the page of one input, by default beside `file`. Returns the exit code. */
export function reportOneInput(
  input: CheckInput,
  file: string,
  selection: CheckSelection & CheckOverrides,
  options: ReportCommandFlags,
  console: CliConsole,
): number {
  const html = options.html ?? defaultOutputPath(file);
  ensureOutputFile('report', html, 'html');
  const violationNumber =
    options.violation === undefined ? undefined : parseIntegerFlag('--violation', options.violation, 1);
  // This command writes its own page, which may show a single violation.
  const reports = openReports({ ...options, html: undefined }, console);
  const { report, history } = checkInput(input, selection, options, console);
  const listed = numberViolations(report.checks).length;
  if (violationNumber !== undefined && violationNumber > listed)
    throw new UsageError(
      `--violation ${violationNumber} is out of range: this history has ${pluralize(listed, 'listed violation')}.`,
    );
  writeHtmlReport('--output', html, report, history, violationNumber);
  if (options.certificate !== undefined)
    writeCertificate(options.certificate, report.checks, { history, name: input.name, flags: options }, console);
  reports.add(report, history);
  reports.finish();
  printPagePath(html, options, console);
  return EXIT.asExpected;
}

function compareHistories(file: string, other: string, options: ReportCommandFlags, console: CliConsole): number {
  const { violation, checker, level, model } = options;
  if (violation !== undefined) throw new UsageError('--violation cannot be used when comparing two histories.');
  warnIgnoredFlags(
    {
      '--checker': checker,
      '--level': level,
      '--model': model,
      '--budget': options.budget,
      '--certificate': options.certificate,
      ...Object.fromEntries(VERDICT_OPTIONS.map((name) => [flagOfOption(name), options[name]])),
      '--json': options.json,
      '--junit': options.junit,
      '--csv': options.csv,
      '--markdown': options.markdown,
      '--system': options.system,
    },
    'when comparing two histories',
    console,
  );
  const outputPath = options.html ?? defaultOutputPath(file, 'difference');
  ensureOutputFile('report', outputPath, 'html');
  const [first, second] = [file, other].map((name) => ({ name, history: readLogWithFlags(name, options) }));
  const runs = [first!, second!] as const;
  for (const { name, history } of runs) printImportWarnings(history, name, console, options);
  const difference = findFirstDifference(first!.history, second!.history);
  for (const { history } of runs) rememberHistorySecrets(history);
  writeOutputFile('--output', outputPath, renderDifferencePage(difference, runs));
  const summary =
    difference === undefined
      ? 'every participant has the same events in both histories'
      : formatHistoryDifference(difference, runs);
  console.out(`${escapeTerminal(summary)}\n${escapeTerminal(outputPath)}\n`);
  return 0;
}

const HELP = `
Examples:
  touchstone report runs/contention-42/history.jsonl
  touchstone report history.edn --level snapshot-isolation -o finding.html
  touchstone report runs/contention-42/history.jsonl --violation 1 -o for-the-issue.html
  touchstone report runs/before/history.jsonl runs/after/history.jsonl
  touchstone report store/ --model cas-register
  touchstone report --system branch-bank --input input.json --output output.json -o output.html

The report is one self-contained file. It loads nothing and executes nothing from the history. A folder of runs, more than
two histories, or submissions get an overview, which links to a page for each failure in the folder FILE-pages.

The exit code is 0 whatever the verdict, and 2 for bad usage or an unreadable history.
`;

/** Returns `NAME.html` in a run's directory, or for any other log a path derived from the log's file name. */
function defaultOutputPath(file: string, name = 'report'): string {
  if (file === '-') return `${name}.html`;
  const isRun = existsSync(join(dirname(file), 'verdict.json')) || !statSync(file, { throwIfNoEntry: false })?.isFile();
  return isRun ? join(dirname(file), `${name}.html`) : `${file}.${name === 'report' ? '' : `${name}.`}html`;
}
