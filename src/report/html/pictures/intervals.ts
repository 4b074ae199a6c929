import { truncateText } from '../../../support/text/format-text.js';
import { createRankScale, GLYPH_WIDTH, renderSvg, svgElement, svgPolyline } from './figure.js';

/** A span of events on a lane. */
export interface PictureInterval {
  lane: string;
  label: string;
  start: number;
  /** Undefined if it never ends. */
  end: number | undefined;
  tone: 'good' | 'bad' | 'plain';
  /** A moment within the interval, with its place in an order, counting from 0. A line connects these in order. */
  point?: { at: number; place: number };
}

const ROW_HEIGHT = 38;
const BAR_HEIGHT = 14;

/** Places are letters, because numbers stand for the steps of the violation. */
export function formatPlace(place: number): string {
  return String.fromCharCode('A'.charCodeAt(0) + place);
}

/** Draws intervals on one lane per participant, with time from left to right. `shaded` highlights a span of events. */
export function renderIntervals(
  intervals: readonly PictureInterval[],
  shaded?: readonly [start: number, end: number | undefined],
): string {
  const lanes = [...new Set(intervals.map(({ lane }) => lane))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  const moments = intervals.flatMap(({ start, end, point }) => [start, end ?? Infinity, point?.at ?? start]);
  const left = 12 + GLYPH_WIDTH * Math.min(10, Math.max(...lanes.map(({ length }) => length)));
  const alternative = intervals.map(
    ({ lane, label, start, end }) =>
      `${truncateText(`${lane} ${label}`, 80)} from event ${start}${end === undefined ? ' on' : ` to ${end}`}`,
  );
  return renderSvg(alternative.join('; '), (width) => {
    const x = createRankScale(moments, left, width - 4);
    const marks: string[] = [];
    const labels: string[] = [];
    const points: { x: number; y: number; place: number }[] = [];
    let top = 0;
    for (const lane of lanes) {
      /** For each row of the lane, where its last bar or label ends. An interval that would collide gets a new row. */
      const rowEnds: number[] = [];
      for (const one of intervals.filter((each) => each.lane === lane).sort((a, b) => a.start - b.start)) {
        const from = x(one.start);
        const to = x(one.end ?? Infinity);
        const label = truncateText(one.label, Math.floor((width - left) / GLYPH_WIDTH));
        const labelX = Math.min(from, width - label.length * GLYPH_WIDTH);
        const free = rowEnds.findIndex((end) => end <= labelX);
        const row = free < 0 ? rowEnds.length : free;
        rowEnds[row] = Math.max(to, labelX + label.length * GLYPH_WIDTH + 4);
        const y = top + row * ROW_HEIGHT + 19;
        const className = `bar ${one.tone}${one.end === undefined ? ' open' : ''}`;
        marks.push(svgElement('rect', { class: className, x: from, y, width: to - from, height: BAR_HEIGHT, rx: 3 }));
        const anchor = labelX < from ? { class: `${one.tone} end`, x: width } : { class: one.tone, x: from };
        labels.push(svgElement('text', { ...anchor, y: y - 5 }, label));
        if (one.point) points.push({ x: x(one.point.at), y: y + BAR_HEIGHT / 2, place: one.point.place });
      }
      labels.push(svgElement('text', { class: 'name', x: 0, y: top + 30 }, truncateText(lane, 10)));
      top += rowEnds.length * ROW_HEIGHT + 2;
      marks.push(svgElement('line', { class: 'grid', x1: 0, x2: width, y1: top, y2: top }));
    }
    if (shaded !== undefined) {
      const from = x(shaded[0]);
      const to = x(shaded[1] ?? Infinity);
      marks.unshift(svgElement('rect', { class: 'shade', x: from, y: 0, width: to - from, height: top }));
    }
    points.sort((a, b) => a.place - b.place);
    const path = points.map(({ x, y }) => [x, y] as const);
    const circles = points.flatMap(({ x, y, place }) => [
      svgElement('circle', { class: 'point', cx: x, cy: y, r: 8 }),
      svgElement('text', { class: 'place', x, y: y + 4 }, formatPlace(place)),
    ]);
    const axis = svgElement('text', { class: 'faint end', x: width, y: top + 15 }, 'time (order of events) →');
    return { height: top + 20, marks: [...marks, svgPolyline('order', path), ...labels, ...circles, axis] };
  });
}
