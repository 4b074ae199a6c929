/** The part of an axis that is to be seen. */
export interface AxisRange {
  from: number;
  to: number;
}

/** Events at even distances, or where the clock had them. What a clock says never goes back here. */
export function buildAxis(time: Float64Array, isEvenlySpaced: boolean): Float64Array {
  const at = new Float64Array(time.length);
  let latest = 0;
  for (let i = 0; i < at.length; i++) at[i] = isEvenlySpaced ? i : (latest = Math.max(latest, time[i]! - time[0]!));
  return at;
}

/** The first place that is not before `value`. `places`: those to look among; else all. */
export function lowerBoundOnAxis(axis: ArrayLike<number>, value: number, positions?: Int32Array): number {
  let [low, high] = [0, positions?.length ?? axis.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (axis[positions === undefined ? middle : positions[middle]!]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Nearer by `factor`, with `value` staying where it is. */
export function zoomRange({ from, to }: AxisRange, factor: number, value: number, axis: Float64Array): AxisRange {
  return clampRange({ from: value - (value - from) / factor, to: value + (to - value) / factor }, axis);
}

export function panRange({ from, to }: AxisRange, by: number, axis: Float64Array): AxisRange {
  return clampRange({ from: from + by, to: to + by }, axis);
}

/** Not beyond the ends by more than a margin, and never so near that nothing is left. */
export function clampRange({ from, to }: AxisRange, axis: Float64Array): AxisRange {
  const end = axis[axis.length - 1] ?? 0;
  const minWidth = Math.max(end / 1e7, 1e-3);
  const width = Math.min(Math.max(to - from, minWidth), (end || 1) * 1.04);
  const margin = width * 0.02;
  const start = Math.min(Math.max((from + to - width) / 2, -margin), Math.max(end + margin - width, -margin));
  return { from: start, to: start + width };
}
