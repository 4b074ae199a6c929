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

/** Where two runs come apart, as one sentence. */
export function formatHistoryDifference(
  { participant, equalEvents, rows }: HistoryDifference,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const [first, second] = runs.map(({ history }, i) =>
    rows[i] === undefined ? 'nothing' : describeEvent(history, rows[i]!),
  );
  return `${participant} comes apart after ${pluralize(equalEvents, 'event')} that are the same: first ${first}, and then ${second}`;
}

/** Where two runs come apart as a page: what happened around it, in the one and in the other. */
export function renderDifferencePage(
  difference: HistoryDifference | undefined,
  runs: readonly [NamedHistory, NamedHistory],
): string {
  const names = runs.map(({ name }) => name).join(' and ');
  const summary =
    difference === undefined ? 'Everybody did the same in both.' : `${formatHistoryDifference(difference, runs)}.`;
  const head = `<header><p class="verdict">${difference === undefined ? 'THE SAME' : 'DIFFERENT'}</p><h1>${escapeXml(names)}</h1><p class="because">${escapeXml(summary)}</p></header>`;
  const sections = runs.map(({ name, history }, i) => {
    const row = difference?.rows[i];
    if (difference === undefined) return '';
    const content =
      row === undefined
        ? `<p>${escapeXml(difference.participant)} does nothing more.</p>`
        : renderSequenceDiagram(history, contextRows(history, [row], CONTEXT_EVENTS), new Set([row]));
    return `<section><h2>${escapeXml(name)}</h2>${content}</section>`;
  });
  return renderHtmlDocument(`first difference: ${names}`, [head, '<main>', ...sections, '</main>']);
}

/** Events of the participant that are shown on each side. */
const CONTEXT_EVENTS = 10;
