import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { Verdict, Violation } from '../../../checkers/base/verdict.js';
import type { CapturedTraffic } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import { escapeXml } from '../escape.js';
import { explainViolation } from '../explanation/explain.js';
import { kindNameAt } from '../explanation/messages.js';
import { formatCounter } from '../format.js';
import { deriveReportOutcome } from '../outcome.js';
import type { Report } from '../report.js';
import { explainUnknown, formatCheckName, formatUncheckedRules } from '../terminal/check-table.js';
import { EVIDENCE_SOURCES } from '../terminal/event-list.js';
import { countViolations, type NumberedViolation, stepsInTimeOrder, witnessRowsOf } from '../violations.js';
import { renderSequenceDiagram } from './diagram.js';
import { renderViolationPicture } from './pictures/picture.js';
import { renderCauseSteps } from './story/cause-steps.js';

/** A further violation of a rule links to this many events of its last step. */
const MAX_REPEAT_LINKS = 2;

/**
 * Renders a violation with its steps, its picture and its diagram. If `isInHeadline` is set, the summary is not
 * repeated. If `hasTimeline` is set, event numbers link to the timeline. `related` are violations with the same cause,
 * which share the diagram.
 */
export function renderViolationSection(history: History, entry: FeaturedViolation, options: SectionOptions): string {
  const { violation, number } = entry;
  const { isInHeadline, hasTimeline, related = [], traffic } = options;
  // An address without a violation means the first.
  const prefix = options.isFirst === false ? `v${number}/` : '';
  const linkTo = (row: number) => (hasTimeline ? `<a href="#${prefix}e${row}">#${row}</a>` : `#${row}`);
  const explained = options.explained ?? explainViolation(history, entry, related);
  const { rows: selected, ...story } = explained.story;
  const lostReplies = explained.explanation.steps
    .flatMap(({ events }) => events)
    .filter((row) => kindNameAt(history, row) === 'run lost-reply');
  const rows = [...new Set([...selected, ...lostReplies])];
  const pictures = [entry, ...related].map((one) => renderViolationPicture(history, one.violation, one.checker));
  const picture = pictures.find((one) => one !== undefined);
  const steps = stepsInTimeOrder(violation);
  const exchanges = explained.explanation.steps.filter(({ kind }) => kind === 'exchange');
  const diagram =
    rows.length + exchanges.length === 0
      ? ''
      : renderSequenceDiagram(history, rows, witnessRowsOf(violation), { ...story, steps, exchanges, traffic });
  const relatedItems = related.map((one, i) => {
    const ownPicture = pictures[i + 1] === picture ? '' : (pictures[i + 1] ?? '');
    const evidence = `${renderEvidence(one, linkTo)}${ownPicture}`;
    const count = (one.more ?? 0) === 0 ? '' : ` (${formatThousands(one.more! + 1)} times)`;
    const summary = `${escapeXml(one.violation.summary)} <small>${escapeXml(ruleNameOf(one))}${count}</small>`;
    return `<details id="v${one.number}"><summary>${summary}</summary>${evidence}</details>`;
  });
  return [
    `<section id="v${number}" class="violation${isInHeadline ? ' first' : ''}">`,
    `<div class="story${diagram === '' ? '' : ' beside'}${picture === undefined ? '' : ' illustrated'}"><div class="explanation">`,
    isInHeadline ? '' : `<h2>${renderSummary(violation)}</h2>`,
    renderEvidence(entry, linkTo),
    picture ?? '',
    renderCauseSteps(explained.explanation.steps, linkTo),
    options.addition ?? '',
    related.length === 0 ? '' : `<h3>Probably the same cause</h3><div class="related">${relatedItems.join('')}</div>`,
    `</div>${diagram}</div></section>`,
  ].join('\n');
}

/** The first violation of a rule. */
export interface FeaturedViolation extends NumberedViolation {
  /** How often the rule was violated again. */
  more?: number;
  /** The repeats that the check lists. */
  repeats?: readonly NumberedViolation[];
}

interface SectionOptions {
  isInHeadline: boolean;
  hasTimeline: boolean;
  /** False if the page has another violation before it. */
  isFirst?: boolean;
  /** HTML that follows the steps. */
  addition?: string;
  related?: readonly FeaturedViolation[];
  /** By default it is explained from the history alone. */
  explained?: ReturnType<typeof explainViolation> | undefined;
  traffic?: CapturedTraffic | undefined;
}

/** Renders a violation's rule, its steps and the count of its repeats. */
function renderEvidence(entry: FeaturedViolation, linkTo: (row: number) => string): string {
  const { violation, more = 0, repeats = [] } = entry;
  const steps = stepsInTimeOrder(violation).map(({ why, events }) => {
    const links = events.length === 0 ? '' : ` <small>${events.map(linkTo).join(', ')}</small>`;
    return `<li>${escapeXml(why)}${links}</li>`;
  });
  const count = `${pluralize(more, 'more violation')} of this rule`;
  const items = repeats
    .map(({ violation: repeat }) => {
      const events = stepsInTimeOrder(repeat).at(-1)?.events.slice(0, MAX_REPEAT_LINKS) ?? [];
      return `<li>${escapeXml(repeat.summary)} <small>${events.map(linkTo).join(', ')}</small></li>`;
    })
    .join('');
  return [
    `<p class="rule">${escapeXml(ruleNameOf(entry))}, based on ${EVIDENCE_SOURCES[violation.vantage] ?? 'the history'}</p>`,
    `<ol class="steps">${steps.join('')}</ol>`,
    more > 0 && items === '' ? `<p class="rule">${count}</p>` : '',
    items === '' ? '' : `<details class="repeats"><summary>${count}</summary><ul>${items}</ul></details>`,
  ].join('');
}

/** Returns a violation's rule as `checker/rule`, with the name of an invariant. */
export function ruleNameOf({ checker, violation }: NumberedViolation): string {
  return findingIdOf(checker, violation);
}

/** Renders a violation's summary with its cause, if it names one, set apart. */
export function renderSummary({ summary, cause }: Pick<Violation, 'summary' | 'cause'>): string {
  if (cause === undefined || cause.offset >= summary.length) return escapeXml(summary);
  return `${escapeXml(summary.slice(0, cause.offset))}<span class="cause">${escapeXml(summary.slice(cause.offset))}</span>`;
}

/** Returns the reason for a report's outcome. A pass names its isolation level, which may be weaker than the checker's name. */
export function describeOutcome(report: Report): string {
  const { kind, summary } = deriveReportOutcome(report);
  const passed = report.checks.filter(({ verdict }) => verdict === 'pass');
  if (kind !== 'pass' || !passed.some(({ options }) => typeof options.level === 'string')) return summary;
  const others = report.checks.filter(({ verdict }) => verdict === 'unknown').map(({ checker }) => checker);
  const names = passed.map(({ checker, options: { level } }) => (level ? `the check for ${level}` : checker));
  return `${names.join(', ')} passed${others.length === 0 ? '' : `; not decided: ${others.join(', ')}`}`;
}

export function renderChecksSection({ checks, notExercised }: Report): string {
  const rows = checks.map((check) => {
    const status = notExercised.includes(check.checker) ? 'idle' : check.verdict;
    return `<tr class="${status}"><td>${status === 'idle' ? 'not exercised' : status}</td><th>${escapeXml(formatCheckName(check))}</th><td>${escapeXml(describeCheck(check))}</td></tr>`;
  });
  return `<section id="checks"><h2>Checks</h2><table>${rows.join('\n')}</table></section>`;
}

function describeCheck(check: Verdict): string {
  if (check.verdict === 'fail') return pluralize(countViolations(check), 'violation');
  if (check.verdict === 'unknown') return explainUnknown(check);
  const counters = Object.entries(check.coverage.counts).flatMap(([name, n]) =>
    n > 0 ? [formatCounter(n, name)] : [],
  );
  return [counters.join(', '), ...check.coverage.warnings, ...formatUncheckedRules(check.coverage.unjudged)].join('; ');
}
