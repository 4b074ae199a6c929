import type { FaultBand } from '../packed-format.js';
import { lowerBoundOnAxis } from './axis.js';
import { FAULT_ROW_HEIGHT, faultRowCount, headerHeight, LABEL_WIDTH, prepareCanvas, RULER_HEIGHT } from './geometry.js';
import type { TimelineColors, TimelineState } from './state.js';
import { computeTicks } from './ticks.js';

/** The least distance between two ticks, in pixels. */
const TICK_DISTANCE = 90;
const WHOLE_RUN_HEIGHT = 22;

/** Draws the time axis and the names of the faults. They stay in place while the lanes scroll. */
export function drawRuler(
  context: CanvasRenderingContext2D,
  state: TimelineState,
  colors: TimelineColors,
  width: number,
): void {
  const { history } = state;
  const x = (value: number) => toPixel(state, width, value);
  context.fillStyle = colors.page;
  context.fillRect(0, 0, width, headerHeight(history));
  context.fillStyle = colors.faint;
  context.fillText(history.hasTimes ? 'time' : 'event', 0, RULER_HEIGHT / 2);
  if (history.faults.length > 0) context.fillText('faults', 0, RULER_HEIGHT + FAULT_ROW_HEIGHT / 2);
  context.fillRect(LABEL_WIDTH, RULER_HEIGHT - 2, width, 0.5);
  for (const { value, label } of computeTicks(state, Math.max(1, (width - LABEL_WIDTH) / TICK_DISTANCE))) {
    context.fillRect(x(value), 3, 1, RULER_HEIGHT - 5);
    if (x(value) + 4 + context.measureText(label).width <= width)
      context.fillText(label, x(value) + 4, RULER_HEIGHT / 2);
  }
  context.fillStyle = colors.fault;
  for (const { fault, left, right, top, labelLeft } of placeFaults(context, state, width)) {
    context.fillRect(left, top + 1, 2, FAULT_ROW_HEIGHT - 2);
    context.globalAlpha = 0.2;
    context.fillRect(left, top + 1, right - left, FAULT_ROW_HEIGHT - 2);
    context.globalAlpha = 1;
    if (labelLeft !== undefined) context.fillText(fault.label, labelLeft, top + FAULT_ROW_HEIGHT / 2);
  }
}

/** Returns the fault whose band or name is drawn at a point of the ruler. */
export function findFaultAt(
  canvas: HTMLCanvasElement,
  state: TimelineState,
  x: number,
  y: number,
): FaultBand | undefined {
  const hits = placeFaults(canvas.getContext('2d')!, state, canvas.clientWidth).filter(
    ({ from, to, top }) => from <= x && x <= to && top <= y && y < top + FAULT_ROW_HEIGHT,
  );
  return (hits.find(({ labelLeft }) => labelLeft !== undefined) ?? hits[0])?.fault;
}

function toPixel({ span }: TimelineState, width: number, value: number): number {
  return LABEL_WIDTH + ((value - span.from) * (width - LABEL_WIDTH)) / (span.to - span.from);
}

/** A fault in the ruler, in pixels. */
interface PlacedFault {
  fault: FaultBand;
  top: number;
  /** The extent of the band, and the room that it takes together with its name. */
  left: number;
  right: number;
  from: number;
  to: number;
  /** Undefined if the name has no room. */
  labelLeft: number | undefined;
}

/** Puts each visible fault in the first row that has room for it. Crashes choose first. */
function placeFaults(context: CanvasRenderingContext2D, state: TimelineState, width: number): PlacedFault[] {
  const { axis, span, history } = state;
  const rows = Array.from({ length: faultRowCount(history) }, (): { from: number; to: number }[] => []);
  return history.faults
    .filter(({ from, to }) => axis[to]! >= span.from && axis[from]! <= span.to)
    .sort((a, b) => Number(b.isCrash) - Number(a.isCrash))
    .map((fault) => {
      const left = Math.max(toPixel(state, width, axis[fault.from]!), LABEL_WIDTH);
      const right = Math.min(toPixel(state, width, axis[fault.to]!), width);
      const labelWidth = context.measureText(fault.label).width;
      // Near the right edge, the name stands before the band if there is room.
      const isBefore = left + 5 + labelWidth > width && left - 3 - labelWidth >= LABEL_WIDTH;
      const labelLeft = isBefore ? left - 3 - labelWidth : left + 5;
      const room = { from: Math.min(left, labelLeft), to: Math.max(right, labelLeft + labelWidth + 5) };
      const row = rows.findIndex((taken) => taken.every(({ from, to }) => to <= room.from || from >= room.to));
      rows[row]?.push(room);
      // If every row is taken, the band is drawn in the last one without its name, which appears on zooming in.
      const top = RULER_HEIGHT + (row < 0 ? rows.length - 1 : row) * FAULT_ROW_HEIGHT;
      if (row < 0) return { fault, top, left, right, from: left, to: right + 2, labelLeft: undefined };
      return { fault, top, left, right, ...room, labelLeft };
    });
}

/** Draws the whole run as a strip: its density of events, its faults, the witnesses and the visible range. */
export function drawWholeRun(canvas: HTMLCanvasElement, state: TimelineState, colors: TimelineColors): void {
  const { axis, span, history, witness } = state;
  const context = prepareCanvas(canvas, WHOLE_RUN_HEIGHT);
  const width = canvas.clientWidth - LABEL_WIDTH;
  const end = axis.at(-1) || 1;
  const x = (value: number) => LABEL_WIDTH + (Math.min(Math.max(value, 0), end) / end) * (width - 3);
  context.fillStyle = colors.faint;
  context.fillText('whole run', 0, WHOLE_RUN_HEIGHT / 2);
  context.fillStyle = colors.line;
  for (let column = 0; column < width; column += 2) {
    const [from, to] = [column, column + 2].map((edge) => lowerBoundOnAxis(axis, (edge / width) * end));
    const height = state.isEvenlySpaced ? 4 : Math.min(1 + Math.log2(to! - from! + 1) * 2, WHOLE_RUN_HEIGHT - 6);
    context.fillRect(LABEL_WIDTH + column, (WHOLE_RUN_HEIGHT - height) / 2, 2, height);
  }
  context.fillStyle = colors.fault;
  for (const { from, to } of history.faults) context.fillRect(x(axis[from]!), 2, x(axis[to]!) - x(axis[from]!) + 2, 4);
  context.fillStyle = colors.witness;
  for (const position of witness) context.fillRect(x(axis[position]!), 7, 2, WHOLE_RUN_HEIGHT - 10);
  context.strokeStyle = colors.past;
  context.lineWidth = 1.5;
  context.strokeRect(x(span.from) - 1, 1, x(span.to) - x(span.from) + 3, WHOLE_RUN_HEIGHT - 2);
}
