/** Nanoseconds per duration unit. */
export const DURATION_UNITS: Readonly<Record<string, number>> = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9 };

/**
 * Parses a duration such as `5ms` or `1.5s` into ns. Returns undefined if it is invalid or not a whole number of ns.
 */
export function parseDuration(text: unknown): number | undefined {
  if (typeof text !== 'string') return undefined;
  const match = /^(\d{1,9})(?:\.(\d{1,9}))?(ns|us|ms|s|m)$/.exec(text);
  if (match === null) return undefined;
  const [, whole, fraction = '', unit] = match;
  const scale = DURATION_UNITS[unit!]!;
  const ns = (Number(whole + fraction) * scale) / Number(`1${'0'.repeat(fraction.length)}`);
  return Number.isSafeInteger(ns) ? ns : undefined;
}
