import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import { makeDirectories } from '../app/make-directories.js';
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
    renderHtmlReport(report, history, readFileSync(compiledEntry('timeline.ts'), 'utf8')),
  '.json': (report) => renderJsonReport(VERSION, [report]),
  '.xml': (report) => renderJunit([report]),
  '.csv': (report) => renderCsv([report]),
  '.md': (report) => renderMarkdown([report]),
};

/** Writes what came of a history: a page (.html), JUnit (.xml), .json, or a table (.csv, .md). */
export function writeReport(result: Result, file: string): void {
  withTrimmedStack(writeReport, () => {
    const report = reportOfApiResult(result);
    if (report === undefined)
      throw new UsageError(`writeReport takes what check or run gave; it was given ${describeArgument(result)}.`);
    const render = typeof file === 'string' ? RENDERERS[extname(file)] : undefined;
    if (render === undefined)
      throw new UsageError(
        `writeReport takes a file that ends in ${Object.keys(RENDERERS).join(', ')}; it was given ${describeArgument(file)}.`,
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
