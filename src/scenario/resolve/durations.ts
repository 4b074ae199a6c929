import {
  DURATION_UNITS,
  type DurationDistribution,
  parseDistribution,
  parseDuration,
} from '../../hosts/node-api/duration.js';
import type { ScenarioDocument } from '../document.js';
import type { FieldPath } from '../validate/field-error.js';

export const ZERO_SPAN: DurationDistribution = { constant: 0 };

/** Converts a well-formed duration to nanoseconds. If it is too long or fractional, reports that and returns 0. */
export function resolveDuration(document: Pick<ScenarioDocument, 'report'>, path: FieldPath, value: unknown): number {
  const ns = parseDuration(value);
  if (ns !== undefined) return ns;
  const [, number, unit] = /^([\d.]+)([a-z]+)$/.exec(String(value))!;
  const tooLong = Number(number) * DURATION_UNITS[unit!]! > Number.MAX_SAFE_INTEGER;
  document.report(
    tooLong
      ? { path, message: `${value} is too long`, expected: 'at most 100 days' }
      : { path, message: `${value} is not a whole number of nanoseconds`, expected: 'a duration in whole nanoseconds' },
  );
  return 0;
}

/** Like `resolveDuration`, but also rejects zero. */
export function resolvePositiveDuration(document: ScenarioDocument, path: FieldPath, value: unknown): number {
  const ns = resolveDuration(document, path, value);
  if (ns === 0 && document.isValid(path)) {
    document.report({ path, message: `${path[path.length - 1]} cannot be zero`, expected: 'a positive duration' });
  }
  return ns;
}

/** Resolves a well-formed duration or distribution of durations. A missing value means zero. */
export function resolveSpan(document: ScenarioDocument, path: FieldPath, value: unknown): DurationDistribution {
  if (value === undefined) return ZERO_SPAN;
  const span = parseDistribution(value);
  if (span !== undefined) return span;
  if (typeof value === 'string') resolveDuration(document, path, value);
  else {
    const [[kind, inner]] = Object.entries(value as object) as [[string, unknown]];
    if (Array.isArray(inner)) checkRange(document, [...path, kind], inner);
    else resolveDuration(document, [...path, kind], inner);
  }
  return ZERO_SPAN;
}

function checkRange(document: ScenarioDocument, path: FieldPath, range: unknown[]): void {
  const [low, high] = range.map((end, i) => resolveDuration(document, [...path, i], end));
  if (low! > high!) document.report({ path, message: 'the range is reversed', expected: 'the shorter duration first' });
}
