/**
 * JSON in which every number keeps its digits. `parseExactJson` reads whatever the system under test has written, and returns
 * the forms of exact-numbers.ts. `JSON.stringify` writes them back, in our code and in users' rules alike, because this module
 * gives bigints a `toJSON`. A node must not see that, so neither the node library nor a link may import this module.
 */
import {
  bigIntToJson,
  isJsonContainer,
  parseExactNumber,
  parseWithExactNumbers,
  reviveExactNumber,
} from '../../support/exact-numbers.js';

/** Lets the `JSON.stringify` of a realm write a bigint as a number, where it would throw. */
export function enableBigIntJson({ prototype }: BigIntConstructor): void {
  if ('toJSON' in prototype) return;
  Object.defineProperty(prototype, 'toJSON', { value: bigIntToJson, writable: true, configurable: true });
}

enableBigIntJson(BigInt);

/** Like `parseWithExactNumbers`, but also reads the large integers of older files. */
// biome-ignore lint/suspicious/noExplicitAny: it replaces JSON.parse.
export function parseExactJson(text: string): any {
  return text.includes('$integer') ? JSON.parse(text, revive) : parseWithExactNumbers(text);
}

function revive(key: string, value: unknown, context?: { source?: string }): unknown {
  if (typeof value === 'number') return reviveExactNumber(key, value, context);
  // Histories and kept failures up to revision 9 have `{"$integer": "DIGITS"}` for an integer beyond 2^53.
  const digits = isJsonContainer(value) && '$integer' in value && Object.keys(value).length === 1 && value.$integer;
  return typeof digits === 'string' && /^-?[1-9]\d{15,}$/.test(digits) ? parseExactNumber(digits) : value;
}

/** Returns a copy with `change` applied to each value, innermost first, as by a reviver. */
export function mapJsonValues(value: unknown, change: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return change(value.map((item) => mapJsonValues(item ?? null, change)));
  if (!isJsonContainer(value)) return change(value);
  const entries = Object.entries(value).filter(([, field]) => field !== undefined);
  const changed = entries.map(([key, field]) => [key, mapJsonValues(field, change)]);
  return change(Object.fromEntries(changed.filter(([, field]) => field !== undefined)));
}

/** Serializes a value with sorted keys. Equal values have equal texts. */
export function canonicalJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (!isJsonContainer(value)) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const fields = value as Record<string, unknown>;
  const keys = Object.keys(fields).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalJson(fields[key])}`).join(',')}}`;
}
