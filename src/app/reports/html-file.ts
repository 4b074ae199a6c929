import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CapturedTraffic } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import {
  createOverviewEntry,
  type OverviewEntry,
  overviewGroupKey,
  renderOverviewDetails,
} from '../../report/html/overview-entry.js';
import { groupOverviewEntries, type Overview } from '../../report/html/overview-groups.js';
import { renderOverviewPage } from '../../report/html/overview-page.js';
import { renderHtmlReport } from '../../report/html/page.js';
import { renderRequirementSections } from '../../report/html/requirement-list.js';
import type { NodeLog } from '../../report/node-log.js';
import type { Report } from '../../report/report.js';
import type { RequirementResult } from '../../report/requirements.js';
import { isStream } from '../../support/files/replace-file.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { pluralize } from '../../support/text/pluralize.js';
import { readFailedRequirements } from './failed-requirements.js';
import { readNodeLogs, readTraffic } from './node-logs.js';
import { writeOutputFile } from './output-paths.js';
import { openPageFolder } from './page-folder.js';

/** The bundled browser script of the timeline. */
const TIMELINE_SCRIPT = join(PACKAGE_ROOT, 'dist', 'timeline.js');

/**
 * Collects reports and writes the `--html` file at the end: a full report for one history, or an overview for several.
 * The pages to which an overview links are written as the reports arrive, so that no history is kept in memory.
 */
export interface HtmlWriter {
  add(report: Report, history: History | undefined): void;
  /** A second call replaces the file, unless it is a stream. */
  write(options?: HtmlWriteOptions): void;
}

export interface HtmlWriteOptions {
  /** True if several runs were planned. They get an overview even if only one of them ended. */
  isOverview?: boolean;
  /** HTML about all runs together. */
  summary?: string | undefined;
  /** Those that have failed come first on the page. */
  requirements?: readonly RequirementResult[] | undefined;
  /** What was tested. It is shown below the headline. */
  subject?: string;
  /** What the overview counts. The default is `run`. */
  noun?: string;
  /** What to fix next: a run that was added, or else an explanation. */
  next?: Report | string | undefined;
  /** Replaces the usual headline and grouping of the overview. */
  arrange?(entries: readonly OverviewEntry[], addPage: PageAdder): Overview;
}

/** Writes the page of a run that was not saved. Returns its URL, or undefined if the overview can have no pages. */
export type PageAdder = (
  report: Report,
  history: History,
  logs: readonly NodeLog[],
  traffic?: CapturedTraffic,
) => string | undefined;

/** Beyond these sizes in characters, only the first runs of each group get details in the overview, or a page. */
const MAX_DETAILS_SIZE = 4e6;
const MAX_PAGES_SIZE = 250e6;
const FIRST_RUNS_OF_GROUP = 3;

export function createHtmlWriter(file: string | undefined): HtmlWriter {
  if (file === undefined) return { add() {}, write() {} };
  const overview = createOverviewBuilder(file);
  let canBeSingle = true;
  let isWritten = false;
  let single: [Report, History] | undefined;
  return {
    add(report, history) {
      if (single !== undefined) overview.add(...single);
      single = canBeSingle && history !== undefined ? [report, history] : undefined;
      if (single === undefined) overview.add(report, history);
      canBeSingle = false;
    },
    write(options = {}) {
      if (isWritten && isStream(file)) return;
      isWritten = true;
      if (single !== undefined && options.isOverview === true) {
        overview.add(...single);
        single = undefined;
      }
      const page =
        single === undefined
          ? overview.render(options)
          : renderPage(...single, undefined, renderSingleSummary(options));
      writeOutputFile('--html', file, page);
    },
  };
}

/** The only run of a suite is the page itself, so its requirements need no links. */
function renderSingleSummary({ requirements = [], summary = '' }: HtmlWriteOptions): string {
  const sections = renderRequirementSections(readFailedRequirements(requirements), () => undefined);
  return [...sections.map(({ html }) => html), summary].join('');
}

function createOverviewBuilder(file: string) {
  // A browser finds no folder beside a stream.
  const pages = isStream(file) ? undefined : openPageFolder(file);
  const entries: OverviewEntry[] = [];
  const entryOf = new WeakMap<Report, OverviewEntry>();
  const groupSizes = new Map<string, number>();
  let detailsSize = 0;
  let pagesSize = 0;
  let omittedPages = 0;

  function add(report: Report, history: History | undefined): void {
    const entry = createOverviewEntry(report);
    entries.push(entry);
    entryOf.set(report, entry);
    const key = overviewGroupKey(entry);
    groupSizes.set(key, (groupSizes.get(key) ?? 0) + 1);
    const isAmongFirst = groupSizes.get(key)! <= FIRST_RUNS_OF_GROUP;
    if (isAmongFirst || detailsSize < MAX_DETAILS_SIZE) {
      entry.details = renderOverviewDetails(report, history);
      detailsSize += entry.details.length;
    }
    if ((entry.kind === 'pass' && !entry.warnings?.length) || history === undefined || pages === undefined) return;
    if (isAmongFirst || pagesSize < MAX_PAGES_SIZE) {
      const page = renderPage(report, history);
      pagesSize += page.length;
      entry.link = pages.add(page);
    } else omittedPages++;
  }

  function render({ summary, requirements = [], subject, noun = 'run', next, arrange }: HtmlWriteOptions): string {
    pages?.removeOldPages();
    const addPage: PageAdder = (report, history, logs, traffic) =>
      pages?.add(
        renderHtmlReport(report, history, readFileSync(TIMELINE_SCRIPT, 'utf8'), undefined, logs, '', traffic),
      );
    const overview = arrange?.(entries, addPage) ?? groupOverviewEntries(entries, noun);
    const omitted = `To save space, no page was written for ${pluralize(omittedPages, noun)}. Add --html to the command in a row to get its page.`;
    const notes = [subject ?? [], ...overview.notes, pages?.problem() ?? [], omittedPages === 0 ? [] : omitted].flat();
    const run = typeof next === 'object' ? entryOf.get(next) : undefined;
    const fix = typeof next === 'string' ? { text: next } : run && { cause: run.rule, row: run };
    return renderOverviewPage(
      { subject, fix, requirements: readFailedRequirements(requirements), ...overview, notes },
      summary,
    );
  }

  return { add, render };
}

function renderPage(report: Report, history: History, violationNumber?: number, summary?: string): string {
  // The page of one violation is an excerpt for sharing, so it leaves the logs out.
  const logs = violationNumber === undefined ? readNodeLogs(report.history, history) : [];
  return renderHtmlReport(
    report,
    history,
    readFileSync(TIMELINE_SCRIPT, 'utf8'),
    violationNumber,
    logs,
    summary,
    readTraffic(report.history, history),
  );
}

/** Writes the HTML report of a history, or of one violation. `flag` names the option in error messages. */
export function writeHtmlReport(
  flag: string,
  file: string,
  report: Report,
  history: History,
  violationNumber?: number,
): void {
  writeOutputFile(flag, file, renderPage(report, history, violationNumber));
}
