import type { History } from '../../history/history.js';
import { pluralize } from '../../support/text/pluralize.js';
import { describeEvent } from '../describe-event.js';
import { escapeXml } from '../escape.js';
import type { HistoryDifference } from '../first-difference.js';
import { shownBodyTextOf } from '../shown-body.js';
import { contextRows } from '../terminal/event-list.js';
import { renderSequenceDiagram } from './diagram.js';
import { renderHtmlDocument } from './document.js';

export interface NamedHistory {
  name: string;
  history: History;
}

/** Describes the first difference between two histories in one line. */
export function formatHistoryDifference(
  difference: HistoryDifference,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const [first, second] = describeNextEvents(difference, runs);
  return `${describeDivergence(difference)}. First history: ${first}. Second history: ${second}`;
}

function describeDivergence({ participant, equalEvents }: HistoryDifference): string {
  return `${participant} diverges after ${pluralize(equalEvents, 'identical event')}`;
}

function describeNextEvents({ rows }: HistoryDifference, runs: readonly NamedHistory[]): string[] {
  return runs.map(({ history }, i) => (rows[i] === undefined ? 'no further event' : describeEvent(history, rows[i])));
}

/** Renders a page that shows the events around the first difference in each history, side by side. */
export function renderDifferencePage(
  difference: HistoryDifference | undefined,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const names = runs.map(({ name }) => name).join(' and ');
  const title = `first difference: ${names}`;
  if (difference === undefined)
    return renderHtmlDocument(title, [
      renderHeader('IDENTICAL', `Every participant has the same events in both histories, ${names}.`),
    ]);
  const described = describeNextEvents(difference, runs);
  // A description shortens long values, which may hide the difference.
  const events =
    described[0] === described[1]
      ? runs.map(({ history }, i) => shownBodyTextOf(history, difference.rows[i]!))
      : described;
  const sections = runs.map(({ name, history }, i) => {
    const row = difference.rows[i];
    return [
      `<section><h2>${i === 0 ? 'First' : 'Second'} history <small>${escapeXml(name)}</small></h2>`,
      `<pre>${markDifference(events[i]!, events[1 - i]!)}</pre>`,
      row === undefined
        ? '<div></div>'
        : renderSequenceDiagram(history, contextRows(history, [row], CONTEXT_EVENTS), new Set([row])),
      '</section>',
    ].join('\n');
  });
  return renderHtmlDocument(title, [
    `<style>${DIFFERENCE_CSS}</style>`,
    renderHeader('DIFFERENT', `${describeDivergence(difference)}. Its next event in each history is shown below.`),
    '<main class="sides">',
    ...sections,
    '</main>',
  ]);
}

function renderHeader(verdict: string, summary: string): string {
  return `<header><p class="verdict">${verdict}</p><p class="because">${escapeXml(summary)}</p></header>`;
}

/** Renders `text` with a mark on the words between the beginning and the end that it shares with `other`. */
function markDifference(text: string, other: string): string {
  const words = splitWords(text);
  const otherWords = splitWords(other);
  const shortest = Math.min(words.length, otherWords.length);
  let before = 0;
  let after = 0;
  while (before < shortest && words[before] === otherWords[before]) before++;
  while (before + after < shortest && words.at(-1 - after) === otherWords.at(-1 - after)) after++;
  const part = (from: number, to?: number) => escapeXml(words.slice(from, to).join(''));
  const end = words.length - after;
  return `${part(0, before)}<mark>${part(before, end)}</mark>${part(end)}`;
}

function splitWords(text: string): string[] {
  return text.match(/\w+|\W/gu) ?? [];
}

const DIFFERENCE_CSS = `
.sides h2 small { display: block; font-size: 13px; font-weight: 400; } .sides section { margin-top: 1.2rem; }
.sides section > pre { margin: .3rem 0 .8rem; padding: .5rem; background: var(--panel); } mark { background: var(--bad-tint); color: var(--bad); font-weight: 700; outline: 1px solid; } mark:empty { outline: 0; }
@media (min-width: 64rem) { .sides { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); column-gap: 2rem; } .sides section { display: grid; grid-row: span 3; grid-template-rows: subgrid; } }
`;

/** How many of the participant's events are shown before and after the difference. */
const CONTEXT_EVENTS = 10;
