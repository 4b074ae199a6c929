import type { ExactNumber } from '../../support/exact-numbers.js';
import { createInterner, type Interner, internBytes, internedText, internText } from '../json/interner.js';

/**
 * Encodes a key or value from a log as one number. A safe integer is its own token. Any other value (a string, keyword,
 * large integer, fraction or boolean) is the interned ID of its canonical text, plus 0.5. Equal tokens mean equal
 * values. The canonical text of a string includes its JSON quotes, so "5" differs from 5.
 */
export type ValueToken = number;

/** A non-null key or value from JSON or EDN. */
export type LogScalar = ExactNumber | string | boolean;

export type TokenTable = Interner;

export const createTokenTable: () => TokenTable = createInterner;

/** Returns the token for `bytes[from, to)`, which must be canonical text and not a safe integer. */
export function tokenOfBytes(tokens: TokenTable, bytes: Uint8Array, from: number, to: number): ValueToken {
  return internBytes(tokens, bytes, from, to) + 0.5;
}

/** Like `tokenOfBytes`, for a string. */
export function tokenOfText(tokens: TokenTable, text: string): ValueToken {
  return internText(tokens, text) + 0.5;
}

/** Returns the canonical text of a token. */
export function tokenText(tokens: TokenTable, token: ValueToken): string {
  return Number.isInteger(token) ? String(token) : internedText(tokens, token - 0.5);
}

export function tokenOf(tokens: TokenTable, value: LogScalar): ValueToken {
  // Adding 0 turns -0 into 0, so that both have one token.
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value + 0;
  if (typeof value === 'bigint' && BigInt(Number(value)) === value && Number.isSafeInteger(Number(value))) {
    return Number(value);
  }
  return tokenOfText(tokens, typeof value === 'string' ? JSON.stringify(value) : String(value));
}

/** Formats a token for messages. The quotes of a string are omitted unless that would make it ambiguous. */
export function formatToken(tokens: TokenTable, token: ValueToken): string {
  if (Number.isInteger(token)) return String(token);
  const text = tokenText(tokens, token);
  const inner = text.slice(1, -1);
  const isPlain = text[0] === '"' && /^[A-Za-z_][\w.-]*$/.test(inner) && !/^(true|false|null|nil)$/.test(inner);
  return isPlain ? inner : text;
}

/** Returns a 32-bit hash of a seed and a token. */
export function hashToken(seed: number, token: ValueToken): number {
  // A token may end in .5, so only its double is an integer. Both 32-bit halves of that are mixed into the hash.
  const doubled = token * 2;
  const low = doubled | 0;
  const high = low === doubled ? 0 : Math.floor(doubled / 2 ** 32) | 0;
  let h = Math.imul(seed ^ 0x3c6ef372, 0x9e3779b1) ^ low ^ Math.imul(high, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
  return h ^ (h >>> 15);
}
