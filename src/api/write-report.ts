import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import { makeDirectories } from '../app/reports/make-directories.js';
import { readNodeLogs } from '../app/reports/node-logs.js';
import { readTraffic } from '../app/reports/run-traffic.js';
import { UsageError } from '../app/usage-error.js';
import { describeWriteFailure } from '../app/write-errors.js';
import { renderJunit } from '../report/ci/junit.js';
import { renderCsv, renderMarkdown } from '../report/ci/tables.js';
import { renderHtmlReport } from '../report/html/page.js';
import { renderJsonReport } from '../report/json.js';
import type { Report } from '../report/report.js';
import { compiledEntry, VERSION } from '../support/package-root.js';
import { describeArgument } from './arguments.js';
import { type Result, reportOfApiResult } from './result.js';
import { withTrimmedStack } from './trim-stack.js';

const RENDERERS: Readonly<Record<string, (report: Report, result: Result) => string>> = {
  '.html': (report, { history }) =>
    renderHtmlReport(
      report,
      history,
      readFileSync(compiledEntry('timeline.ts'), 'utf8'),
      undefined,
      readNodeLogs(report.history, history),
      '',
      readTraffic(report.history, history),
    ),
  '.json': (report) => renderJsonReport(VERSION, [report]),
  '.xml': (report, result) => renderJunit([report], [], () => result.explain()),
  '.csv': (report) => renderCsv([report]),
  '.md': (report) => renderMarkdown([report]),
};

/**
 * Writes a result to a file, creating its directory if necessary.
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
    const render = typeof file === 'string' ? RENDERERS[extname(file)] : undefined;
    if (render === undefined)
      throw new UsageError(
        `writeReport expects a file name that ends in ${Object.keys(RENDERERS).join(', ')}, but got ${describeArgument(file)}.`,
      );
    const text = render(report, result);
    try {
      makeDirectories(dirname(file));
      writeFileSync(file, text);
    } catch (error) {
      throw new UsageError(`writeReport cannot write ${file}: ${describeWriteFailure(error)}.`);
    }
  });
}
