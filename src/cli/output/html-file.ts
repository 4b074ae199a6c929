import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../history/history.js';
import { renderOverviewEntry, renderOverviewPage } from '../../report/html/overview-page.js';
import { renderHtmlReport } from '../../report/html/page.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import type { Report } from '../../report/report.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { ensureFileWritable, writeOutputFile } from './output-paths.js';

/** The bundled browser script of the timeline. */
const TIMELINE_SCRIPT = join(PACKAGE_ROOT, 'dist', 'timeline.js');

export interface HtmlFlags {
  html?: string;
}

export const HTML_OPTION = [
  '--html <file>',
  'also write an HTML report: with a timeline for one history, or an overview for several',
] as const;

/**
 * Collects reports and writes the `--html` file at the end: a full report for one history, or an overview for several.
 */
export interface HtmlWriter {
  add(report: Report, history: History | undefined): void;
  /** `summary` is HTML about all runs together. It goes directly below the headline. */
  write(summary?: string): void;
}

/** Throws UsageError at once if the file cannot be written. */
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
      if (deriveReportOutcome(report).kind === 'pass') passed++;
    },
    write(summary = '') {
      if (file === undefined) return;
      const page = single ?? renderOverviewPage(entries, passed);
      writeOutputFile(
        '--html',
        file,
        page.replace('<main>', (tag) => tag + summary),
      );
    },
  };
}

/** Writes the HTML report of a history, or of one violation. `flag` names the option in error messages. */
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
