import type { History } from '../../history/history.js';
import { escapeXml } from '../escape.js';
import { describeMissedExpectation, type Report, reportOutcome, reportTitle } from '../report.js';
import { firstViolationPerRule } from '../violations.js';
import { renderHtmlDocument } from './document.js';
import { renderChecksSection, renderViolationSection } from './sections.js';

/** Violations of one history that an overview has pictures of. */
const MAX_DIAGRAMS = 3;

/** What one of many verdicts says: a line that opens to its violations and checks. `history`: absent where it could not be read. */
export function renderOverviewEntry(report: Report, history: History | undefined): string {
  const outcome = reportOutcome(report);
  const violations = history === undefined ? [] : firstViolationPerRule(report.checks).slice(0, MAX_DIAGRAMS);
  const isInHeadline = (summary: string) => report.because.includes(summary);
  return [
    `<details class="${outcome}"><summary><b>${outcome}</b> ${escapeXml(reportTitle(report))}`,
    `<span>${escapeXml(describeMissedExpectation(report) ?? report.because)}</span></summary>`,
    ...violations.map((one) =>
      renderViolationSection(history!, one, { isInHeadline: isInHeadline(one.violation.summary), hasTimeline: false }),
    ),
    ...(report.checks.length === 0 ? [] : [renderChecksSection(report)]),
    '</details>',
  ].join('\n');
}

/** Many verdicts as one page. */
export function renderOverviewPage(entries: readonly string[], passed: number): string {
  const title = `${passed} of ${entries.length} pass`;
  return renderHtmlDocument(title, [`<header><p class="verdict">${title}</p></header><main>`, ...entries, '</main>']);
}
