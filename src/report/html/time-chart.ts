import { truncateText } from '../../support/text/format-text.js';
import { formatThousands } from '../../support/text/pluralize.js';
import { escapeXml } from '../escape.js';
import { type AxisBreak, measureUnbroken, placeOnAxis } from './broken-axis.js';
import { type ChartScale, createLinearScale } from './chart-scale.js';

/** A period to highlight. Without `end`, only its start is marked. */
export interface ChartBand {
  label: string;
  /** A class in the style sheet. */
  style: string;
  start: number;
  end?: number | undefined;
  /** The indexes of the rows to shade. The default is all of them. */
  rows?: readonly number[] | undefined;
  /** The event to which the band and its label lead. */
  event?: number;
  /** A band with a higher one gets its label first, is listed first, and lies on top. The default is 0. */
  priority?: number;
}

export interface ChartLine {
  label: string;
  style: string;
  /** The line is level within each step, and has a gap where the value is null. */
  steps: { start: number; end: number; value: number | null }[];
}

/** Points of one kind. Each is a dot, unless `shape` gives an SVG path around the origin. */
export interface ChartPoints {
  label: string;
  style: string;
  shape?: string;
  /** A point without a value is drawn at the top of its row. A click on a point leads to its event. */
  points: readonly { row: number; at: number; value?: number; event: number }[];
}

/** The horizontal axis, from 0 to `end`. */
export interface ChartAxis {
  label: string;
  end: number;
  /** The idle stretches to shorten. */
  breaks?: readonly AxisBreak[];
  format(value: number): string;
}

export interface TimeChart {
  title: string;
  /** What the vertical axis measures. */
  valueLabel: string;
  scale: ChartScale;
  formatValue?(value: number): string;
  axis: ChartAxis;
  /** The names of the rows, which share both axes. The default is one row without a name. Lines are in the first. */
  rows?: readonly string[];
  rowHeight?: number;
  lines?: readonly ChartLine[];
  /** Later kinds are drawn over earlier ones. */
  points?: readonly ChartPoints[];
  bands: readonly ChartBand[];
}

/** Horizontal positions are in thousandths of the plot's width, so that it fits any screen. Vertical ones are pixels. */
const WIDTH = 1000;
const DEFAULT_ROW_HEIGHT = 200;
const MAX_ROW_PADDING = 6;
const MIN_TICK_DISTANCE = 11;
const MIN_TIME_TICK_DISTANCE = 40;
/** Of the points of one kind, only the highest in each square of this size is drawn. */
const CELL_SIZE = 3;
const MAX_ROW_NAME_LENGTH = 10;
const MAX_LABEL_ROWS = 3;
const MAX_LABEL_LENGTH = 48;
const MAX_LISTED_BANDS = 200;
/** An estimate, because text cannot be measured without a browser. A label that turns out too long is cut off. */
const CHARACTER_WIDTH = 5.6;

interface Geometry {
  x(at: number): number;
  y(row: number, value: number | undefined): number;
  rowHeight: number;
  height: number;
}

/** Renders lines or points over an axis as HTML and SVG with a legend. It needs no script. */
export function renderTimeChart(chart: TimeChart): string {
  const { title, valueLabel, scale, axis, rows = [''], rowHeight = DEFAULT_ROW_HEIGHT, lines = [], bands } = chart;
  const padding = Math.min(MAX_ROW_PADDING, Math.floor((rowHeight - 10) / 3));
  const geometry: Geometry = {
    x: (at) => round(WIDTH * Math.min(Math.max(placeOnAxis(at, axis.breaks ?? [], axis.end), 0), 1)),
    y(row, value) {
      const depth = value === undefined ? 0 : 1 - scale.position(value);
      return Math.round(row * rowHeight + padding + (rowHeight - 2 * padding) * depth);
    },
    rowHeight,
    height: rows.length * rowHeight,
  };
  const kinds = (chart.points ?? []).filter(({ points }) => points.length > 0);
  const binned = kinds.map((kind) => ({ ...kind, cells: binPoints(kind, geometry) }));
  const targets = binned.flatMap(({ cells }) => cells.map(({ x, y, event }) => `${x} ${y} ${event}`));
  const names = rows.map((name) => truncateText(name, MAX_ROW_NAME_LENGTH));
  const labels = placeLabels(bands, geometry);
  const legend = [
    ...lines.map(({ label, style }) => renderLegendItem(label, `<path class="series ${style}" d="M-8 0H8"/>`)),
    ...kinds.map(({ label, style, shape = 'M0 0h0' }) =>
      renderLegendItem(label, `<path class="points ${style}" d="${shape}"/>`),
    ),
    ...(axis.breaks?.length
      ? [renderLegendItem('idle time, shortened', '<path class="break" d="M-4 -6v12m8 0v-12"/>')]
      : []),
  ];
  return [
    `<figure class="chart" style="--names:${Math.max(...names.map(({ length }) => length))}ch">`,
    `<figcaption><b>${escapeXml(title)}</b><small>${escapeXml(`${valueLabel} by ${axis.label}`)}</small>${legend.join('')}</figcaption>`,
    ...labels.map((row) => `<div class="band-labels">${row.map(renderBandLabel).join('')}</div>`).reverse(),
    '<div class="plot"><div class="row-names">',
    ...names.map((name, i) => `<b style="height:${rowHeight}px" title="${escapeXml(rows[i]!)}">${escapeXml(name)}</b>`),
    `</div><svg height="${geometry.height}" role="img" aria-label="${escapeXml(`${title}: ${valueLabel} by ${axis.label}`)}" data-targets="${targets.join(',')}">`,
    ...renderGrid(chart, rows.length, geometry),
    `<svg viewBox="0 0 ${WIDTH} ${geometry.height}" preserveAspectRatio="none">`,
    ...renderBands(bands, geometry),
    ...renderBreaks(axis, geometry),
    ...lines.map((line) => renderLine(line, geometry)),
    ...binned.map(({ style, shape, cells }) =>
      shape === undefined
        ? `<path class="points ${style}" d="${cells.map(({ x, y }) => `M${x} ${y}h0`).join('')}"/>`
        : '',
    ),
    '</svg>',
    // Shapes stay outside the stretched drawing, which would distort them.
    ...binned.flatMap(({ style, shape, cells }) =>
      shape === undefined
        ? []
        : cells.map(({ x, y }) => `<svg x="${percent(x)}" y="${y}"><path class="points ${style}" d="${shape}"/></svg>`),
    ),
    '</svg></div>',
    renderBandList(bands, axis, bands.length - labels.flat().length),
    '</figure>',
  ].join('\n');
}

function renderLegendItem(label: string, sample: string): string {
  return `<span><svg width="16" height="12" viewBox="-8 -6 16 12" aria-hidden="true">${sample}</svg> ${escapeXml(label)}</span>`;
}

/** Keeps one point per cell. The size then depends only on the plot's area, and a point that stands alone is never lost. */
function binPoints({ points }: ChartPoints, geometry: Geometry) {
  const cells = new Map<number, { x: number; y: number; event: number }>();
  for (const { row, at, value, event } of points) {
    const x = geometry.x(at);
    const y = geometry.y(row, value);
    const cell = Math.floor(y / CELL_SIZE) * WIDTH + Math.floor(x / CELL_SIZE);
    if (y < (cells.get(cell)?.y ?? Infinity)) cells.set(cell, { x, y, event });
  }
  return [...cells.values()];
}

function renderGrid({ scale, axis, formatValue = formatNumber }: TimeChart, rowCount: number, geometry: Geometry) {
  const { x, y, rowHeight, height } = geometry;
  const ticks = thinTicks(scale.ticks, geometry);
  const rows = Array.from({ length: rowCount }, (_, row) => [
    row % 2 === 0 ? `<rect class="stripe" y="${row * rowHeight}" width="100%" height="${rowHeight}"/>` : '',
    ...ticks.map((tick) => {
      const at = y(row, tick);
      return `<line class="grid" x2="100%" y1="${at}" y2="${at}"/><text class="value" x="-5" y="${at + 3}">${formatValue(tick)}</text>`;
    }),
  ]);
  const times = listAxisTicks(axis, geometry).map(({ tick, label }, i) => {
    const at = percent(x(tick));
    return `<g class="tick${i % 2 === 0 ? '' : ' minor'}"><line class="grid" x1="${at}" x2="${at}" y2="${height + 4}"/><text x="${at}" y="${height + 15}">${axis.format(label)}</text></g>`;
  });
  return [...rows.flat(), ...times];
}

/** Returns round values outside the breaks. A stretch between breaks that is too short to have one gets its start. */
function listAxisTicks({ end, breaks = [] }: ChartAxis, { x }: Geometry) {
  const length = measureUnbroken(breaks, end);
  const [, step] = createLinearScale(length, Math.min(10, Math.ceil(length)) || 1).ticks;
  const bounds = [0, ...breaks.flat(), end];
  const ticks: { tick: number; label: number }[] = [];
  for (let i = 0; i < bounds.length; i += 2) {
    const first = Math.ceil(bounds[i] / step);
    const own = Array.from({ length: Math.floor(bounds[i + 1] / step) - first + 1 }, (_, k) => (first + k) * step);
    for (const tick of own.length > 0 ? own : [bounds[i]]) {
      const hasRoom = ticks.length === 0 || x(tick) - x(ticks.at(-1)!.tick) >= MIN_TIME_TICK_DISTANCE;
      const label = own.length > 0 ? tick : Number(tick.toPrecision(3));
      if (hasRoom && label !== ticks.at(-1)?.label) ticks.push({ tick, label });
    }
  }
  return ticks;
}

/** A break is drawn narrower than it is, so that it covers none of the marks at its ends. */
function renderBreaks({ breaks = [], format }: ChartAxis, { x, height }: Geometry): string[] {
  return breaks.map(([start, end]) => {
    const third = round((x(end) - x(start)) / 3);
    const left = round(x(start) + third);
    const title = `idle from ${formatRounded(start, format)} to ${formatRounded(end, format)}`;
    return `<g class="break"><title>${title}</title><rect x="${left}" width="${third}" height="${height}"/><path d="M${left} 0v${height}m${third} 0V0"/></g>`;
  });
}

function formatRounded(at: number, format: ChartAxis['format']): string {
  return format(Number(at.toPrecision(4)));
}

/** Returns as many evenly spaced ticks as fit in a row, from the highest down. */
function thinTicks(ticks: readonly number[], { y }: Geometry): number[] {
  const descending = ticks.toReversed();
  const step = descending.findIndex((tick) => y(0, tick) - y(0, descending[0]) >= MIN_TICK_DISTANCE);
  return descending.filter((_, i) => (step < 0 ? i === 0 : i % step === 0));
}

function renderLine({ style, steps }: ChartLine, { x, y }: Geometry): string {
  const commands = steps.map(({ start, end, value }, i) => {
    if (value === null) return '';
    const isContinued = (steps[i - 1]?.value ?? null) !== null;
    return `${isContinued ? 'L' : 'M'}${x(start)} ${y(0, value)}H${x(end)}`;
  });
  return `<path class="series ${style}" d="${commands.join('')}"/>`;
}

/** Bands that would look the same are drawn once. */
function renderBands(bands: readonly ChartBand[], { x, rowHeight, height }: Geometry): string[] {
  const shapes = new Map<string, string>();
  for (const { label, style, start, end = start, rows, event } of bands.toSorted((a, b) => byPriority(b, a))) {
    const left = Math.round(x(start));
    const right = Math.round(x(end));
    const areas = rows?.map((row) => [row * rowHeight, rowHeight]) ?? [[0, height]];
    const shape = areas.map(
      ([top, size]) =>
        `<rect x="${left}" y="${top}" width="${right - left}" height="${size}"/><path d="M${left} ${top}v${size}"/>`,
    );
    shapes.getOrInsertComputed(
      `${style} ${shape}`,
      () => `<g class="band ${style}"${renderEventData(event)}><title>${escapeXml(label)}</title>${shape.join('')}</g>`,
    );
  }
  return [...shapes.values()];
}

interface PlacedLabel {
  band: ChartBand;
  text: string;
  /** The extent of the band, and the room that it takes together with its text. */
  start: number;
  end: number;
  from: number;
  to: number;
}

/**
 * Puts each label in the lowest row above the plot in which it overlaps no other, or nowhere if all rows are taken. It
 * stands after the start of its band, or else before it.
 */
function placeLabels(bands: readonly ChartBand[], { x }: Geometry): PlacedLabel[][] {
  const rows = Array.from({ length: MAX_LABEL_ROWS }, (): PlacedLabel[] => []);
  const isInstant = ({ start, end = start }: ChartBand) => Number(x(end) - x(start) < 1);
  // An instant fits in more places, so it chooses last.
  for (const band of bands.toSorted((a, b) => byPriority(a, b) || isInstant(a) - isInstant(b))) {
    const text = truncateText(band.label, MAX_LABEL_LENGTH);
    const width = text.length * CHARACTER_WIDTH + 8;
    const start = Math.round(x(band.start));
    const end = Math.round(x(band.end ?? band.start));
    const sides = [
      { from: start, to: Math.max(start + width, end) },
      { from: start - width, to: end },
    ].filter(({ from, to }) => from >= 0 && to <= WIDTH);
    const place = rows
      .flatMap((row) => sides.map((side) => ({ row, ...side })))
      .find(({ row, from, to }) => row.every((other) => other.to <= from || other.from >= to));
    place?.row.push({ band, text, start, end, from: place.from, to: place.to });
  }
  return rows.filter((row) => row.length > 0).map((row) => row.sort((a, b) => a.from - b.from));
}

/** A bar behind the label shows the band's extent, which the shading alone does not where bands overlap. */
function renderBandLabel({ band, text, start, end, from }: PlacedLabel, index: number, row: PlacedLabel[]): string {
  const place =
    from < start
      ? `right:${percent(WIDTH - start)};max-width:${percent(index === 0 ? start : start - from)}`
      : `left:${percent(start)};max-width:${percent((row[index + 1]?.from ?? WIDTH) - start)}`;
  const bar = `<i class="band ${band.style}" style="left:${percent(start)};width:${percent(end - start)}"${renderEventData(band.event)}></i>`;
  return `${bar}<a class="band ${band.style}" style="${place}" title="${escapeXml(band.label)}"${renderHref(band)}>${escapeXml(text)}</a>`;
}

/** Names the bands in full. It is needed where labels have no room, which on a phone is always. */
function renderBandList(bands: readonly ChartBand[], { format }: ChartAxis, unlabelled: number): string {
  if (bands.length === 0) return '';
  const items = bands
    .toSorted(byPriority)
    .slice(0, MAX_LISTED_BANDS)
    .map((band) => {
      const [start, end] = [band.start, band.end ?? band.start].map((at) => formatRounded(at, format));
      return `<li><a${renderHref(band)}>${escapeXml(band.label)}</a> <small>${start === end ? start : `${start} to ${end}`}</small></li>`;
    });
  if (bands.length > items.length) items.push(`<li>and ${formatThousands(bands.length - items.length)} more</li>`);
  const note = unlabelled === 0 ? '' : ` (no room above for ${formatThousands(unlabelled)})`;
  return `<details class="band-list${unlabelled === 0 ? ' spare' : ''}"><summary>All labels${note}</summary><ul>${items.join('')}</ul></details>`;
}

function byPriority(a: ChartBand, b: ChartBand): number {
  return (b.priority ?? 0) - (a.priority ?? 0);
}

function renderEventData(event: number | undefined): string {
  return event === undefined ? '' : ` data-event="${event}"`;
}

function renderHref({ event }: ChartBand): string {
  return event === undefined ? '' : ` href="#e${event}"`;
}

/** Returns an axis of milliseconds, whose ticks are in seconds if it is long. */
export function createTimeAxis(label: string, endMs: number): ChartAxis {
  const format = (ms: number) => (endMs < 2000 ? `${formatNumber(ms)} ms` : `${formatNumber(ms / 1000)} s`);
  return { label, end: endMs, format };
}

function formatNumber(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 6 });
}

function percent(coordinate: number): string {
  return `${Math.round(coordinate * 10) / 100}%`;
}

function round(coordinate: number): number {
  return Math.round(coordinate * 10) / 10;
}
