import { findFaultKind } from '../../../history/fault-kinds.js';
import type { History } from '../../../history/history.js';
import type { DiagramArrow, DiagramRow } from '../../explanation/diagram-rows.js';
import type { FaultSpan } from '../../explanation/faults.js';
import { kindNameAt, participantAt } from '../../explanation/messages.js';

/** The vertical position of arrows and dots in a line, in pixels. */
const MIDDLE = 11;
/** The usual width of a lane in pixels, from which the angle of a slanted arrow's head is estimated. */
const LANE_WIDTH = 48;
/** How many faults of the network get a stripe of their own. */
const MAX_STRIPES = 3;

/** The mark at the end of an arrow that points right: a head, a hollow head, two bars or a cross. */
const TIPS: Readonly<Record<DiagramArrow['outcome'], string>> = {
  delivered: 'M0 0L-8 -4V4z',
  late: 'M0 0L-8 -4V4z',
  undelivered: 'M0 0L-8 -4V4z',
  held: 'M-7 -5V5M-3 -5V5',
  lost: 'M-4 -4L4 4M-4 4L4 -4',
};

export interface DiagramLayout {
  lines: readonly DiagramRow[];
  lanes: readonly string[];
  /** The faults whose beginnings have a line. */
  spans: readonly FaultSpan[];
  /** The indexes of the lines that are part of the violation. */
  witnessLines: ReadonlySet<number>;
}

/** Draws one line's slice of the lanes. Positions are percentages, so the drawing fits any width and line height. */
export function renderLineMarks(history: History, layout: DiagramLayout, index: number, steps: number[]): string {
  const { lines, lanes, witnessLines } = layout;
  const { row, arrows } = lines[index]!;
  const lifelines = lanes.map((_, i) => `<line class="lane" x1="${x(lanes, i)}" x2="${x(lanes, i)}" y2="100%"/>`);
  const slices = lines.slice(0, index + 1).flatMap((line, i) =>
    line.arrows
      .filter(({ linesCrossed = 0 }) => i + linesCrossed >= index)
      .map((arrow) => {
        const classes = `${arrow.outcome} ${witnessLines.has(i) ? 'proof' : 'context'}`;
        return `<g class="${classes}">${renderArrowSlice(lanes, arrow, index - i)}</g>`;
      }),
  );
  const origin = lanes.indexOf(arrows[0]?.from ?? participantAt(history, row) ?? '');
  const dot = origin < 0 ? '' : `<circle cx="${x(lanes, origin)}" cy="${MIDDLE}" r="3"/>`;
  const toward = arrows.length === 0 ? 0 : Math.sign(lanes.indexOf(arrows[0]!.to) - origin) * 0.3;
  const left = origin < 0 ? '50%' : x(lanes, origin + toward);
  const badge = steps.length === 0 ? '' : `<i class="step" style="left:${left}">${formatStepNumbers(steps)}</i>`;
  const marks = [
    ...renderBands(layout, index),
    ...renderOperations(history, layout, index),
    ...lifelines,
    ...slices,
    dot,
  ];
  return `<svg aria-hidden="true">${marks.join('')}</svg>${badge}`;
}

function x(lanes: readonly string[], lane: number): string {
  return `${(((lane + 0.5) / lanes.length) * 100).toFixed(1)}%`;
}

function formatStepNumbers(steps: readonly number[]): string {
  if (steps.length <= 2) return steps.join(',');
  return steps.at(-1)! - steps[0]! === steps.length - 1 ? `${steps[0]}–${steps.at(-1)}` : `${steps[0]},${steps[1]}…`;
}

/** A band starts in the middle of the line that announces its fault, and stops in the middle of the line that ends it. */
function renderBands({ lines, lanes, spans }: DiagramLayout, index: number): string[] {
  const { at, events } = lines[index]!;
  const stripes = spans.filter(
    ({ name }) => name !== 'down' && name !== 'pause' && findFaultKind(name)?.stops !== 'kill',
  );
  return spans.flatMap((span) => {
    const begins = events.includes(span.begin);
    const ends = events.includes(span.end);
    if (!begins && !ends && !(span.begin < at && at < span.end)) return [];
    const draw = (name: string, at: string | number) => renderBar(name, at, begins, ends);
    if (stripes.includes(span)) return [draw('active', (stripes.indexOf(span) % MAX_STRIPES) * 4 + 1.5)];
    return span.nodes
      .filter((node) => lanes.includes(node))
      .map((node) => draw(span.name === 'pause' ? 'pause' : 'down', x(lanes, lanes.indexOf(node))));
  });
}

/** Draws a bar from each invocation that has a line of its own to its completion, to show which operations overlap. */
function renderOperations(history: History, { lines, lanes }: DiagramLayout, index: number): string[] {
  return lines.slice(index).flatMap(({ row, kind }, offset) => {
    if (kind !== 'event' || !kindNameAt(history, row).startsWith('client ')) return [];
    const start = lines.findIndex((line) => line.row === history.ref[row]);
    if (start < 0 || start > index) return [];
    return [
      renderBar('operation', x(lanes, lanes.indexOf(participantAt(history, row)!)), start === index, offset === 0),
    ];
  });
}

function renderBar(name: string, at: string | number, begins: boolean, ends: boolean): string {
  return `<line class="${name}" x1="${at}" x2="${at}" y1="${begins ? MIDDLE : 0}" y2="${ends ? MIDDLE : '100%'}"/>`;
}

/** Draws the part of an arrow that lies `offset` lines below its start. A slanted arrow ends between two lines. */
function renderArrowSlice(lanes: readonly string[], arrow: DiagramArrow, offset: number): string {
  const { from, to, outcome, linesCrossed = 0 } = arrow;
  const start = lanes.indexOf(from);
  const end = lanes.indexOf(to);
  const drop = linesCrossed === 0 ? 0 : linesCrossed + 0.5;
  const xAfter = (lines: number) => x(lanes, start + (end - start) * (drop === 0 ? 1 : lines / drop));
  const [x1, y1] = offset === 0 ? [x(lanes, start), MIDDLE] : [xAfter(offset - 0.5), 0];
  const x2 = xAfter(offset + 0.5);
  const y2 = drop === 0 ? MIDDLE : '100%';
  const angle = Math.round((Math.atan2(drop * 2 * MIDDLE, (end - start) * LANE_WIDTH) * 180) / Math.PI);
  const tip = `<svg x="${x2}" y="${y2}"><path d="${TIPS[outcome]}" transform="rotate(${angle})"/></svg>`;
  return `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"/>${offset === linesCrossed ? tip : ''}`;
}
