import { appendFileSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import { worstExitCode } from '../../app/exit-code.js';
import {
  createReportCollector,
  type ReportCollector,
  type ReportExtras,
  type ReportFiles,
} from '../../app/reports/report-collector.js';
import { annotateReports, type SuiteFindings } from '../../report/ci/github.js';
import { renderJsonReport } from '../../report/json.js';
import type { TextLayout } from '../../report/terminal/layout.js';
import { VERSION } from '../../support/package-root.js';
import { type CliConsole, layoutFor } from '../console.js';
import { isOnGithub, printGithubAnnotations } from './github-annotations.js';

/** The output flags of every command that produces reports. */
export interface ReportFlags extends ReportFiles {
  json?: boolean;
  verbose?: boolean;
  out?: string | undefined;
}

export const HTML_OPTION = [
  '--html <file>',
  'also write an HTML report: with a timeline for one history, or for several an overview that links to a page for each failure',
] as const;

export const JSON_OPTION = ['--json', 'print one JSON document on stdout, and all other output on stderr'] as const;

export const JUNIT_OPTION = ['--junit <file>', 'also write the results as JUnit XML, for CI servers'] as const;

export const VERBOSE_OPTION = [
  '--verbose',
  'print the full report: every scenario, statistics, checks, every step and every command',
] as const;

export function addReportFlags(command: Command): Command {
  return command
    .option(...VERBOSE_OPTION)
    .option(...JSON_OPTION)
    .option(...JUNIT_OPTION)
    .option('--csv <file>', 'also write the results as a CSV table')
    .option('--markdown <file>', 'also write the results as a Markdown table');
}

/** Where a command prints for people. With `--json`, standard output is reserved for the JSON document. */
export function textOutputOf(
  { json, verbose }: Pick<ReportFlags, 'json' | 'verbose'>,
  console: CliConsole,
): { print(text: string): void; layout: TextLayout } {
  const stream = json === true ? 'err' : 'out';
  return { print: (text) => console[stream](text), layout: layoutFor(console, stream, verbose) };
}

/** The report collector of a command, with the streams that it prints to. */
export interface CommandReports extends ReportCollector, ReturnType<typeof textOutputOf> {
  /** Prints the document of `--json`, if it was requested. `keys` are added to it. */
  printJson(keys?: object): void;
  /** Writes the files, and reports to GitHub Actions. */
  write(extras?: ReportExtras & SuiteFindings): void;
  /** Prints that document, writes the files and returns the exit code. */
  finish(extras?: ReportExtras & { json?: object | undefined }): number;
}

export function openReports(flags: ReportFlags, console: CliConsole): CommandReports {
  const collector = createReportCollector(flags, flags.verbose);
  const reports: CommandReports = {
    ...collector,
    ...textOutputOf(flags, console),
    printJson(keys) {
      if (flags.json === true) console.out(renderJsonReport(VERSION, collector.reports, keys));
    },
    write(extras) {
      collector.write(extras);
      if (!isOnGithub(console)) return;
      const all = collector.reports.concat(extras?.overall ?? []);
      printGithubAnnotations(annotateReports(all, extras), flags.out, console);
      appendStepSummary((maxBytes) => collector.renderMarkdown(extras, maxBytes), console);
    },
    finish(extras) {
      reports.printJson(extras?.json);
      reports.write(extras);
      return worstExitCode(collector.codes);
    },
  };
  return reports;
}

/** The runner drops a larger summary as a whole, including what other commands of the step have written. */
const MAX_SUMMARY_BYTES = 2 ** 20;

function appendStepSummary(markdown: (maxBytes: number) => string, { env, err }: CliConsole): void {
  const summary = env.GITHUB_STEP_SUMMARY ?? '';
  if (summary === '') return;
  try {
    const room = MAX_SUMMARY_BYTES - (statSync(summary, { throwIfNoEntry: false })?.size ?? 0);
    // Half is left for the step's later commands.
    const text = `${markdown(room / 2)}\n`;
    if (Buffer.byteLength(text) < room) appendFileSync(summary, text);
    else err('cannot write the GitHub step summary: it has reached the limit of 1 MiB\n');
  } catch (error) {
    err(`cannot write the GitHub step summary: ${(error as Error).message}\n`);
  }
}
