import type { History } from '../../history/history.js';
import { pluralize } from '../../support/pluralize.js';
import { escapeXml } from '../escape.js';
import type { HistoryDifference } from '../first-difference.js';
import { describeEvent } from '../terminal/event-line.js';
import { contextRows } from '../terminal/event-list.js';
import { renderSequenceDiagram } from './diagram.js';
import { renderHtmlDocument } from './document.js';

export interface NamedHistory {
  name: string;
  history: History;
}

/** Describes the first difference between two histories in one line. */
export function formatHistoryDifference(
  { participant, equalEvents, rows }: HistoryDifference,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const [first, second] = runs.map(({ history }, i) =>
    rows[i] === undefined ? 'no further event' : describeEvent(history, rows[i]!),
  );
  return `${participant} diverges after ${pluralize(equalEvents, 'identical event')}. First history: ${first}. Second history: ${second}`;
}

/** Renders a page that shows the events around the first difference in each history. */
export function renderDifferencePage(
  difference: HistoryDifference | undefined,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const names = runs.map(({ name }) => name).join(' and ');
  const summary =
    difference === undefined
      ? 'Every participant has the same events in both histories.'
      : `${formatHistoryDifference(difference, runs)}.`;
  const head = `<header><p class="verdict">${difference === undefined ? 'IDENTICAL' : 'DIFFERENT'}</p><h1>${escapeXml(names)}</h1><p class="because">${escapeXml(summary)}</p></header>`;
  const sections = runs.map(({ name, history }, i) => {
    const row = difference?.rows[i];
    if (difference === undefined) return '';
    const content =
      row === undefined
        ? `<p>${escapeXml(difference.participant)} has no further events.</p>`
        : renderSequenceDiagram(history, contextRows(history, [row], CONTEXT_EVENTS), new Set([row]));
    return `<section><h2>${escapeXml(name)}</h2>${content}</section>`;
  });
  return renderHtmlDocument(`first difference: ${names}`, [head, '<main>', ...sections, '</main>']);
}

/** How many of the participant's events are shown before and after the difference. */
const CONTEXT_EVENTS = 10;
