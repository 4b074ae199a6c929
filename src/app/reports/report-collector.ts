import type { History } from '../../history/history.js';
import { type ExcuseTest, renderJunit, type SkippedSuite } from '../../report/ci/junit.js';
import { renderCsv, renderMarkdown } from '../../report/ci/tables.js';
import type { Report } from '../../report/report.js';
import type { RequirementResult } from '../../report/requirements.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { exitCodeOf } from '../exit-code.js';
import { createHtmlWriter, type HtmlWriteOptions } from './html-file.js';
import { writeMarkdownFile } from './output-kinds.js';
import { writeOutputFile } from './output-paths.js';

/** The paths of the requested report files. */
export type ReportFiles = Partial<Record<'junit' | 'csv' | 'markdown' | 'html', string | undefined>>;

/** What a command adds to the files. */
export interface ReportExtras {
  /** Goes below the Markdown table. */
  markdown?: string | undefined;
  /** Goes into the JUnit file. */
  skipped?: readonly SkippedSuite[];
  /** The scenarios that the user has left out. They go into the JUnit and CSV files. */
  unselected?: readonly SkippedSuite[];
  /** A result of the command that belongs to no run. It follows the runs in the JUnit, CSV and Markdown files. */
  overall?: Report | undefined;
  /** Keeps the known failures from failing in the JUnit file. */
  isExcused?: ExcuseTest | undefined;
  /** Go into the JUnit and HTML files. */
  requirements?: readonly RequirementResult[] | undefined;
  /** Returns the name under which a requirement lists a run that has broken it. The default is that of the run's file. */
  nameOf?(report: Report): string;
  html?: HtmlWriteOptions;
}

/** Collects the reports of a command, and writes them in every requested format. It keeps no history but the first. */
export interface ReportCollector {
  reports: readonly Report[];
  /** The exit code of each report. */
  codes: readonly number[];
  /** Whether `add` needs the history of every run, as only the HTML report does. */
  needsHistories: boolean;
  add(report: Report, history: History | undefined, code?: number): void;
  renderMarkdown(extras?: ReportExtras, maxBytes?: number): string;
  write(extras?: ReportExtras): void;
}

export function createReportCollector(files: ReportFiles, isVerbose?: boolean): ReportCollector {
  const htmlWriter = createHtmlWriter(files.html);
  const reports: Report[] = [];
  const codes: number[] = [];
  const failureTexts = new Map<Report, string>();
  const toMarkdown = ({ markdown, overall }: ReportExtras = {}, maxBytes?: number): string =>
    renderMarkdown(reports.concat(overall ?? []), markdown, maxBytes);
  return {
    reports,
    codes,
    needsHistories: files.html !== undefined,
    add(report, history, code = exitCodeOf(report)) {
      htmlWriter.add(report, history);
      if (files.junit !== undefined && report.verdict === 'fail')
        failureTexts.set(report, renderTerminalReport(report, history, { ...PLAIN_LAYOUT, isVerbose }));
      reports.push(report);
      codes.push(code);
    },
    renderMarkdown: toMarkdown,
    write(extras = {}) {
      const { skipped = [], unselected = [] } = extras;
      const all = reports.concat(extras.overall ?? []);
      if (files.junit !== undefined)
        writeOutputFile(
          '--junit',
          files.junit,
          renderJunit(
            all,
            [...skipped, ...unselected],
            (report) => failureTexts.get(report) ?? report.because,
            extras.isExcused,
            extras.requirements,
            extras.nameOf,
          ),
        );
      if (files.csv !== undefined) writeOutputFile('--csv', files.csv, renderCsv(all, unselected));
      if (files.markdown !== undefined) writeMarkdownFile('--markdown', files.markdown, toMarkdown(extras));
      htmlWriter.write({ ...extras.html, requirements: extras.requirements });
    },
  };
}
