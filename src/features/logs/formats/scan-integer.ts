import { type TokenTable, tokenOf, type ValueToken } from '../../../history/transactions/tokens.js';
import { MAX_NUMBER_DIGITS } from './edn/numbers.js';

/** The reusable output of `scanIntegerToken`: the offset after the integer, and its token. */
export interface ScannedInteger {
  end: number;
  token: ValueToken;
}

/**
 * Scans the integer at `at` without losing precision, and returns its number of digits. That is 0 if there is no
 * integer. If it exceeds MAX_NUMBER_DIGITS, `scanned.token` is not valid.
 */
export function scanIntegerToken(bytes: Buffer, at: number, tokens: TokenTable, scanned: ScannedInteger): number {
  const isNegative = bytes[at] === 45;
  const from = isNegative ? at + 1 : at;
  let end = from;
  let value = 0;
  for (let digit = bytes[end]! - 48; digit >= 0 && digit <= 9; digit = bytes[++end]! - 48) value = value * 10 + digit;
  scanned.end = end;
  if (value > Number.MAX_SAFE_INTEGER) {
    if (end - from <= MAX_NUMBER_DIGITS) scanned.token = tokenOf(tokens, BigInt(bytes.toString('latin1', at, end)));
  } else scanned.token = isNegative ? 0 - value : value;
  return end - from;
}

/** Returns the offset after any spaces, tabs and carriage returns, and optionally newlines. */
export function skipLogWhitespace(bytes: Uint8Array, at: number, includeNewlines: boolean): number {
  let p = at;
  for (let c = bytes[p]!; c === 32 || c === 9 || c === 13 || (includeNewlines && c === 10); c = bytes[++p]!);
  return p;
}
