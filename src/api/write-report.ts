import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { readNodeLogs, readTraffic } from '../app/reports/node-logs.js';
import { ensureOutputFile, writeMarkdownFile } from '../app/reports/output-kinds.js';
import { writeOutputFile } from '../app/reports/output-paths.js';
import { UsageError } from '../app/usage-error.js';
import { renderJunit } from '../report/ci/junit.js';
import { renderCsv, renderMarkdown } from '../report/ci/tables.js';
import { renderHtmlReport } from '../report/html/page.js';
import { renderJsonReport } from '../report/json.js';
import type { Report } from '../report/report.js';
import { compiledEntry, VERSION } from '../support/package-root.js';
import { describeArgument } from './arguments.js';
import { type Result, reportOfApiResult } from './result.js';
import { withTrimmedStack } from './trim-stack.js';

const RENDERERS = {
  html: (report, { history }) =>
    renderHtmlReport(
      report,
      history,
      readFileSync(compiledEntry('timeline.ts'), 'utf8'),
      undefined,
      readNodeLogs(report.history, history),
      '',
      readTraffic(report.history, history),
    ),
  json: (report) => renderJsonReport(VERSION, [report]),
  junit: (report, result) => renderJunit([report], [], () => result.explain()),
  csv: (report) => renderCsv([report]),
  markdown: (report) => renderMarkdown([report]),
} satisfies Record<string, (report: Report, result: Result) => string>;

const KIND_BY_EXTENSION: Readonly<Record<string, keyof typeof RENDERERS>> = {
  '.html': 'html',
  '.json': 'json',
  '.xml': 'junit',
  '.csv': 'csv',
  '.md': 'markdown',
};

/**
 * Writes a result to a file, creating its directory if necessary. It replaces only an earlier report of the same format.
 *
 * @param result The result of `check` or `run`.
 * @param file The extension selects the format: `.html`, `.xml` (JUnit), `.json`, `.csv` or `.md`.
 * @example
 * writeReport(check('history.edn'), 'reports/history.html');
 */
export function writeReport(result: Result, file: string): void {
  withTrimmedStack(writeReport, () => {
    const report = reportOfApiResult(result);
    if (report === undefined)
      throw new UsageError(`writeReport expects the result of check or run, but got ${describeArgument(result)}.`);
    const kind = typeof file === 'string' ? KIND_BY_EXTENSION[extname(file)] : undefined;
    if (kind === undefined)
      throw new UsageError(
        `writeReport expects a file name that ends in ${Object.keys(KIND_BY_EXTENSION).join(', ')}, but got ${describeArgument(file)}.`,
      );
    ensureOutputFile('writeReport', file, kind);
    const write = kind === 'markdown' ? writeMarkdownFile : writeOutputFile;
    write('writeReport', file, RENDERERS[kind](report, result));
  });
}
