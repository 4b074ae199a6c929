/**
 * A run often idles for much longer than it works, as before its final reads. A *break* is such a stretch. It gets a fixed small
 * part of a chart's width, and the rest of the axis shares one linear scale. The page's script includes this module.
 */

export type AxisBreak = readonly [start: number, end: number];

const MAX_BREAKS = 4;
/** The part of the width that each break takes. */
const BREAK_WIDTH = 0.04;
/** A break is at least this many times as long as the median gap, so that a few evenly spread marks cause none. */
const MIN_GAP_RATIO = 10;

/** Returns, in order, the gaps between `marks` of which each is longer than all that remains of the axis from 0 to `end`. */
export function findAxisBreaks(marks: readonly number[], end: number): AxisBreak[] {
  const sorted = Float64Array.from(new Set([0, ...marks, end])).sort();
  const gaps = Array.from(sorted.subarray(1), (at, i): AxisBreak => [sorted[i], at]);
  gaps.sort((a, b) => lengthOf(b) - lengthOf(a));
  for (let count = Math.min(MAX_BREAKS, gaps.length - 1); count > 0; count--) {
    const breaks = gaps.slice(0, count);
    const shortest = lengthOf(breaks[count - 1]);
    const median = lengthOf(gaps[gaps.length >> 1]);
    if (shortest > measureUnbroken(breaks, end) && shortest > MIN_GAP_RATIO * median)
      return breaks.sort((a, b) => a[0] - b[0]);
  }
  return [];
}

/** Returns the length of the axis without its breaks. */
export function measureUnbroken(breaks: readonly AxisBreak[], end: number): number {
  return breaks.reduce((rest, one) => rest - lengthOf(one), end);
}

/** Returns the place of a value, from 0 at the start of the axis to 1 at its end. */
export function placeOnAxis(at: number, breaks: readonly AxisBreak[], end: number): number {
  let unbroken = at;
  let passed = 0;
  for (const one of breaks) {
    const within = Math.min(Math.max(at - one[0], 0), lengthOf(one));
    unbroken -= within;
    passed += within / lengthOf(one);
  }
  return (unbroken / (measureUnbroken(breaks, end) || 1)) * (1 - breaks.length * BREAK_WIDTH) + passed * BREAK_WIDTH;
}

function lengthOf([start, end]: AxisBreak): number {
  return end - start;
}
