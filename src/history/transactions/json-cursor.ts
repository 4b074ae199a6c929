import { parseExactJson } from '../json/exact-json.js';
import { skipJsonSpace, skipJsonValue, sliceText } from '../json/field-scanner.js';
import { internJsonString } from '../json/interner.js';
import { type TokenTable, tokenOf, type ValueToken } from './tokens.js';

/**
 * A cursor over JSON that is known to be valid. It reads values as tokens, so that millions of small bodies can be
 * processed without allocating objects.
 */
export interface JsonCursor {
  readonly tokens: TokenTable;
  bytes: Uint8Array;
  at: number;
  /** The token of the last scalar that `readJsonScalar` read. */
  token: ValueToken;
}

export const JSON_VALUE = { scalar: 0, null: 1, array: 2, object: 3 } as const;

export function createJsonCursor(tokens: TokenTable): JsonCursor {
  return { tokens, bytes: new Uint8Array(0), at: 0, token: 0 };
}

/** Skips whitespace and returns the next byte. */
export function peekJson(cursor: JsonCursor): number {
  const { bytes } = cursor;
  cursor.at = skipJsonSpace(bytes, cursor.at);
  return bytes[cursor.at]!;
}

/** Consumes the byte `c` if it is next, and returns whether it was. */
export function consumeJsonByte(cursor: JsonCursor, c: number): boolean {
  if (peekJson(cursor) !== c) return false;
  cursor.at++;
  return true;
}

/** Skips one value of any kind. */
export function skipCursorValue(cursor: JsonCursor): void {
  cursor.at = skipJsonValue(cursor.bytes, skipJsonSpace(cursor.bytes, cursor.at));
}

/** Returns the JSON_VALUE at the cursor. A scalar or null is consumed; an array or object is not. */
export function readJsonScalar(cursor: JsonCursor): number {
  const c = peekJson(cursor);
  const { bytes, tokens, at: from } = cursor;
  if (c === 34) {
    cursor.token = internJsonString(tokens, bytes, from) + 0.5;
    cursor.at = tokens.end;
    return JSON_VALUE.scalar;
  }
  if (c === 91) return JSON_VALUE.array;
  if (c === 123) return JSON_VALUE.object;
  let p = from;
  let value = 0;
  let digit = c - 48;
  while (digit >= 0 && digit <= 9) {
    value = value * 10 + digit;
    digit = bytes[++p]! - 48;
  }
  // -2, 21 and 53 are ".", "E" and "e" minus "0".
  const isInteger = p > from && digit !== -2 && digit !== 21 && digit !== 53;
  if (!isInteger || value > Number.MAX_SAFE_INTEGER) return readOtherScalar(cursor, c);
  cursor.at = p;
  cursor.token = value;
  return JSON_VALUE.scalar;
}

/** Reads a literal, or a number that is negative, fractional, in exponent notation or very large. */
function readOtherScalar(cursor: JsonCursor, c: number): number {
  const { bytes, tokens, at: from } = cursor;
  cursor.at = skipJsonValue(bytes, from);
  if (c === 110) return JSON_VALUE.null;
  cursor.token = tokenOf(tokens, parseExactJson(sliceText(bytes, from, cursor.at)));
  return JSON_VALUE.scalar;
}
