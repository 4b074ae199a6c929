import { appendFileSync } from 'node:fs';
import type { Command } from 'commander';
import { renderGithubAnnotations } from '../../report/ci/github.js';
import { renderJunit } from '../../report/ci/junit.js';
import { renderCsv, renderMarkdown } from '../../report/ci/tables.js';
import { renderJsonReport } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import { VERSION } from '../../support/package-root.js';
import type { CliConsole } from '../console.js';
import { ensureFileWritable, writeOutputFile } from './output-paths.js';

/** The flags of every command that ends in verdicts. */
export interface ReportFlags {
  json?: boolean;
  junit?: string;
  csv?: string;
  markdown?: string;
}

export function addReportFlags(command: Command): Command {
  return command
    .option('--json', 'print one JSON document on stdout, everything else on stderr')
    .option('--junit <file>', 'also write the verdicts as JUnit XML, for build servers')
    .option('--csv <file>', 'also write them as a table for spreadsheets')
    .option('--markdown <file>', 'also write them as a table for comments');
}

const FILE_FORMATS = { junit: renderJunit, csv: renderCsv, markdown: renderMarkdown };

/** Makes sure, before anything runs, that what the flags name can be written. Throws UsageError. */
export function ensureReportFilesWritable(options: ReportFlags): void {
  for (const format of Object.keys(FILE_FORMATS) as (keyof typeof FILE_FORMATS)[])
    ensureFileWritable(`--${format}`, options[format]);
}

/** Writes what the flags ask for, when all runs are over. */
export function writeReports(reports: readonly Report[], options: ReportFlags, console: CliConsole): void {
  if (options.json === true) console.out(renderJsonReport(VERSION, reports));
  for (const [format, render] of Object.entries(FILE_FORMATS)) {
    const file = options[format as keyof typeof FILE_FORMATS];
    if (file !== undefined) writeOutputFile(`--${format}`, file, render(reports));
  }
  reportToGithub(reports, console);
}

/** On GitHub's build server results stand beside the code, and in the summary of the step. */
function reportToGithub(reports: readonly Report[], { env, err }: CliConsole): void {
  if (env.GITHUB_ACTIONS !== 'true') return;
  err(renderGithubAnnotations(reports));
  const summary = env.GITHUB_STEP_SUMMARY ?? '';
  if (summary === '') return;
  try {
    appendFileSync(summary, `${renderMarkdown(reports)}\n`);
  } catch (error) {
    err(`the summary of this step cannot be written: ${(error as Error).message}\n`);
  }
}
