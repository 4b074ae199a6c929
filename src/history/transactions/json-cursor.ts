import { skipJsonSpace, skipJsonValue, sliceText } from '../json/field-scanner.js';
import { internJsonString } from '../json/interner.js';
import { type TokenTable, tokenOf, tokenOfBytes, type ValueToken } from './tokens.js';

/**
 * A place in JSON that is known to be valid, for reading values of millions of small bodies as tokens, without an object
 * for each. Its functions move it on.
 */
export interface JsonCursor {
  readonly tokens: TokenTable;
  bytes: Uint8Array;
  at: number;
  /** What `takeScalar` found last. */
  token: ValueToken;
}

export const JSON_VALUE = { scalar: 0, null: 1, array: 2, object: 3 } as const;

export function createJsonCursor(tokens: TokenTable): JsonCursor {
  return { tokens, bytes: new Uint8Array(0), at: 0, token: 0 };
}

/** Passes over blanks and answers the byte that stands there. */
export function peekJson(cursor: JsonCursor): number {
  const { bytes } = cursor;
  cursor.at = skipJsonSpace(bytes, cursor.at);
  return bytes[cursor.at]!;
}

/** Passes over `c`, if it stands there. */
export function consumeJsonByte(cursor: JsonCursor, c: number): boolean {
  if (peekJson(cursor) !== c) return false;
  cursor.at++;
  return true;
}

/** Passes over one value, whatever it is. */
export function skipCursorValue(cursor: JsonCursor): void {
  cursor.at = skipJsonValue(cursor.bytes, skipJsonSpace(cursor.bytes, cursor.at));
}

/** Takes a scalar; before an array or an object it stays where it is. Answers what was FOUND. */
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
  const isInteger = p > from && digit !== -2 && digit !== 21 && digit !== 53;
  if (!isInteger || value > Number.MAX_SAFE_INTEGER) return readOtherScalar(cursor, c);
  cursor.at = p;
  cursor.token = value;
  return JSON_VALUE.scalar;
}

/** A word, or a number with a sign, a fraction or an exponent, or a large one, which is kept as it is spelt. */
function readOtherScalar(cursor: JsonCursor, c: number): number {
  const { bytes, tokens, at: from } = cursor;
  cursor.at = skipJsonValue(bytes, from);
  if (c === 110) return JSON_VALUE.null;
  const value = JSON.parse(sliceText(bytes, from, cursor.at)) as number | boolean;
  // Beyond 2^53 it would be rounded.
  const isExact = Math.abs(Number(value)) <= Number.MAX_SAFE_INTEGER;
  cursor.token = isExact ? tokenOf(tokens, value) : tokenOfBytes(tokens, bytes, from, cursor.at);
  return JSON_VALUE.scalar;
}
