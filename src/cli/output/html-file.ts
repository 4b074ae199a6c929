import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../history/history.js';
import { renderOverviewEntry, renderOverviewPage } from '../../report/html/overview-page.js';
import { renderHtmlReport } from '../../report/html/page.js';
import { type Report, reportOutcome } from '../../report/report.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { ensureFileWritable, writeOutputFile } from './output-paths.js';

/** The script of the page, made by the build. */
const TIMELINE_SCRIPT = join(PACKAGE_ROOT, 'dist', 'timeline.js');

export interface HtmlFlags {
  html?: string;
}

export const HTML_OPTION = [
  '--html <file>',
  'also write a page about it: of one verdict as touchstone report does',
] as const;

/** Writes the page of `--html` when all has been judged: of one verdict with a time line, of several what each says. */
export interface HtmlWriter {
  add(report: Report, history: History | undefined): void;
  write(): void;
}

/** Makes sure first that the page can be written. Throws UsageError. */
export function createHtmlWriter({ html: file }: HtmlFlags, reportCount: number): HtmlWriter {
  ensureFileWritable('--html', file);
  const entries: string[] = [];
  let single: string | undefined;
  let passed = 0;
  return {
    add(report, history) {
      if (file === undefined) return;
      if (reportCount === 1 && history !== undefined)
        single = renderHtmlReport(report, history, readFileSync(TIMELINE_SCRIPT, 'utf8'));
      else entries.push(renderOverviewEntry(report, history));
      if (reportOutcome(report) === 'pass') passed++;
    },
    write() {
      if (file !== undefined) writeOutputFile('--html', file, single ?? renderOverviewPage(entries, passed));
    },
  };
}

/** Writes the page about a judged history, or about one violation of it, for who has asked for it by `flag`. */
export function writeHtmlReport(
  flag: string,
  file: string,
  report: Report,
  history: History,
  violationNumber?: number,
): void {
  writeOutputFile(
    flag,
    file,
    renderHtmlReport(report, history, readFileSync(TIMELINE_SCRIPT, 'utf8'), violationNumber),
  );
}
