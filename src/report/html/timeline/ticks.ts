import { type AxisRange, lowerBoundOnAxis } from './axis.js';

export interface TickSource {
  axis: Float64Array;
  span: AxisRange;
  isEvenlySpaced: boolean;
  history: { time: ArrayLike<number>; row: ArrayLike<number>; hasTimes: boolean };
}

/**
 * Returns at most about `maxCount` ticks for the visible range. Between evenly spaced events time is not linear, so
 * each tick stands at an event and shows that event's time, or its index if the history has no times.
 */
export function computeTicks(
  { axis, span, isEvenlySpaced, history }: TickSource,
  maxCount: number,
): { value: number; label: string }[] {
  const { time, row, hasTimes } = history;
  if (axis.length === 0) return [];
  const step = roundStep(Math.max((span.to - span.from) / maxCount, isEvenlySpaced ? 1 : 1e3));
  // The linear axis begins at the first event, but its labels are the times of the history.
  const origin = isEvenlySpaced ? 0 : time[0]!;
  const first = Math.ceil((Math.max(span.from, 0) + origin) / step);
  const values = Array.from({ length: Math.ceil(maxCount) + 1 }, (_, i) => (first + i) * step - origin).filter(
    (value) => value <= Math.min(span.to, axis.at(-1)!),
  );
  if (!hasTimes) return values.map((value) => ({ value, label: `#${row[value]}` }));
  const times = values.map((value) => (isEvenlySpaced ? time[lowerBoundOnAxis(axis, value)]! : value + origin));
  const resolution = isEvenlySpaced ? smallestGap(times) : step;
  const ticks = values.map((value, i) => ({ value, label: formatTick(times[i]!, resolution) }));
  // Many events may happen at one time, which is marked at the first of its ticks.
  return ticks.filter(({ label }, i) => label !== ticks[i - 1]?.label);
}

/** Returns the resolution at which different times get different labels. */
function smallestGap(times: readonly number[]): number {
  const gaps = times.slice(1).map((time, i) => Math.abs(time - times[i]!));
  return gaps.some((gap) => gap > 0) ? Math.min(...gaps.filter((gap) => gap > 0)) : 1;
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(least));
  return [1, 2, 5, 10].find((factor) => factor * power >= least)! * power;
}

function formatTick(ns: number, resolution: number): string {
  const [unit, name] = resolution >= 1e8 ? [1e9, 's'] : [1e6, 'ms'];
  const decimals = Math.min(3, Math.max(0, Math.ceil(Math.log10(unit / Math.max(resolution, 1)) - 1e-9)));
  return `${(ns / unit).toFixed(decimals)} ${name}`;
}
