import type { Verdict } from '../../../checkers/core/verdict.js';
import type { History } from '../../history/history.js';
import { pluralize } from '../../support/pluralize.js';
import { escapeXml } from '../escape.js';
import { formatCounter } from '../format.js';
import type { Report } from '../report.js';
import { explainUnknown, formatUncheckedRules } from '../terminal/check-table.js';
import { EVIDENCE_SOURCES, violationContext } from '../terminal/event-list.js';
import { countViolations, type NumberedViolation } from '../violations.js';
import { renderSequenceDiagram } from './diagram.js';

/**
 * Renders a violation with its steps and diagram. If `isInHeadline` is set, the summary is not repeated. If
 * `hasTimeline` is set, event numbers link to the timeline.
 */
export function renderViolationSection(
  history: History,
  { checker, violation }: NumberedViolation,
  { isInHeadline, hasTimeline }: { isInHeadline: boolean; hasTimeline: boolean },
): string {
  const linkTo = (row: number) => (hasTimeline ? `<a href="#e${row}">#${row}</a>` : `#${row}`);
  const { rows, witness } = violationContext(history, violation);
  const steps = violation.steps.map(({ why, events }) => {
    const links = events.length === 0 ? '' : ` <small>${events.map(linkTo).join(', ')}</small>`;
    return `<li>${escapeXml(why)}${links}</li>`;
  });
  return [
    `<section><h2>${isInHeadline ? 'Evidence' : escapeXml(violation.summary)}</h2>`,
    `<p class="rule">${escapeXml(`${checker}/${violation.rule}`)}, based on ${EVIDENCE_SOURCES[violation.vantage] ?? 'the history'}</p>`,
    `<ol class="steps">${steps.join('')}</ol>`,
    rows.length === 0 ? '' : renderSequenceDiagram(history, rows, witness),
    '</section>',
  ].join('\n');
}

export function renderChecksSection({ checks, notExercised }: Report): string {
  const rows = checks.map((check) => {
    const status = notExercised.includes(check.checker) ? 'idle' : check.verdict;
    return `<tr class="${status}"><td>${status === 'idle' ? 'not exercised' : status}</td><th>${escapeXml(check.checker)}</th><td>${escapeXml(describeCheck(check))}</td></tr>`;
  });
  return `<section><h2>Checks</h2><table>${rows.join('\n')}</table></section>`;
}

function describeCheck(check: Verdict): string {
  if (check.verdict === 'fail') return pluralize(countViolations(check), 'violation');
  if (check.verdict === 'unknown') return explainUnknown(check);
  const counters = Object.entries(check.coverage.counts).flatMap(([name, n]) =>
    n > 0 ? [formatCounter(n, name)] : [],
  );
  return [counters.join(', '), ...check.coverage.warnings, ...formatUncheckedRules(check.coverage.unjudged)].join('; ');
}
