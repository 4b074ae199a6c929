import { appendFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { ensureFileWritable, writeOutputFile } from '../../app/reports/output-paths.js';
import { UsageError } from '../../app/usage-error.js';
import { renderGithubAnnotations } from '../../report/ci/github.js';
import { renderJunit, type SkippedSuite } from '../../report/ci/junit.js';
import { renderCsv, renderMarkdown } from '../../report/ci/tables.js';
import { renderJsonReport } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import { VERSION } from '../../support/package-root.js';
import type { CliConsole } from '../console.js';

/** The output flags of every command that produces reports. */
export interface ReportFlags {
  json?: boolean;
  junit?: string;
  csv?: string;
  markdown?: string;
}

export const JSON_OPTION = ['--json', 'print one JSON document on stdout, and all other output on stderr'] as const;

export function addReportFlags(command: Command): Command {
  return command
    .option(...JSON_OPTION)
    .option('--junit <file>', 'also write the results as JUnit XML, for CI servers')
    .option('--csv <file>', 'also write the results as a CSV table')
    .option('--markdown <file>', 'also write the results as a Markdown table');
}

const FILE_FORMATS = { junit: renderJunit, csv: renderCsv, markdown: renderMarkdown };

/** Throws UsageError if a requested report file cannot be written. Call it before anything runs. */
export function ensureReportFilesWritable(options: ReportFlags & { html?: unknown }): void {
  const formatByPath = new Map<string, string>();
  for (const format of ['junit', 'csv', 'markdown', 'html'] as const) {
    const file = options[format];
    // A device such as /dev/stdout can take several reports.
    if (typeof file !== 'string' || file.startsWith('/dev/')) continue;
    const other = formatByPath.get(resolve(file));
    if (other !== undefined)
      throw new UsageError(`--${other} and --${format} both name ${file}. Give each report its own file.`);
    formatByPath.set(resolve(file), format);
  }
  for (const format of Object.keys(FILE_FORMATS) as (keyof typeof FILE_FORMATS)[])
    ensureFileWritable(`--${format}`, options[format]);
}

/**
 * Writes the reports in every requested format, after all runs. `markdownSummary` goes below the Markdown table, and
 * `jsonKeys` are added to the JSON document. `skipped` goes into the JUnit file.
 */
export function writeReports(
  reports: readonly Report[],
  options: ReportFlags,
  console: CliConsole,
  markdownSummary?: string,
  jsonKeys?: object,
  skipped?: readonly SkippedSuite[],
): void {
  if (options.json === true) console.out(renderJsonReport(VERSION, reports, jsonKeys));
  const markdown = () => renderMarkdown(reports) + (markdownSummary === undefined ? '' : `\n${markdownSummary}`);
  const junit = () => renderJunit(reports, skipped);
  for (const [format, render] of Object.entries({ ...FILE_FORMATS, markdown, junit })) {
    const file = options[format as keyof typeof FILE_FORMATS];
    if (file !== undefined) writeOutputFile(`--${format}`, file, render(reports));
  }
  reportToGithub(reports, markdown, console);
}

/** On GitHub Actions, emits annotations and appends a table to the step summary. */
function reportToGithub(reports: readonly Report[], markdown: () => string, { env, err }: CliConsole): void {
  if (env.GITHUB_ACTIONS !== 'true') return;
  err(renderGithubAnnotations(reports));
  const summary = env.GITHUB_STEP_SUMMARY ?? '';
  if (summary === '') return;
  try {
    appendFileSync(summary, `${markdown()}\n`);
  } catch (error) {
    err(`cannot write the GitHub step summary: ${(error as Error).message}\n`);
  }
}
