/** Nanoseconds per duration unit. */
export const DURATION_UNITS: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
  d: 86_400e9,
};

/**
 * Parses a duration such as `5ms` or `1.5s` into ns. Returns undefined if it is invalid, not a whole number of ns, or above
 * 104 days, where numbers stop being exact. A bare number is valid only with a `defaultUnit`.
 */
export function parseDuration(text: unknown, defaultUnit?: 's' | 'ms'): number | undefined {
  if (typeof text !== 'string') return undefined;
  const [, whole, fraction = '', unit = defaultUnit] = /^(\d{1,9})(?:\.(\d{1,9}))?([a-z]{1,2})?$/.exec(text) ?? [];
  if (whole === undefined || unit === undefined || !Object.hasOwn(DURATION_UNITS, unit)) return undefined;
  const ns = (Number(whole + fraction) * DURATION_UNITS[unit]!) / Number(`1${'0'.repeat(fraction.length)}`);
  return Number.isSafeInteger(ns) ? ns : undefined;
}
