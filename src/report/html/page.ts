import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { Violation } from '../../../checkers/base/verdict.js';
import { sortByOccurrence } from '../../../checkers/base/violation-order.js';
import type { CapturedTraffic } from '../../history/exchange.js';
import { createHappensBefore } from '../../history/happens-before.js';
import type { History } from '../../history/history.js';
import { listAllMembers } from '../../history/member-lists.js';
import { rememberHistorySecrets } from '../../history/output-masking.js';
import { traitsOf } from '../../history/traits.js';
import { escapeXml } from '../escape.js';
import { findExplainerJob } from '../explainer.js';
import { groupByCause } from '../explanation/cause-groups.js';
import { explainViolation } from '../explanation/explain.js';
import { kindNameAt } from '../explanation/messages.js';
import { type ExplanationStep, RELEVANCE } from '../explanation/step.js';
import type { NodeLog } from '../node-log.js';
import { renderNodeStates } from '../node-states.js';
import { deriveReportOutcome, OUTCOME_LABELS } from '../outcome.js';
import { caveatsOf, describeOrigin, type Report, reportTitle, rerunCommandOf } from '../report.js';
import { PLAIN_LAYOUT } from '../terminal/layout.js';
import { formatStatistics } from '../terminal/statistics-lines.js';
import {
  describeRuledOutLevels,
  firstViolationPerRule,
  type NumberedViolation,
  numberViolations,
  witnessRowsOf,
} from '../violations.js';
import { renderSequenceDiagram } from './diagram.js';
import { renderHtmlDocument } from './document.js';
import { CHART_SWITCH, KEY_HINTS, PANES_CSS } from './panes.js';
import { findSectionOverlap } from './pictures/critical-sections.js';
import { COPY_SCRIPT, renderCopyButton, renderRerunCommand } from './rerun-command.js';
import { type RunLandmark, renderRunChart } from './run-chart.js';
import { describeOutcome, renderChecksSection, renderSummary, renderViolationSection, ruleNameOf } from './sections.js';
import { renderTimelineSection } from './timeline-section.js';

/** How many events a report without violations shows, starting at the first client operation. */
const FIRST_EVENTS_SHOWN = 30;
/** How many violations get steps and a diagram. The others get only their summary. */
const MAX_DETAILED_VIOLATIONS = 20;
/** How many violations are listed by their summaries, for each rule and after the detailed ones. */
const MAX_LISTED_VIOLATIONS = 50;

/**
 * Renders a report as one self-contained HTML file: the outcome, a chart of the run, a diagram of each violation, and
 * an interactive timeline driven by `script`. Everything but the timeline works without scripts. If `violationNumber`
 * is given, the page contains only that violation and its causal past. `logs` are shown beside the selected event.
 * `summary` is HTML that the command adds, such as a benchmark's figures.
 */
export function renderHtmlReport(
  report: Report,
  history: History,
  script: string,
  violationNumber?: number,
  logs: readonly NodeLog[] = [],
  summary = '',
  traffic?: CapturedTraffic,
): string {
  rememberHistorySecrets(history);
  const all = numberViolations(report.checks).filter(
    ({ number }) => violationNumber === undefined || number === violationNumber,
  );
  const ranked = violationNumber === undefined ? firstViolationPerRule(report.checks) : all;
  // The systems of nodes list their checks from causes to effects, which says more than time does.
  const firsts = history && listAllMembers(history.header).length > 0 ? sortByOccurrence(ranked) : ranked;
  const featured = firsts.map((first) => {
    const repeats = all.filter((one) => one.number !== first.number && ruleNameOf(one) === ruleNameOf(first));
    return { ...first, repeats: repeats.slice(0, MAX_LISTED_VIOLATIONS) };
  });
  const others = featured.slice(MAX_DETAILED_VIOLATIONS, MAX_DETAILED_VIOLATIONS + MAX_LISTED_VIOLATIONS);
  const outcome = deriveReportOutcome(report);
  const groups = groupByCause(history, featured.slice(0, MAX_DETAILED_VIOLATIONS));
  const headline = outcome.kind === 'fail' ? featured[0] : undefined;
  const witness = new Set(featured.flatMap(({ violation }) => [...witnessRowsOf(violation)]));
  const opening = featured[0]?.violation;
  const focus = opening === undefined ? [] : [...opening.events, ...opening.steps.flatMap(({ events }) => events)];
  const isExcerpt = violationNumber !== undefined;
  const rows = isExcerpt ? causalPastRows(history, witness) : Int32Array.from(Array(history.length).keys());
  // Caveats qualify a pass. Above a violation they would only push its evidence down.
  const caveats = caveatsOf(report).map((caveat) => `<p>${escapeXml(caveat)}</p>`);
  const hasNotesSection = headline !== undefined && caveats.length > 0;
  const leading = groups.map(([first]) => first!);
  const explained = groups.map(([first, ...related]) => explainViolation(history, first!, related, logs, traffic));
  const cited = explained.flatMap(({ explanation }) =>
    explanation.steps.flatMap(({ exchange }) => exchange?.index ?? []),
  );
  const openingFault = findOpeningFault(history, explained[0]?.explanation.steps ?? []);
  const focusTime = history.time[openingFault ?? focus.at(-1) ?? 0] ?? 0;
  const renderParts = findExplainerJob(history, 'renderPageParts');
  const added = renderParts?.({
    ...{ history, logs, traffic, report, opening, focusTime },
    leading: leading.map(({ violation }) => violation),
    cited: new Set(cited),
    isExcerpt,
  });
  const overview = `${added?.summary ?? ''}${summary}`;
  const views = [
    ...(overview === '' ? [] : [['summary', added?.summaryName ?? 'Summary']]),
    ['diagram', featured.length === 0 ? 'First events' : 'Diagram'],
    ['timeline', 'Timeline'],
    ...(added?.view ? [[added.view.id, added.view.name]] : []),
    ...(featured.length === 0 ? [] : [['results', hasNotesSection ? 'Checks and notes' : 'Checks']]),
  ];
  const states = violationNumber === undefined ? renderNodeStates(report.nodeStates) : '';
  const results = [
    '<div id="results">',
    groups.length === 0 ? states : '',
    others.length === 0 ? '' : renderOtherViolations(others),
    renderChecksSection(report),
    ...(hasNotesSection ? [`<section id="notes"><h2>Notes</h2>${caveats.join('')}</section>`] : []),
    renderStatistics(report, history),
    '</div>',
  ];
  const parts = [
    `<style>${PANES_CSS}</style>`,
    ...renderVerdict(report, headline?.violation),
    ...(hasNotesSection ? [] : caveats),
    `</header><main class="panes${featured.length === 0 ? ' no-violation' : ''}${violationNumber === undefined ? '' : ' excerpt'}">`,
    // The chart is about the whole run, and the page of one violation lacks most of its events.
    violationNumber === undefined ? renderRunChart(history, report.checks, listLandmarks(history, leading)) : '',
    `<nav id="views" class="pane-bar" aria-label="Views">${views.map(([id, name]) => `<a href="#${id}">${name}</a>`).join('')}${CHART_SWITCH}</nav>`,
    `<p id="explanation-title" class="pane-bar">${featured.length === 0 ? 'Result' : 'Explanation'}</p>`,
    renderViolationLinks(leading),
    overview === '' ? '' : `<div id="summary">${overview}</div>`,
    // Without a violation, the checks are the explanation.
    ...(featured.length === 0 ? results : []),
    '<div id="diagram">',
    ...groups.map(([first, ...related], i) =>
      renderViolationSection(history, first!, {
        isInHeadline: first === headline,
        hasTimeline: true,
        isFirst: i === 0,
        addition: i === 0 ? states : '',
        related,
        explained: explained[i],
        traffic,
      }),
    ),
    featured.length === 0 ? renderFirstEvents(history) : '',
    '</div>',
    renderTimelineSection(history, { rows, witness, focus, openingFault, logs, traffic: added?.traffic }),
    added?.view?.html ?? '',
    ...(featured.length === 0 ? [] : results),
    `</main>${KEY_HINTS}`,
  ];
  return renderHtmlDocument(`${outcome.kind}: ${reportTitle(report)}`, parts, COPY_SCRIPT + script);
}

/** Opens the header, and renders the outcome with its reason. `violation` is the one in the headline. */
function renderVerdict(report: Report, violation: Violation | undefined): string[] {
  const outcome = deriveReportOutcome(report);
  const title = reportTitle(report);
  return [
    `<header class="${outcome.kind}"><div class="top"><p class="verdict">${OUTCOME_LABELS[outcome.kind]}</p><h1 class="title">${escapeXml(title)}</h1>`,
    `<p class="where">${escapeXml(describeOrigin(report))}</p>${renderCopyButton(rerunCommandOf(report), 'Copy rerun command')}</div>`,
    `<p class="because">${renderSummary(violation ?? { summary: describeOutcome(report) })}</p>`,
    ...describeRuledOutLevels(report.checks).map((sentence) => `<p>${escapeXml(sentence)}</p>`),
    ...(report.broken === undefined || report.broken === outcome.summary
      ? []
      : [`<p>The run broke: ${escapeXml(report.broken)}</p>`]),
  ];
}

/** The evidence against members is often a final read, long after the cause. Returns the last fault of the explanation. */
function findOpeningFault(history: History, steps: readonly ExplanationStep[]): number | undefined {
  if (traitsOf(history.header.spec).recordsTestedProcesses) return undefined;
  return steps
    .flatMap(({ events, relevance }) => (relevance > RELEVANCE.none ? events : []))
    .findLast((row) => ['fault begin', 'run lost-reply'].includes(kindNameAt(history, row)));
}

/** Marks each violation for as long as it lasted, or else at its last event, where it has become certain. */
function listLandmarks(history: History, violations: readonly NumberedViolation[]): RunLandmark[] {
  return violations.flatMap((one) => {
    const [event, until] = findSectionOverlap(history, one.violation) ?? [one.violation.events.at(-1)];
    return event === undefined ? [] : { label: ruleNameOf(one), event, until };
  });
}

function renderViolationLinks(violations: readonly NumberedViolation[]): string {
  const links = violations.map((one) => `<a href="#v${one.number}">${escapeXml(ruleNameOf(one))}</a>`);
  return links.length < 2 ? '' : `<nav id="violations" aria-label="Violations">${links.join('')}</nav>`;
}

function renderOtherViolations(others: readonly NumberedViolation[]): string {
  const items = others.map(
    ({ checker, violation }) =>
      `<li>${escapeXml(violation.summary)} <small>${escapeXml(findingIdOf(checker, violation))}</small></li>`,
  );
  return `<section><h2>More violations</h2><ul>${items.join('')}</ul></section>`;
}

function renderStatistics(report: Report, history: History): string {
  const lines = formatStatistics(history, PLAIN_LAYOUT).map((line) => escapeXml(line.trim()));
  return `<section><h2>Statistics</h2><pre>${lines.join('\n')}</pre>\n${renderRerunCommand(rerunCommandOf(report))}</section>`;
}

/** Renders the first events of a run that has no violations. */
function renderFirstEvents(history: History): string {
  const firstInvoke = Math.max(0, history.kind.indexOf(history.kindOf('client', 'invoke')));
  const rows = Array.from(
    { length: Math.min(FIRST_EVENTS_SHOWN, history.length - firstInvoke) },
    (_, i) => firstInvoke + i,
  );
  return rows.length === 0
    ? ''
    : `<section class="first-events"><h2>First events</h2>${renderSequenceDiagram(history, rows, new Set())}</section>`;
}

/** Returns the given events and all events that may have happened before them, in ascending order. */
function causalPastRows(history: History, events: ReadonlySet<number>): Int32Array {
  const { length, process, position, ref, processes } = history;
  const last = Math.max(-1, ...events);
  const known = new Int32Array(processes.length);
  const happensBefore = createHappensBefore(history, 'may');
  for (const row of [...events].sort((a, b) => a - b)) {
    happensBefore.step(row);
    if (process[row]! < 0) continue;
    for (const [p, count] of happensBefore.vector(process[row]!).entries()) known[p] = Math.max(known[p]!, count);
  }
  const isPast = Uint8Array.from({ length }, (_, row) =>
    Number(events.has(row) || (row <= last && position[row]! >= 0 && position[row]! < known[process[row]!]!)),
  );
  // Events outside program order, such as deliveries, are included if they have no cause or their cause is included.
  return Int32Array.from(Array(length).keys()).filter(
    (row) => isPast[row] === 1 || (row <= last && position[row]! < 0 && (ref[row]! < 0 || isPast[ref[row]!] === 1)),
  );
}
