import type { History } from '../../history/history.js';
import { escapeXml } from '../escape.js';
import { formatTimestamp } from '../format.js';
import { describeEvent, eventActor } from '../terminal/event-line.js';
import { clientsFirst } from './lane-order.js';

/** Vertical distance between events, in pixels. */
const ROW_HEIGHT = 26;

/**
 * Renders events as a sequence diagram: one lane per participant, time from top to bottom, messages as arrows, and a
 * line of text beside each event. Witness events are highlighted. The diagram is plain HTML and SVG, because CI servers
 * block scripts.
 */
export function renderSequenceDiagram(history: History, rows: readonly number[], witness: ReadonlySet<number>): string {
  const lanes = [...new Set(rows.flatMap((row) => laneOf(history, row) ?? []))].sort(
    clientsFirst(history.header.nodes),
  );
  // With few lanes there is room for longer names.
  const laneWidth = lanes.length <= 6 ? 58 : 34;
  const positions = new Map(rows.map((row, i) => [row, i]));
  const x = (lane: string) => laneWidth / 2 + lanes.indexOf(lane) * laneWidth;
  const y = (row: number) => ROW_HEIGHT / 2 + positions.get(row)! * ROW_HEIGHT;
  const [width, height] = [lanes.length * laneWidth, rows.length * ROW_HEIGHT];

  const marks = rows.flatMap((row) => {
    const lane = laneOf(history, row);
    if (lane === undefined) return [];
    const sent = history.ref[row]!;
    const from = positions.has(sent) ? laneOf(history, sent) : undefined;
    const { v, k } = history.kinds[history.kind[row]!]!;
    const isArrival = v === 'relay' && k !== 'send' && from !== undefined && from !== lane;
    const isLost = isArrival && k !== 'deliver';
    const kind = witness.has(row) ? ' class="witness"' : '';
    const arrow = isArrival
      ? `<line x1="${x(from)}" y1="${y(sent)}" x2="${x(lane)}" y2="${y(row)}"${kind}${isLost ? ' stroke-dasharray="4 4"' : ' marker-end="url(#tip)"'}/>`
      : '';
    return [`${arrow}<circle cx="${x(lane)}" cy="${y(row)}" r="${witness.has(row) ? 5 : 3}"${kind}/>`];
  });
  const lifelines = lanes.map((lane) => `<line class="lane" x1="${x(lane)}" y1="0" x2="${x(lane)}" y2="${height}"/>`);
  const headings = lanes.map((lane) => `<span style="width:${laneWidth}px">${escapeXml(lane)}</span>`);
  return [
    '<div class="diagram">',
    `<div class="lanes" style="width:${width}px">${headings.join('')}</div><div></div>`,
    `<svg width="${width}" height="${height}" aria-hidden="true">${lifelines.join('')}${marks.join('')}</svg>`,
    `<ol>${rows.map((row) => `<li${witness.has(row) ? ' class="witness"' : ''}>${renderEventText(history, row)}</li>`).join('')}</ol>`,
    '</div>',
  ].join('\n');
}

function renderEventText(history: History, row: number): string {
  const what = escapeXml(describeEvent(history, row));
  const when = formatTimestamp(history.time[row]!);
  return `<small>#${row} ${when}</small> <b>${escapeXml(eventActor(history, row))}</b> <span title="${what}">${what}</span>`;
}

function laneOf(history: History, row: number): string | undefined {
  return history.processes[history.process[row]!]?.participant;
}
