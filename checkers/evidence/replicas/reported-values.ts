import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { isBelow, isExactNumber } from '../../../src/support/exact-numbers.js';
import { truncateText } from '../../../src/support/text/format-text.js';

/**
 * Whether `monotonic` can order the value: a number, or a list of numbers, strings and such lists. A string on its own is
 * refused, because it is usually a formatted number, and "10" sorts before "9".
 */
export function isOrdered(value: unknown): boolean {
  if (!Array.isArray(value)) return isExactNumber(value);
  return value.every((element) => typeof element === 'string' || isOrdered(element));
}

/**
 * Compares two ordered values, lists lexicographically. Returns a negative number if `a` is less than `b`, or undefined
 * if their types differ at the position that decides.
 */
export function compareOrdered(a: unknown, b: unknown): number | undefined {
  if (Array.isArray(a) && Array.isArray(b)) {
    for (let i = 0; i < Math.min(a.length, b.length); i++) {
      const order = compareOrdered(a[i], b[i]);
      if (order !== 0) return order;
    }
    return a.length - b.length;
  }
  // UTF-8 bytes sort by code point, as strings do in Go, Python and Rust.
  if (typeof a === 'string' && typeof b === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b));
  return isExactNumber(a) && isExactNumber(b) ? Number(isBelow(b, a)) - Number(isBelow(a, b)) : undefined;
}

const MAX_VALUE_LENGTH = 90;
/** How many equal characters are shown before the first difference of two long values. */
const CONTEXT_LENGTH = 30;

/** Formats a key, a name or a value as JSON of limited length. */
export function formatReported(value: unknown): string {
  return truncateText(canonicalJson(value), MAX_VALUE_LENGTH, '...');
}

/** Formats two different values. If they are too long, both excerpts include the first difference. */
export function formatDifference(a: unknown, b: unknown): string[] {
  const texts = [canonicalJson(a), canonicalJson(b)];
  let common = 0;
  while (common < texts[0].length && texts[0][common] === texts[1][common]) common++;
  const start = texts.some(({ length }) => length > MAX_VALUE_LENGTH) ? common - CONTEXT_LENGTH : 0;
  return texts.map((text) => truncateText(start > 0 ? `...${text.slice(start)}` : text, MAX_VALUE_LENGTH, '...'));
}
