import type { History } from '../../history/history.js';
import { displayWidth, padToWidth, truncateToWidth } from '../../support/text/display-width.js';
import { describeEvent, eventActor } from '../describe-event.js';
import { escapeTerminal } from '../escape.js';
import { hasRealTimes } from '../event-times.js';
import { formatTimestamp } from '../format.js';
import { PLAIN_LAYOUT, type TextLayout } from './layout.js';

/**
 * Formats an event as one line: index, time, actor, description and cause. The line is escaped and cut to the layout's
 * width.
 */
export function formatEventLine(
  history: History,
  row: number,
  { palette, width }: TextLayout = PLAIN_LAYOUT,
  mark = ' ',
): string {
  const { v } = history.kinds[history.kind[row]!]!;
  const index = `#${row}`.padStart(String(history.length).length + 1);
  const time = hasRealTimes(history) ? ` ${formatTimestamp(history.time[row]!).padStart(13)}` : '';
  const actor = padToWidth(eventActor(history, row), actorColumnWidth(history));
  const cause = history.ref[row]! >= 0 ? `  after #${history.ref[row]}` : '';
  const line = `${mark}${index}${time}  ${actor}  `;
  const availableColumns = Math.max(width - displayWidth(line) - cause.length, MIN_DESCRIPTION_COLUMNS);
  const text = `${line.slice(1)}${truncateToWidth(describeEvent(history, row), availableColumns)}`.trimEnd();
  return `${mark}${v === 'fault' || mark !== ' ' ? palette.bold(text) : text}${cause === '' ? '' : palette.dim(cause)}`;
}

/** The description gets at least this many columns, however narrow the terminal is. */
const MIN_DESCRIPTION_COLUMNS = 20;

/** Caches the width of the actor column, which every line needs. */
const actorColumnWidths = new WeakMap<History, number>();

function actorColumnWidth(history: History): number {
  const known = actorColumnWidths.get(history);
  if (known !== undefined) return known;
  const longest = history.participants.reduce((width, name) => Math.max(width, displayWidth(escapeTerminal(name))), 5);
  const width = Math.min(longest + (history.processes.some((p) => p.life > 1) ? 2 : 0), 16);
  actorColumnWidths.set(history, width);
  return width;
}
