import type { History } from '../../history/history.js';
import { escapeXml } from '../escape.js';
import { deriveReportOutcome, OUTCOME_LABELS } from '../outcome.js';
import { type Report, reportTitle } from '../report.js';
import { firstViolationPerRule } from '../violations.js';
import { renderHtmlDocument } from './document.js';
import { renderChecksSection, renderViolationSection } from './sections.js';

/** The most violation diagrams that the overview shows per history. */
const MAX_DIAGRAMS = 3;

/**
 * Renders one report as a line that expands to its violations and checks. `history` is undefined if it could not be
 * read.
 */
export function renderOverviewEntry(report: Report, history: History | undefined): string {
  const outcome = deriveReportOutcome(report);
  const violations = history === undefined ? [] : firstViolationPerRule(report.checks).slice(0, MAX_DIAGRAMS);
  const isInHeadline = (summary: string) => outcome.summary.includes(summary);
  return [
    `<details class="${outcome.kind}"><summary><b>${OUTCOME_LABELS[outcome.kind]}</b> ${escapeXml(reportTitle(report))}`,
    `<span>${escapeXml(outcome.summary)}</span></summary>`,
    ...violations.map((one) =>
      renderViolationSection(history!, one, { isInHeadline: isInHeadline(one.violation.summary), hasTimeline: false }),
    ),
    ...(report.checks.length === 0 ? [] : [renderChecksSection(report)]),
    '</details>',
  ].join('\n');
}

/** Renders the entries of several reports as one page. */
export function renderOverviewPage(entries: readonly string[], passed: number): string {
  const title = `${passed} of ${entries.length} passed`;
  return renderHtmlDocument(title, [`<header><p class="verdict">${title}</p></header><main>`, ...entries, '</main>']);
}
