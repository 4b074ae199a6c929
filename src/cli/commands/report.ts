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
import { areSubmissions } from '../../features/courses/command/check-submissions.js';
import { rememberHistorySecrets } from '../../history/output-masking.js';
import { escapeTerminal } from '../../report/escape.js';
import { findFirstDifference } from '../../report/first-difference.js';
import { formatHistoryDifference, renderDifferencePage } from '../../report/html/difference-page.js';
import { numberViolations } from '../../report/violations.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { pluralize } from '../../support/pluralize.js';
import { writeCertificate } from '../check/certificate-file.js';
import { checkAllInputs, checkInput } from '../check/check-all.js';
import type { AddCommand } from '../command.js';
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

interface Options extends CheckCommandFlags {
  o?: string;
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
    .option('--violation <K>', 'include only violation number K and the events that led to it');
  const output = new Option(
    '--output <file>',
    'the same as -o; with --input, the assignment output, as in check',
  ).argParser((file: string, previous: string[] = []) => [...previous, file]);
  addCheckCommandFlags(command, { output, html: new Option('--html <file>', 'the same as -o') })
    .addHelpText('after', HELP)
    .action(async (args: string[], flags: Options) => {
      const { files, options } = resolveOutputFlags(args, flags);
      if (files.length === 0 && options.input === undefined)
        throw new UsageError('report needs a history, such as runs/my-run/history.jsonl. Put it before the flags.');
      // A job that runs `check` and then `report` must not get its annotations twice.
      finish(await reportInputs(files, options, { ...console, env: { ...console.env, GITHUB_ACTIONS: undefined } }));
    });
};

/** Moves the name of the HTML file to `html`, so that `output` means what it does in `check`. */
function resolveOutputFlags(files: string[], { output, ...flags }: Options): { files: string[]; options: Options } {
  const isAssignment = flags.input !== undefined;
  const names = new Set(
    [flags.o, flags.html, isAssignment ? undefined : output?.at(-1)].filter((name) => name !== undefined),
  );
  if (names.size > 1) throw new UsageError(`report writes one HTML file, but got ${[...names].join(' and ')}.`);
  const [html] = names;
  const options = { ...flags, ...(html !== undefined && { html }) };
  if (!isAssignment || output === undefined) return { files, options };
  // As in `check`, the files after `--output a` are further parts of that output.
  return { files: [], options: { ...options, output: [...output, ...files] } };
}

async function reportInputs(files: string[], options: Options, console: CliConsole): Promise<number> {
  if (files.length === 2 && options.input === undefined) {
    validateCheckFlags(options);
    return compareHistories(files[0]!, files[1]!, options, console);
  }
  const selection = await parseCheckCommandFlags(options, console);
  const inputs = areSubmissions(files, options) ? [] : resolveCheckInputs(files, options);
  const isSingle = inputs.length === 1;
  if (!isSingle && options.violation !== undefined) throw new UsageError('--violation requires exactly one history.');
  const html =
    options.html ?? (isSingle ? defaultOutputPath(options.output?.[0] ?? inputs[0]!.name) : DEFAULT_OVERVIEW);
  ensureOutputFile('report', html, 'html');
  let code: number = EXIT.asExpected;
  if (isSingle) reportOneInput(inputs[0]!, selection, { ...options, html }, console);
  else {
    const quiet = options.json === true ? console : { ...console, out() {} };
    if (checkAllInputs(files, selection, { ...options, html }, quiet) === EXIT.badInput) code = EXIT.badInput;
  }
  console[options.json === true ? 'err' : 'out'](`${escapeTerminal(html)}\n`);
  return code;
}

function reportOneInput(
  input: CheckInput,
  selection: CheckSelection & CheckOverrides,
  options: Options & { html: string },
  console: CliConsole,
): void {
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
  writeHtmlReport('--output', options.html, report, history, violationNumber);
  if (options.certificate !== undefined)
    writeCertificate(options.certificate, report.checks, { history, name: input.name, flags: options }, console);
  reports.add(report, history);
  reports.finish();
}

function compareHistories(file: string, other: string, options: Options, console: CliConsole): number {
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
      '--config': options.config,
      '--sets': options.sets,
      '--system': options.system,
      '--patterns': options.patterns,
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
