import { escapeXml } from '../../../report/escape.js';
import type { NodeCounters } from '../../courses/counters/node-counters.js';
import { formatNodeCounters } from '../../courses/counters/table.js';

/** The number of monospace characters that fit in the page's width. */
const PAGE_COLUMNS = 130;

/** Renders the counter table as a section of a report page. */
export function renderCountersSection(counters: readonly NodeCounters[]): string {
  const table = formatNodeCounters(counters, PAGE_COLUMNS).map(escapeXml).join('\n');
  return `<section><h2>Counters per node</h2><pre class="counters">${table}</pre></section>`;
}
