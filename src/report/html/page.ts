import type { History } from '../../history/history.js';
import { escapeXml, quoteShellWord } from '../escape.js';
import { caveatsOf, describeMissedExpectation, type Report, reportOutcome, reportTitle } from '../report.js';
import { witnessRowsOf } from '../terminal/event-list.js';
import { PLAIN_LAYOUT } from '../terminal/layout.js';
import { formatStatistics } from '../terminal/terminal-report.js';
import { firstViolationPerRule, type NumberedViolation, numberViolations } from '../violations.js';
import { causalPastRows } from './causal-past.js';
import { renderSequenceDiagram } from './diagram.js';
import { renderHtmlDocument } from './document.js';
import { packHistory } from './pack.js';
import { renderChecksSection, renderViolationSection } from './sections.js';

/** Events that a page without violations shows, from the first thing that a client does. */
const FIRST_EVENTS_SHOWN = 30;
/** Violations that are told in full; of the others the sentence. */
const MAX_DETAILED_VIOLATIONS = 20;

/**
 * A judged history as one file that opens anywhere: the verdict, what it says, a picture of each violation, and all that happened to look
 * at closely by `script`; where scripts are blocked, the rest stands. `only`: the number of the one violation that it is about, with what led to it.
 */
export function renderHtmlReport(report: Report, history: History, script: string, violationNumber?: number): string {
  const title = reportTitle(report);
  const all = numberViolations(report.checks).filter(
    ({ number }) => violationNumber === undefined || number === violationNumber,
  );
  const featured = violationNumber === undefined ? firstViolationPerRule(report.checks) : all;
  const detailed = new Set(featured.slice(0, MAX_DETAILED_VIOLATIONS).map(({ number }) => number));
  const others = all.filter(({ number }) => !detailed.has(number)).slice(0, 200);
  const outcome = reportOutcome(report);
  const witness = new Set(featured.flatMap(({ violation }) => [...witnessRowsOf(violation)]));
  const rows =
    violationNumber === undefined
      ? Int32Array.from({ length: history.length }, (_, row) => row)
      : causalPastRows(history, witness);
  const parts = [
    `<header class="${outcome}"><p class="verdict">${outcome.toUpperCase()}</p><h1>${escapeXml(title)}</h1>`,
    `<p class="because">${escapeXml(describeMissedExpectation(report) ?? report.because)}</p>`,
    ...caveatsOf(report).map((caveat) => `<p>${escapeXml(caveat)}</p>`),
    `<p class="where">${escapeXml(`${report.system} ${report.where}, seed ${report.seed}`)}</p></header><main>`,
    ...featured.slice(0, MAX_DETAILED_VIOLATIONS).map((one) =>
      renderViolationSection(history, one, {
        isInHeadline: report.because.includes(one.violation.summary),
        hasTimeline: true,
      }),
    ),
    ...(others.length === 0
      ? []
      : [`<section><h2>More of the same kinds</h2><ul>${others.map(renderViolationItem).join('')}</ul></section>`]),
    ...(featured.length === 0 ? [renderFirstEvents(history)] : []),
    TIMELINE_MARKUP,
    renderChecksSection(report),
    `<section><h2>What happened</h2><pre>${escapeXml(
      formatStatistics(history, PLAIN_LAYOUT)
        .map((one) => one.trim())
        .join('\n'),
    ).replaceAll('&#10;', '\n')}</pre>`,
    `<p>Again: <code>${escapeXml([...report.program, ...report.again].map(quoteShellWord).join(' '))}</code></p></section>`,
    `</main>${packHistory(history, rows, witness)}`,
  ];
  return renderHtmlDocument(`${outcome}: ${title}`, parts, script);
}

/** Shown by the script, which fills it. */
const TIMELINE_MARKUP = `<section id="timeline" hidden><h2>Time line</h2>
<form id="search" role="search">
<label>Who <select id="who"><option>everybody</option></select></label>
<label>What <select id="what"><option>everything</option></select></label>
<label>Text <input id="text" type="search" size="14"></label> <button>Find next</button> <output id="found"></output>
<span class="zoom"><label><input id="even" type="checkbox" checked> evenly spaced</label>
<button type="button" id="farther" aria-label="Farther">−</button> <button type="button" id="nearer" aria-label="Nearer">+</button> <button type="button" id="whole">All</button></span>
</form>
<div class="picture"><canvas id="lanes" tabindex="0" role="img" aria-label="Events by participant, from left to right. The list below says the same."></canvas></div>
<p id="legend"><span class="proof">proves a violation</span> <span class="past">led to the chosen event</span> <span class="future">follows from it</span> <span class="fault">faults at work</span>
<span class="text"></span><span class="faint"></span><span class="line"></span><span class="page"></span> Drag to move, click to choose; arrow keys go on, + and − zoom.</p>
<ol id="events"></ol></section>`;

function renderViolationItem({ checker, violation }: NumberedViolation): string {
  return `<li>${escapeXml(violation.summary)} <small>${escapeXml(`${checker}/${violation.rule}`)}</small></li>`;
}

/** Of a run in which nothing is wrong, how it began. */
function renderFirstEvents(history: History): string {
  const firstInvoke = Math.max(0, history.kind.indexOf(history.kindOf('client', 'invoke')));
  const rows = Array.from(
    { length: Math.min(FIRST_EVENTS_SHOWN, history.length - firstInvoke) },
    (_, i) => firstInvoke + i,
  );
  return rows.length === 0
    ? ''
    : `<section><h2>How it began</h2>${renderSequenceDiagram(history, rows, new Set())}</section>`;
}
