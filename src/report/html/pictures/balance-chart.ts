import { truncateText } from '../../../support/text/format-text.js';
import { createRankScale, GLYPH_WIDTH, renderSvg, svgElement, svgPolyline } from './figure.js';

/** The expected value from an event on. Operations in progress widen it to the range from `min` to `max`. */
export interface ExpectedStep {
  row: number;
  value: number;
  min: number;
  max: number;
  /** What changed the value. */
  label?: string;
}

export interface ReportedValue {
  row: number;
  value: number;
  /** Who reported the value. */
  source: string;
  /** Only values that the violation cites have a label. */
  label?: string;
  /** A `hollow` value is outside the expected range, which the system may allow. */
  tone: 'bad' | 'hollow' | 'plain';
}

const PLOT = { top: 34, bottom: 160 };
const LINE_HEIGHT = 14;
const MAX_NAMED_POINTS = 8;
/** The changes are named below the plot, where they cover neither the line nor a point. */
const CHANGE_ROWS = [36, 50, 64].map((offset) => PLOT.bottom + offset);

/** Draws the expected value as a stepped line and the reported values as points. `steps` are in event order. */
export function renderBalanceChart(steps: readonly ExpectedStep[], points: readonly ReportedValue[]): string {
  const values = [...steps.flatMap(({ min, max }) => [min, max]), ...points.map(({ value }) => value)];
  const low = Math.min(...values);
  const high = Math.max(...values);
  const y = (value: number) => PLOT.bottom - ((PLOT.bottom - PLOT.top) * (value - low)) / (high - low || 1);
  const left = 10 + GLYPH_WIDTH * Math.max(...values.map((value) => String(value).length));
  const labelled = points.filter(({ label }) => label !== undefined);
  const alternative = [`expected ${steps.at(-1)!.value} at the end`, ...labelled.map(({ label }) => label)];
  return renderSvg(alternative.join('; '), (width) => {
    const x = createRankScale(
      [...steps, ...points].map(({ row }) => row),
      left,
      width - 14,
    );
    const trace = (field: 'value' | 'min' | 'max') =>
      steps.flatMap((step, i) => [
        [x(step.row), y(step[field])] as const,
        [i + 1 < steps.length ? x(steps[i + 1]!.row) : width, y(step[field])] as const,
      ]);
    const ticks: number[] = [];
    for (const value of [...labelled.map((point) => point.value), steps.at(-1)!.value, low, high, steps[0]!.value])
      if (ticks.every((tick) => Math.abs(y(tick) - y(value)) >= LINE_HEIGHT)) ticks.push(value);
    const place = createLabelPlacer(
      left,
      width,
      points.map(({ row, value }) => [x(row), y(value)]),
    );
    const labelPoint = (className: string, text: string, { row, value, label }: ReportedValue) =>
      place(
        className,
        text,
        x(row),
        [-9, 18, ...(label === undefined ? [] : [-23, 32])].map((offset) => y(value) + offset),
      );
    // A run of equal reports from one source is named once, and right values only if there are few.
    const named = points.filter(({ label, tone, source, value }, i) => {
      const isRepeat = source === points[i - 1]?.source && value === points[i - 1]?.value;
      return label === undefined && !isRepeat && (tone !== 'plain' || points.length <= MAX_NAMED_POINTS);
    });
    const changes = steps.filter(({ label }) => label !== undefined);
    const marks = [
      ...ticks.flatMap((value) => [
        svgElement('line', { class: 'grid', x1: left, x2: width, y1: y(value), y2: y(value) }),
        svgElement('text', { class: 'faint end', x: left - 6, y: y(value) + 4 }, String(value)),
      ]),
      svgPolyline('range', [...trace('max'), ...trace('min').reverse()]),
      svgPolyline('expected', trace('value')),
      ...points.map(({ row, value, label, tone }) =>
        svgElement('circle', { class: `point ${tone}`, cx: x(row), cy: y(value), r: label ? 5 : 3 }),
      ),
      ...labelled.toReversed().map((point) => labelPoint(point.tone === 'bad' ? 'bad' : 'name', point.label!, point)),
      ...named.map((point) => labelPoint('faint', point.source, point)),
      ...changes.toReversed().map(({ row, label }) => place('good', label!, x(row), CHANGE_ROWS)),
    ];
    const guides = changes.map(({ row, value }) =>
      svgElement('line', { class: 'grid', x1: x(row), x2: x(row), y1: y(value), y2: CHANGE_ROWS[0]! - 12 }),
    );
    const axisY = changes.length === 0 ? CHANGE_ROWS[0]! : CHANGE_ROWS.at(-1)! + LINE_HEIGHT;
    const axis = svgElement('text', { class: 'faint end', x: width, y: axisY }, 'time (order of events) →');
    return { height: axisY + 6, marks: [...guides, ...marks, axis] };
  });
}

/** Puts each label on the first of its baselines where it covers no other label and no point, or else leaves it out. */
function createLabelPlacer(left: number, right: number, points: readonly (readonly [x: number, y: number])[]) {
  const taken = points.map(([x, y]) => ({ left: x - 3, right: x + 3, top: y - 3, bottom: y + 3 }));
  return (className: string, label: string, centerX: number, baselines: readonly number[]): string => {
    const text = truncateText(label, 36);
    const width = text.length * GLYPH_WIDTH;
    const x = Math.max(left, Math.min(centerX - width / 2, right - width));
    const boxAt = (y: number) => ({ left: x, right: x + width, top: y - LINE_HEIGHT + 3, bottom: y + 3 });
    const y = baselines.find((baseline) => {
      const box = boxAt(baseline);
      return taken.every(
        (other) =>
          other.right <= box.left || other.left >= box.right || other.bottom <= box.top || other.top >= box.bottom,
      );
    });
    if (y === undefined) return '';
    taken.push(boxAt(y));
    return svgElement('text', { class: `${className} middle`, x: x + width / 2, y }, text);
  };
}
