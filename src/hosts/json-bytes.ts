/** Strict scanners for JSON tokens in raw bytes. Each takes the offset of a token and returns the offset after it. */

/** Returned instead of an offset if the token is malformed. */
export const MALFORMED = -1;

/** Returns the offset of the next byte that is not JSON whitespace. */
export function skipWhitespace(b: Uint8Array, at: number): number {
  let p = at;
  for (; p < b.length; p++) {
    const c = b[p];
    if (c !== 0x20 && c !== 0x0a && c !== 0x0d && c !== 0x09) break;
  }
  return p;
}

/** `at` must be the opening quote. The caller must have checked that the bytes are valid UTF-8. */
export function endOfString(b: Uint8Array, at: number): number {
  for (let p = at + 1; p < b.length; p++) {
    const c = b[p]!;
    if (c === 0x22) return p + 1;
    if (c < 0x20) return MALFORMED;
    if (c !== 0x5c) continue;
    const escaped = b[++p]!;
    if (escaped === 0x75) {
      for (const end = p + 4; p < end;) if (!isHex(b[++p]!)) return MALFORMED;
    } else if (!SIMPLE_ESCAPES.has(escaped)) return MALFORMED;
  }
  return MALFORMED;
}

/** `at` must be a digit or a minus sign. */
export function endOfNumber(b: Uint8Array, at: number): number {
  let p = b[at] === 0x2d ? at + 1 : at;
  if (b[p] === 0x30) p++;
  else if ((p = skipDigits(b, p)) === MALFORMED) return MALFORMED;
  if (b[p] === 0x2e && (p = skipDigits(b, p + 1)) === MALFORMED) return MALFORMED;
  if (b[p] === 0x65 || b[p] === 0x45) {
    const sign = b[p + 1] === 0x2b || b[p + 1] === 0x2d ? 2 : 1;
    if ((p = skipDigits(b, p + sign)) === MALFORMED) return MALFORMED;
  }
  return p;
}

/** Parses the bytes in [from, to). Returns NaN if they are not an integer or its magnitude exceeds 2^53 - 1. */
export function parseSafeInteger(b: Uint8Array, from: number, to: number): number {
  const negative = b[from] === 0x2d;
  let value = 0;
  for (let p = negative ? from + 1 : from; p < to; p++) {
    const digit = b[p]! - 0x30;
    if (digit < 0 || digit > 9) return Number.NaN;
    value = value * 10 + digit;
    if (value > 9007199254740991) return Number.NaN;
  }
  return negative ? 0 - value : value;
}

/** `at` must be the first letter of true, false or null. */
export function endOfLiteral(b: Uint8Array, at: number): number {
  for (const word of LITERALS) if (bytesMatchAt(b, at, word)) return at + word.length;
  return MALFORMED;
}

/** Returns whether `word` occurs at offset `at`. */
export function bytesMatchAt(b: Uint8Array, at: number, word: Uint8Array): boolean {
  for (let i = 0; i < word.length; i++) if (b[at + i] !== word[i]) return false;
  return true;
}

const SIMPLE_ESCAPES = new Set(Buffer.from('"\\/bfnrt'));
const LITERALS = ['true', 'false', 'null'].map((word) => Buffer.from(word));

function isHex(c: number): boolean {
  return (c >= 0x30 && c <= 0x39) || (c >= 0x41 && c <= 0x46) || (c >= 0x61 && c <= 0x66);
}

function skipDigits(b: Uint8Array, at: number): number {
  let p = at;
  while (b[p]! >= 0x30 && b[p]! <= 0x39) p++;
  return p === at ? MALFORMED : p;
}
