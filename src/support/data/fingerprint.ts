import { isJsonContainer } from '../exact-numbers.js';
import { containerKindOf } from './data-digest.js';

/**
 * Returns a text that is the same for two values exactly when they hold the same data. Unlike JSON, it distinguishes
 * Maps, Sets, bigints, undefined and NaN. The order of keys counts, because code can observe it. Throws TypeError for
 * a value whose data cannot be seen, and RangeError for a cyclic one.
 */
export function fingerprintOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') throw new TypeError(`it contains a ${typeof value}`);
  if (!isJsonContainer(value)) return String(value);
  if (Array.isArray(value)) return `[${value.map(fingerprintOf).join(', ')}]`;
  const kind = containerKindOf(value);
  if (kind !== 'Object') return `${kind} ${fingerprintOf([...(value as Iterable<unknown>)])}`;
  const fields = Object.entries(value).map(([key, field]) => `${JSON.stringify(key)}: ${fingerprintOf(field)}`);
  return `{${fields.join(', ')}}`;
}
