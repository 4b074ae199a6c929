import { CAUSAL_FUTURE, CAUSAL_PAST } from '../causal-cone.js';
import { lowerBoundOnAxis } from './axis.js';
import { drawEventLabels } from './event-labels.js';
import { headerHeight, LABEL_WIDTH, LANE_HEIGHT, laneAt, laneCenter, prepareCanvas } from './geometry.js';
import type { TimelineLane } from './lanes.js';
import type { TimelineColors, TimelineState } from './state.js';

/** If more events than this are visible, their density is drawn instead. */
export const MAX_DRAWN_EVENTS = 4000;
/** How far to the right of an event an arrow ends that arrives just after it, in pixels. */
const AFTER_EVENT_OFFSET = 10;

/** Draws the lanes in view, below the place of the ruler. Time runs from left to right. */
export function drawTimeline(canvas: HTMLCanvasElement, state: TimelineState, colors: TimelineColors): void {
  const { axis, span, view } = state;
  const hasMoney = state.history.money.at.length > 0;
  const width = canvas.clientWidth;
  const context = prepareCanvas(canvas, view.height);
  context.save();
  context.translate(0, headerHeight(state.history) - view.top);
  const scale = (width - LABEL_WIDTH) / (span.to - span.from);
  const x = (position: number) => LABEL_WIDTH + (axis[position]! - span.from) * scale;
  const first = lowerBoundOnAxis(axis, span.from);
  const last = lowerBoundOnAxis(axis, span.to);

  const isCrowded = last - first > MAX_DRAWN_EVENTS;
  drawIntervals(context, isCrowded ? { ...state, intervals: [] } : state, colors, x, width);
  if (!isCrowded) drawExchanges(context, state, colors, x, first, last);
  if (isCrowded) drawDensity(context, state, colors, width);
  else drawEvents(context, state, colors, x, first, last);
  if (hasMoney) drawMoney(context, state, colors, x, width);
  drawLaneLabels(context, state, colors);
  context.restore();
}

function lanesInView({ lanes, view }: TimelineState): [index: number, lane: TimelineLane][] {
  const first = Math.max(0, laneAt(view.top));
  return lanes.slice(first, laneAt(view.top + view.height) + 1).map((lane, i) => [first + i, lane]);
}

function drawIntervals(
  context: CanvasRenderingContext2D,
  state: TimelineState,
  colors: TimelineColors,
  x: (i: number) => number,
  width: number,
) {
  const isVisible = (from: number, to: number) => x(to) >= LABEL_WIDTH && x(from) <= width;
  context.fillStyle = colors.fault;
  context.globalAlpha = 0.12;
  const lanes = lanesInView(state);
  for (const { from, to, nodes } of state.history.faults) {
    if (!isVisible(from, to)) continue;
    for (const [lane, { name }] of lanes) {
      if (nodes.includes(name))
        context.fillRect(x(from), laneCenter(lane - 0.6), Math.max(x(to) - x(from), 2), LANE_HEIGHT);
    }
  }
  context.globalAlpha = 1;
  context.fillStyle = colors.line;
  for (const [lane, { incarnations }] of lanes) {
    for (const [from, to] of incarnations)
      if (isVisible(from, to)) context.fillRect(x(from), laneCenter(lane) - 0.5, x(to) - x(from), 1);
  }
  for (const { lane, from, to } of state.intervals) {
    if (isVisible(from, to)) context.fillRect(x(from), laneCenter(lane) - 5, Math.max(x(to) - x(from), 1), 10);
  }
}

function drawEvents(
  context: CanvasRenderingContext2D,
  state: TimelineState,
  colors: TimelineColors,
  x: (i: number) => number,
  first: number,
  last: number,
) {
  const { history, laneOfProcess, witness, selected, cone } = state;
  const y = (position: number) => laneCenter(laneOfProcess[history.process[position]!]!);
  const color = (position: number): string => {
    if (witness.has(position)) return colors.witness;
    if (!state.isShown(position)) return colors.line;
    const side = cone?.[position];
    return side === CAUSAL_PAST
      ? colors.past
      : side === CAUSAL_FUTURE
        ? colors.future
        : cone
          ? colors.concurrent
          : colors.faint;
  };
  // The delivery of a visible arrow may lie beyond either edge.
  const margin = MAX_DRAWN_EVENTS / 4;
  for (let position = Math.max(first - margin, 0); position < Math.min(last + margin, history.length); position++) {
    const { v, k } = history.kinds[history.kind[position]!]!;
    const sent = history.ref[position]!;
    if (v !== 'relay' || k === 'send' || sent < 0 || history.process[position]! < 0 || history.process[sent]! < 0)
      continue;
    const isWitness = witness.has(position) || witness.has(sent);
    context.strokeStyle = isWitness ? colors.witness : color(position);
    context.lineWidth = isWitness ? 2 : 1;
    const receipt = history.receiptOf(position);
    // An arrow ends where the program receives the message, which may be just after an event.
    const end = receipt === Infinity ? position : lowerBoundOnAxis(history.row, Math.floor(receipt) + 1) - 1;
    if (end < first) continue;
    context.setLineDash(k !== 'deliver' ? [4, 4] : receipt === Infinity ? [1, 3] : []);
    drawArrow(context, x(sent), y(sent), x(end) + (receipt % 1 > 0 ? AFTER_EVENT_OFFSET : 0), y(position));
  }
  context.setLineDash([]);
  for (let position = last - 1; position >= first; position--) {
    if (history.process[position]! < 0) continue;
    context.fillStyle = color(position);
    if (history.kinds[history.kind[position]!]!.k === 'drop')
      drawCross(context, x(position), y(position), witness.has(position) ? colors.witness : colors.fault);
    else drawDot(context, x(position), y(position), witness.has(position) || position === selected ? 5 : 3);
    if (position === selected) drawRing(context, x(position), y(position), colors.text);
  }
  const labeled = lanesInView(state).flatMap(([, { positions }]) => [
    ...positions.subarray(lowerBoundOnAxis(positions, first), lowerBoundOnAxis(positions, last)),
  ]);
  drawEventLabels(context, state, colors, x, labeled);
}

/** Draws the exchanges between members. Each lies between the two events that are nearest to it in time. */
function drawExchanges(
  context: CanvasRenderingContext2D,
  { history: { time, traffic, length }, lanes }: TimelineState,
  colors: TimelineColors,
  x: (i: number) => number,
  first: number,
  last: number,
) {
  const xAt = (moment: number) => {
    const next = Math.max(1, Math.min(lowerBoundOnAxis(time, moment), length - 1));
    return x(next - 1) + ((x(next) - x(next - 1)) * (moment - time[next - 1]!)) / (time[next]! - time[next - 1]! || 1);
  };
  const laneOf = new Map(lanes.map(({ name }, lane) => [name, lane]));
  const begin = time[first - 1] ?? -Infinity;
  const end = time[last] ?? Infinity;
  const visible = traffic?.exchanges.filter(({ start, isRoutine }) => !isRoutine && start >= begin && start <= end);
  context.lineWidth = 1;
  for (const { from, to, start, arrival = start, isExplained } of visible?.slice(0, MAX_DRAWN_EVENTS) ?? []) {
    if (!laneOf.has(from) || !laneOf.has(to)) continue;
    context.strokeStyle = isExplained ? colors.faint : colors.line;
    drawArrow(context, xAt(start), laneCenter(laneOf.get(from)!), xAt(arrival), laneCenter(laneOf.get(to)!));
  }
}

function drawArrow(context: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  for (const side of [-0.4, 0.4]) {
    context.moveTo(x2, y2);
    context.lineTo(x2 - 9 * Math.cos(angle + side), y2 - 9 * Math.sin(angle + side));
  }
  context.stroke();
}

function drawDot(context: CanvasRenderingContext2D, x: number, y: number, radius: number): void {
  context.beginPath();
  context.arc(x, y, radius, 0, 7);
  context.fill();
}

function drawCross(context: CanvasRenderingContext2D, x: number, y: number, color: string): void {
  context.strokeStyle = color;
  context.lineWidth = 2;
  context.beginPath();
  for (const side of [-4, 4]) {
    context.moveTo(x - 4, y - side);
    context.lineTo(x + 4, y + side);
  }
  context.stroke();
}

function drawRing(context: CanvasRenderingContext2D, x: number, y: number, color: string): void {
  context.strokeStyle = color;
  context.lineWidth = 2;
  context.beginPath();
  context.arc(x, y, 8, 0, 7);
  context.stroke();
}

/** Draws a histogram of events for each lane. A bar's height is logarithmic in its number of events. */
function drawDensity(
  context: CanvasRenderingContext2D,
  state: TimelineState,
  colors: TimelineColors,
  width: number,
): void {
  const { axis, span, witness } = state;
  const step = 2;
  const perStep = ((span.to - span.from) / (width - LABEL_WIDTH)) * step;
  context.fillStyle = colors.past;
  for (const [lane, { positions }] of lanesInView(state)) {
    let from = lowerBoundOnAxis(axis, span.from, positions);
    for (let column = 0; LABEL_WIDTH + column * step < width && from < positions.length; column++) {
      const to = lowerBoundOnAxis(axis, span.from + (column + 1) * perStep, positions);
      const barHeight = Math.min(3 + Math.log2(to - from) * 2, LANE_HEIGHT - 4);
      if (to > from) context.fillRect(LABEL_WIDTH + column * step, laneCenter(lane) - barHeight / 2, step, barHeight);
      from = to;
    }
  }
  context.fillStyle = colors.witness;
  for (const position of witness) {
    const at = LABEL_WIDTH + ((axis[position]! - span.from) / perStep) * step;
    const lane = state.laneOfProcess[state.history.process[position]!];
    if (lane !== undefined && at >= LABEL_WIDTH)
      context.fillRect(at - 2, laneCenter(lane) - LANE_HEIGHT / 2, 4, LANE_HEIGHT);
  }
}

/** Draws the sum of all balances as a step line. */
function drawMoney(
  context: CanvasRenderingContext2D,
  state: TimelineState,
  colors: TimelineColors,
  x: (i: number) => number,
  width: number,
) {
  const { axis, span, history, lanes } = state;
  const { at, total } = history.money;
  const [min, max] = total.reduce(([a, b], one) => [Math.min(a, one), Math.max(b, one)], [Infinity, -Infinity]);
  const bottom = laneCenter(lanes.length) + LANE_HEIGHT / 3;
  const y = (i: number) => bottom - ((total[i]! - min) / (max - min || 1)) * (LANE_HEIGHT / 2);
  const first = Math.max(0, lowerBoundOnAxis(axis, span.from, at) - 1);
  const last = lowerBoundOnAxis(axis, span.to, at);
  context.strokeStyle = colors.future;
  context.lineWidth = 1.5;
  context.beginPath();
  context.moveTo(Math.max(x(at[first]!), LABEL_WIDTH), y(first));
  for (let i = first + 1; i < last; i++) {
    context.lineTo(x(at[i]!), y(i - 1));
    context.lineTo(x(at[i]!), y(i));
  }
  if (last > 0) context.lineTo(width, y(last - 1));
  context.stroke();
  context.fillStyle = colors.text;
  const freeSpace = { from: LABEL_WIDTH };
  for (let i = first; i < last && last - first < MAX_MONEY_LABELS; i++) {
    const from = Math.max(x(at[i]!), LABEL_WIDTH) + 2;
    if (from < freeSpace.from) continue;
    context.fillText(String(total[i]), from, y(i) - 7);
    freeSpace.from = from + context.measureText(String(total[i])).width + 8;
  }
}

/** If this many totals or more are visible, they are not labeled. */
const MAX_MONEY_LABELS = 400;

function drawLaneLabels(context: CanvasRenderingContext2D, state: TimelineState, colors: TimelineColors): void {
  const { lanes, history, view } = state;
  context.fillStyle = colors.page;
  context.fillRect(0, view.top, LABEL_WIDTH - 8, view.height);
  context.fillStyle = colors.text;
  for (const [lane, { name }] of lanesInView(state)) context.fillText(name, 0, laneCenter(lane), LABEL_WIDTH - 10);
  if (history.money.at.length > 0) context.fillText('money', 0, laneCenter(lanes.length), LABEL_WIDTH - 10);
}
