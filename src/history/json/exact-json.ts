/**
 * JSON in which integers of any size keep their value. An integer beyond 2^53 is represented as
 * `{"$integer": "9007199254740993"}`. That is plain JSON itself, so it survives being recorded and read again, and it can
 * be compared by structure.
 */

/** 2^53 has 16 digits. */
const LONG_DIGITS = /\d{16}/;
const LONG_INTEGER = /^-?[1-9]\d{15,}$/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Like JSON.parse, but does not round integers. */
export function parseExactJson(text: string): unknown {
  return JSON.parse(LONG_DIGITS.test(text) ? text.replace(STRING_OR_NUMBER, wrapLargeInteger) : text);
}

function wrapLargeInteger(token: string): string {
  return LONG_INTEGER.test(token) && !Number.isSafeInteger(Number(token)) ? `{"$integer":"${token}"}` : token;
}

/** Returns the integer that a parsed value stands for, as a bigint only if it is beyond 2^53. */
export function parseExactInteger(value: unknown): number | bigint | undefined {
  if (Number.isSafeInteger(value)) return value as number;
  const digits = (value as { $integer?: unknown } | null | undefined)?.$integer;
  if (typeof digits !== 'string' || !LONG_INTEGER.test(digits)) return undefined;
  return Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);
}

/** Restores the large integers in a serialized value, so that a message shows what the node sent. */
export function unwrapLargeIntegers(text: string): string {
  return text.replace(/\{"\$integer":"(-?\d+)"\}/g, '$1');
}

/** Serializes a value with sorted keys and with large integers as numbers. Equal values have equal texts. */
export function canonicalJson(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const fields = value as Record<string, unknown>;
  const keys = Object.keys(fields).sort();
  const digits = fields.$integer;
  if (keys.length === 1 && typeof digits === 'string' && LONG_INTEGER.test(digits)) return digits;
  return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalJson(fields[key])}`).join(',')}}`;
}
