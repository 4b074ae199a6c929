/** A vertical axis. `position` maps a value to the range from 0 (bottom) to 1 (top). */
export interface ChartScale {
  ticks: number[];
  position(value: number): number;
}

/** Returns a scale from 0 to at least `max`, with ticks at round numbers. */
export function createLinearScale(max: number, intervals = 5): ChartScale {
  const rough = (max || 1) / intervals;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * [1, 2, 5, 10].find((factor) => factor * power >= rough)!;
  const count = Math.ceil((max || 1) / step);
  return { ticks: Array.from({ length: count + 1 }, (_, i) => i * step), position: (value) => value / (count * step) };
}

/**
 * Returns a scale that covers the positive values, with ticks at powers of ten. Zero is drawn at the bottom. It
 * begins and ends at a tick unless it `isTight`, which suits a low plot.
 */
export function createLogScale(values: readonly number[], { isTight = false } = {}): ChartScale {
  const exponents = values.filter((value) => value > 0).map(Math.log10);
  const least = exponents.length === 0 ? 0 : exponents.reduce((a, b) => Math.min(a, b));
  const low = isTight ? least : Math.floor(least);
  const greatest = exponents.reduce((a, b) => Math.max(a, b), low + 1);
  const high = isTight ? greatest : Math.ceil(greatest);
  const firstTick = Math.ceil(low);
  return {
    ticks: Array.from({ length: Math.floor(high) - firstTick + 1 }, (_, i) => 10 ** (firstTick + i)),
    position: (value) => Math.max(Math.log10(value) - low, 0) / (high - low),
  };
}
