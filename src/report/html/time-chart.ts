import { truncateText } from '../../support/format-text.js';
import { escapeXml } from '../escape.js';

/** A period to highlight. Without `endMs`, only its start is marked. */
export interface ChartBand {
  label: string;
  startMs: number;
  endMs?: number;
}

export interface ChartLine {
  label: string;
  /** A class in the style sheet. */
  style: string;
  /** The line is level within each step, and has a gap where the value is null. */
  steps: { startMs: number; endMs: number; value: number | null }[];
}

/** A vertical axis. `position` maps a value to the range from 0 (bottom) to 1 (top). */
export interface ChartScale {
  ticks: number[];
  position(value: number): number;
}

export interface TimeChart {
  title: string;
  axisLabel: string;
  scale: ChartScale;
  endMs: number;
  lines: ChartLine[];
  bands: (ChartBand & { style: string })[];
}

const WIDTH = 1000;
const LEFT = 76;
const RIGHT = WIDTH - 24;
const PLOT_HEIGHT = 220;
const LABEL_HEIGHT = 18;
const MAX_LABEL_ROWS = 4;
const MAX_LABEL_LENGTH = 48;
/** An estimate, because text cannot be measured without a browser. */
const CHARACTER_WIDTH = 7.5;

/** Returns a scale from 0 to at least `max`, with ticks at round numbers. */
export function createLinearScale(max: number, intervals = 5): ChartScale {
  const rough = (max || 1) / intervals;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * [1, 2, 5, 10].find((factor) => factor * power >= rough)!;
  const count = Math.ceil((max || 1) / step);
  return { ticks: Array.from({ length: count + 1 }, (_, i) => i * step), position: (value) => value / (count * step) };
}

/** Returns a scale of whole powers of ten that covers the positive values. Zero is drawn at the bottom. */
export function createLogScale(values: readonly number[]): ChartScale {
  const exponents = values.filter((value) => value > 0).map(Math.log10);
  const low = exponents.length === 0 ? 0 : Math.floor(exponents.reduce((a, b) => Math.min(a, b)));
  const high = Math.ceil(exponents.reduce((a, b) => Math.max(a, b), low + 1));
  return {
    ticks: Array.from({ length: high - low + 1 }, (_, i) => 10 ** (low + i)),
    position: (value) => Math.max(Math.log10(value) - low, 0) / (high - low),
  };
}

/** Renders lines over time as an inline SVG with a legend. It needs no script. */
export function renderTimeChart({ title, axisLabel, scale, endMs, lines, bands }: TimeChart): string {
  const x = (ms: number) => round(LEFT + (RIGHT - LEFT) * Math.min(Math.max(ms / endMs, 0), 1));
  const labels = placeLabels(bands.map(({ label, startMs }) => ({ label, at: x(startMs) })));
  const top = 12 + LABEL_HEIGHT * labels.reduce((rows, label) => Math.max(rows, (label?.row ?? -1) + 1), 0);
  const bottom = top + PLOT_HEIGHT;
  const y = (value: number) => round(bottom - PLOT_HEIGHT * scale.position(value));
  const baselineOf = (row: number) => top - 8 - LABEL_HEIGHT * row;
  const [unit, unitMs] = endMs < 2000 ? (['ms', 1] as const) : (['s', 1000] as const);

  const bandShapes = bands.map(({ label, style, startMs, endMs: bandEndMs = startMs }, i) => {
    const placed = labels[i];
    // A bar under the label shows the band's extent, which the shading alone does not where bands overlap.
    const barY = baselineOf(placed?.row ?? 0) + 4;
    return [
      `<g class="band ${style}"><title>${escapeXml(label)}</title>`,
      `<rect x="${x(startMs)}" y="${top}" width="${round(x(bandEndMs) - x(startMs))}" height="${PLOT_HEIGHT}"/>`,
      `<path d="M${x(bandEndMs)} ${barY}H${x(startMs)}V${bottom}"/></g>`,
    ].join('');
  });
  const bandLabels = labels.flatMap((placed, i) =>
    placed === undefined
      ? []
      : `<text class="band ${bands[i]!.style}" x="${placed.x}" y="${baselineOf(placed.row)}" text-anchor="${placed.anchor}">${escapeXml(placed.text)}</text>`,
  );
  const valueTicks = scale.ticks.map(
    (tick) =>
      `<path class="grid" d="M${LEFT} ${y(tick)}H${RIGHT}"/><text x="${LEFT - 8}" y="${y(tick) + 4}" text-anchor="end">${formatTick(tick)}</text>`,
  );
  const timeTicks = createLinearScale(endMs, 12)
    .ticks.filter((tick) => tick <= endMs)
    .map(
      (tick) =>
        `<path class="grid" d="M${x(tick)} ${bottom}v5"/><text x="${x(tick)}" y="${bottom + 20}" text-anchor="middle">${formatTick(tick / unitMs)}</text>`,
    );
  const paths = lines.map(({ style, steps }) => {
    const commands = steps.map((step, i) => {
      if (step.value === null) return '';
      const isContinued = (steps[i - 1]?.value ?? null) !== null;
      return `${isContinued ? 'L' : 'M'}${x(step.startMs)} ${y(step.value)}H${x(step.endMs)}`;
    });
    return `<path class="series ${style}" d="${commands.join('')}"/>`;
  });
  const legend = lines.map(
    ({ label, style }) =>
      `<span><svg width="26" height="10" aria-hidden="true"><path class="series ${style}" d="M0 5H26"/></svg> ${escapeXml(label)}</span>`,
  );
  const unlabelled = labels.filter((label) => label === undefined).length;
  if (unlabelled > 0)
    legend.push(`<small>No room for ${unlabelled} of the labels. Point at a band to see its name.</small>`);

  return [
    `<figure class="chart"><figcaption><b>${escapeXml(title)}</b>${legend.join('')}</figcaption>`,
    `<svg viewBox="0 0 ${WIDTH} ${bottom + 46}" role="img" aria-label="${escapeXml(title)} over time">`,
    ...valueTicks,
    ...timeTicks,
    ...bandShapes,
    ...bandLabels,
    ...paths,
    `<text transform="translate(14 ${top + PLOT_HEIGHT / 2}) rotate(-90)" text-anchor="middle">${escapeXml(axisLabel)}</text>`,
    `<text x="${(LEFT + RIGHT) / 2}" y="${bottom + 40}" text-anchor="middle">Time since the workload started (${unit})</text>`,
    '</svg></figure>',
  ].join('\n');
}

/** Puts each label in the lowest row above the plot in which it overlaps no other, or nowhere if all rows are taken. */
function placeLabels(labels: readonly { label: string; at: number }[]) {
  const rows = Array.from({ length: MAX_LABEL_ROWS }, (): { from: number; to: number }[] => []);
  return labels.map(({ label, at }) => {
    const text = truncateText(label, MAX_LABEL_LENGTH);
    const width = text.length * CHARACTER_WIDTH + 8;
    const fitsRight = at + width <= WIDTH;
    const [from, to] = fitsRight ? [at, at + width] : [at - width, at];
    const row = rows.findIndex((taken) => taken.every((other) => other.to < from || other.from > to));
    if (row < 0) return undefined;
    rows[row]!.push({ from, to });
    return { text, row, x: round(at + (fitsRight ? 4 : -4)), anchor: fitsRight ? 'start' : 'end' };
  });
}

function formatTick(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 6 });
}

function round(coordinate: number): number {
  return Math.round(coordinate * 10) / 10;
}
