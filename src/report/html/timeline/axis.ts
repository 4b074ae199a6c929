/** The visible part of the axis. */
export interface AxisRange {
  from: number;
  to: number;
}

/**
 * Returns each event's coordinate: its position if evenly spaced, or else its time, adjusted so that it never
 * decreases.
 */
export function buildAxis(time: Float64Array, isEvenlySpaced: boolean): Float64Array {
  const at = new Float64Array(time.length);
  let latest = 0;
  for (let i = 0; i < at.length; i++) at[i] = isEvenlySpaced ? i : (latest = Math.max(latest, time[i]! - time[0]!));
  return at;
}

/**
 * Returns the index of the first event whose coordinate is at least `value`. If `positions` is given, searches only
 * those events and returns an index into it.
 */
export function lowerBoundOnAxis(axis: ArrayLike<number>, value: number, positions?: Int32Array): number {
  let low = 0;
  let high = positions?.length ?? axis.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (axis[positions === undefined ? middle : positions[middle]!]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Zooms in by `factor`, keeping the coordinate `value` fixed on screen. */
export function zoomRange({ from, to }: AxisRange, factor: number, value: number, axis: Float64Array): AxisRange {
  return clampRange({ from: value - (value - from) / factor, to: value + (to - value) / factor }, axis);
}

export function panRange({ from, to }: AxisRange, by: number, axis: Float64Array): AxisRange {
  return clampRange({ from: from + by, to: to + by }, axis);
}

/** Limits a range to the axis plus a small margin, and enforces a minimum width. */
export function clampRange({ from, to }: AxisRange, axis: Float64Array): AxisRange {
  const end = axis[axis.length - 1] ?? 0;
  const minWidth = Math.max(end / 1e7, 1e-3);
  const width = Math.min(Math.max(to - from, minWidth), (end || 1) * 1.04);
  const margin = width * 0.02;
  const start = Math.min(Math.max((from + to - width) / 2, -margin), Math.max(end + margin - width, -margin));
  return { from: start, to: start + width };
}
