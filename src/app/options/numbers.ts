import { parseDuration } from '../../hosts/node-api/duration.js';
import { UsageError } from '../usage-error.js';

/** Parses a flag's value as a safe integer of at least `min`. Throws UsageError. */
export function parseIntegerFlag(flag: string, text: string, min: number): number {
  const value = Number(text);
  if (/^\d{1,16}$/.test(text) && Number.isSafeInteger(value) && value >= min) return value;
  const range = value > Number.MAX_SAFE_INTEGER ? `from ${min} to ${Number.MAX_SAFE_INTEGER}` : `of at least ${min}`;
  const given = /^-?[\d.]+$/.test(text) ? text : `"${text}"`;
  throw new UsageError((nameOf) => `${nameOf(flag)} must be an integer ${range}, but got ${given}.`);
}

/** Parses `--imbalance`, a share such as `5%` or `0.05`, as a fraction. Throws UsageError. */
export function parseImbalanceFlag(text: string): number {
  const [, digits, percentSign] = /^(\d{1,9}(?:\.\d*)?|\.\d+)(%?)$/.exec(text) ?? [];
  if (digits === undefined)
    throw new UsageError((nameOf) => `${nameOf('--imbalance')} must be a share such as 5% or 0.05, but got "${text}".`);
  const value = Number(digits);
  if (percentSign === '%') return value / 100;
  if (value <= 1) return value;
  throw new UsageError(
    (nameOf) =>
      `${nameOf('--imbalance')} ${text} is ambiguous. Write ${text}% or ${Number((value * 100).toPrecision(12))}%.`,
  );
}

/** Parses `--jobs`, the number of parallel processes. */
export function parseJobsFlag(text: string): number {
  const jobs = parseIntegerFlag('--jobs', text, 1);
  if (jobs <= MAX_JOBS) return jobs;
  throw new UsageError((nameOf) => `${nameOf('--jobs')} must be at most ${MAX_JOBS}, but got ${jobs}.`);
}

const MAX_JOBS = 256;

/** Parses `0.9` or `90%` as a number from 0 to 1. Throws UsageError. */
export function parseFractionFlag(flag: string, text: string): number {
  const [, digits, percent] = /^(\d+(?:\.\d+)?|\.\d+)(%?)$/.exec(text.trim()) ?? [];
  const fraction = Number(digits) / (percent === '%' ? 100 : 1);
  if (fraction >= 0 && fraction <= 1) return fraction;
  throw new UsageError(
    (nameOf) => `${nameOf(flag)} must be a number from 0 to 1 or a percentage, such as 0.9 or 90%, but got "${text}".`,
  );
}

/** Parses a positive duration as milliseconds. Throws UsageError. */
export function parseTimeoutFlag(flag: string, text: string): number {
  const ns = parseDuration(text);
  if (ns !== undefined && ns > 0) return ns / 1e6;
  throw new UsageError(
    (nameOf) => `${nameOf(flag)} must be a positive duration such as 30s, 5m or 2h, but got "${text}".`,
  );
}

/** Parses a range of event indexes: `A..B`, `A..` or `..B`. A single index `A` selects the events around it. */
export function parseEventRange(flag: string, text: string): [first: number, last: number] {
  const match = /^#?(\d{1,15})?(\.\.)?#?(\d{1,15})?$/.exec(text);
  if (
    match === null ||
    (match[1] === undefined && match[3] === undefined) ||
    (match[2] === undefined && match[3] !== undefined)
  )
    throw new UsageError(
      (nameOf) => `${nameOf(flag)} must be a range such as 120..140 or an index such as 120, but got "${text}".`,
    );
  if (match[2] === undefined)
    return [Math.max(Number(match[1]) - CONTEXT_EVENTS, 0), Number(match[1]) + CONTEXT_EVENTS];
  const first = Number(match[1] ?? 0);
  const last = match[3] === undefined ? Number.MAX_SAFE_INTEGER : Number(match[3]);
  if (first > last) throw new UsageError((nameOf) => `${nameOf(flag)} ${text} is reversed. Put the lower index first.`);
  return [first, last];
}

/** How many events a single index selects on each side. */
const CONTEXT_EVENTS = 10;

export const DECIMAL = /^\d{1,15}(\.\d+)?$/;

/** Adds `unit` to a bare number, and returns the duration in scenario syntax and in ns. Throws UsageError. */
export function parseDurationFlag(flag: string, given: string, unit: 's' | 'ms'): { text: string; ns: number } {
  const ns = parseDuration(given, unit);
  if (ns !== undefined) return { text: DECIMAL.test(given) ? `${given}${unit}` : given, ns };
  throw new UsageError((nameOf) => `${nameOf(flag)} must be a duration such as 250ms, 30s or 2m, but got "${given}".`);
}

/** Parses an integer from 1 to `max`. Throws UsageError. */
export function parseCountFlag(flag: string, text: string, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= max) return Number(text);
  throw new UsageError((nameOf) => `${nameOf(flag)} must be an integer from 1 to ${max}, but got "${text}".`);
}
