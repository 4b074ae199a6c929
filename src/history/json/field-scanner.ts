import { type ExactNumber, isExactNumber } from '../../support/exact-numbers.js';
import type { History } from '../history.js';
import { parseExactJson } from './exact-json.js';

/**
 * Extracts fields from JSON bytes without parsing them, for checkers that need a few fields from millions of bodies.
 * The input must be valid JSON, which the history parser guarantees. For untrusted input, use
 * io/parser/validate-json.ts.
 */

const QUOTE = 34;
const COMMA = 44;
const COLON = 58;
const BACKSLASH = 92;

/** Locates a fixed set of fields in event bodies. */
export interface FieldScanner {
  /** Scans the body of an event and fills in `offsets`. Returns false if the event has no body. */
  scan(row: number): boolean;
  /**
   * For each key, the offset of its value in `bytes()`, or -1 if it is absent. For a duplicate key, the first one wins.
   */
  readonly offsets: Int32Array;
  /** Returns the buffer that holds the most recently scanned body. */
  bytes(): Uint8Array;
}

export function createFieldScanner(history: History, keys: readonly string[]): FieldScanner {
  const names = encodeKeys(...keys);
  const offsets = new Int32Array(keys.length);
  let bytes: Uint8Array = new Uint8Array(0);
  return {
    offsets,
    bytes: () => bytes,
    scan(row) {
      if (history.bodyLength(row) === 0) {
        offsets.fill(-1);
        return false;
      }
      bytes = history.bodyBytes(row);
      findFields(bytes, history.bodyStart(row), names, offsets);
      return true;
    },
  };
}

/** Encodes keys as UTF-8 for `findFields`. */
export function encodeKeys(...keys: readonly string[]): readonly Uint8Array[] {
  return keys.map((key) => new Uint8Array(Buffer.from(key)));
}

/**
 * Scans the object at `from` and sets `offsets[n]` to the offset of the value of `names[n]`, or to -1 if it is absent.
 * A key that is written with escapes is not found.
 */
export function findFields(bytes: Uint8Array, from: number, names: readonly Uint8Array[], offsets: Int32Array): void {
  for (let n = 0; n < offsets.length; n++) offsets[n] = -1;
  let remaining = names.length;
  let p = from + 1;
  // Whitespace is rare, so check for it only when the expected byte is not there.
  if (bytes[p] !== QUOTE) p = skipJsonSpace(bytes, p);
  while (bytes[p] === QUOTE) {
    const keyFrom = ++p;
    let byte = bytes[p]!;
    while (byte !== QUOTE && byte !== BACKSLASH) byte = bytes[++p]!;
    if (byte === BACKSLASH) p = skipJsonString(bytes, keyFrom - 1) - 1;
    const key = indexOfName(bytes, keyFrom, p, names);
    if (bytes[++p] !== COLON) p = skipJsonSpace(bytes, p);
    byte = bytes[++p]!;
    if (byte <= 32) p = skipJsonSpace(bytes, p);
    if (key >= 0 && offsets[key]! < 0) {
      offsets[key] = p;
      if (--remaining === 0) return;
    }
    p = skipJsonValue(bytes, p);
    if (bytes[p] !== COMMA) p = skipJsonSpace(bytes, p);
    if (bytes[p] !== COMMA) return;
    if (bytes[++p] !== QUOTE) p = skipJsonSpace(bytes, p);
  }
}

/** Returns the index of the name that equals `bytes[from, to)`, or -1. */
export function indexOfName(bytes: Uint8Array, from: number, to: number, names: readonly Uint8Array[]): number {
  for (let n = 0; n < names.length; n++) {
    const name = names[n]!;
    if (name.length !== to - from || name[0] !== bytes[from]) continue;
    let k = 1;
    while (k < name.length && bytes[from + k] === name[k]) k++;
    if (k >= name.length) return n;
  }
  return -1;
}

/** Returns the integer at `p`, or NaN if the value is not a safe integer or `p` is -1. */
export function parseIntegerAt(bytes: Uint8Array, p: number): number {
  if (p < 0) return Number.NaN;
  const negative = bytes[p] === 45;
  const first = negative ? p + 1 : p;
  let at = first;
  let value = 0;
  for (let digit = bytes[at]! - 48; digit >= 0 && digit <= 9; digit = bytes[++at]! - 48) value = value * 10 + digit;
  if (at === first || value > Number.MAX_SAFE_INTEGER || !endsNumber(bytes[at]!)) return Number.NaN;
  return negative ? -value : value;
}

/** Returns the number at `p`, or NaN if the value is none or `p` is -1. */
export function parseNumberAt(bytes: Uint8Array, p: number): ExactNumber {
  const integer = parseIntegerAt(bytes, p);
  if (!Number.isNaN(integer)) return integer;
  const value = parseValueAt(bytes, p);
  return isExactNumber(value) ? value : Number.NaN;
}

/** Parses the four bytes of a little-endian word as a decimal number. Returns -1 unless all four are digits. */
export function parseFourDigits(word: number): number {
  const digits = (word - 0x30303030) | 0;
  // A byte below "0" borrows in the subtraction, and a byte above "9" overflows in the addition. Both set its top bit.
  if (((digits | (digits + 0x76767676)) & 0x80808080) !== 0) return -1;
  const pairs = (Math.imul(digits, 10) + (digits >>> 8)) & 0x00ff00ff;
  return (pairs & 255) * 100 + (pairs >>> 16);
}

function endsNumber(byte: number): boolean {
  return byte === COMMA || byte === 125 || byte === 93 || byte <= 32;
}

/** Parses the value at `p` exactly. Returns undefined if `p` is -1. */
export function parseValueAt(bytes: Uint8Array, p: number): unknown {
  return p < 0 ? undefined : parseExactJson(sliceText(bytes, p, skipJsonValue(bytes, p)));
}

export function sliceText(bytes: Uint8Array, from: number, to: number): string {
  const buffer = bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return buffer.toString(undefined, from, to);
}

/** Whether the bytes at `at` match this ASCII text. */
export function matchesAscii(bytes: Uint8Array, at: number, text: string): boolean {
  for (let k = 0; k < text.length; k++) if (bytes[at + k] !== text.charCodeAt(k)) return false;
  return true;
}

export function skipJsonSpace(bytes: Uint8Array, from: number): number {
  let p = from;
  while (bytes[p]! <= 32) p++;
  return p;
}

/** Returns the offset after the string that starts at `from`. */
export function skipJsonString(bytes: Uint8Array, from: number): number {
  let p = from + 1;
  for (let byte = bytes[p]; byte !== QUOTE; byte = bytes[p]) p += byte === BACKSLASH ? 2 : 1;
  return p + 1;
}

/** Returns the offset after the value that starts at `from`. */
export function skipJsonValue(bytes: Uint8Array, from: number): number {
  let p = from;
  let byte = bytes[p]!;
  if (byte === QUOTE) {
    byte = bytes[++p]!;
    while (byte !== QUOTE && byte !== BACKSLASH) byte = bytes[++p]!;
    return byte === QUOTE ? p + 1 : skipJsonString(bytes, from);
  }
  if (byte !== 123 && byte !== 91) {
    while (byte !== COMMA && byte !== 125 && byte !== 93 && byte > 32) byte = bytes[++p]!;
    return p;
  }
  for (let depth = 0; ;) {
    byte = bytes[p]!;
    if (byte === QUOTE) {
      p = skipJsonString(bytes, p);
      continue;
    }
    p++;
    if (byte === 123 || byte === 91) depth++;
    else if ((byte === 125 || byte === 93) && --depth === 0) return p;
  }
}
