import type { History } from '../history.js';

/**
 * JSON read off its bytes, without parsing it, for those who need a little of each of millions of bodies. It is known to
 * be valid, as the reader of histories has verified; `files/skip-json.ts` is for what nobody has verified.
 */

const QUOTE = 34;
const COMMA = 44;
const COLON = 58;
const BACKSLASH = 92;

/** Finds the same few fields in one body after another. */
export interface FieldScanner {
  /** Looks through the row's body; false where it has none. Tells where the values begin by `places`. */
  scan(row: number): boolean;
  /** By key: where in `bytes` the value of the body scanned last begins, or -1. Of a key that stands twice, the first. */
  readonly offsets: Int32Array;
  /** The bytes of the body scanned last. */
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

/** Keys as `findFields` wants them. */
export function encodeKeys(...keys: readonly string[]): readonly Uint8Array[] {
  return keys.map((key) => new Uint8Array(Buffer.from(key)));
}

/**
 * Notes in `places` where in the object that begins at `from` the values of the keys `names` begin; -1 where they do not
 * stand. A key that is spelt with escapes is not found.
 */
export function findFields(bytes: Uint8Array, from: number, names: readonly Uint8Array[], offsets: Int32Array): void {
  for (let n = 0; n < offsets.length; n++) offsets[n] = -1;
  let remaining = names.length;
  let p = from + 1;
  // Spaces are rare, so that they are looked for only where something else was expected.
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

/** Which of the names stands in [from, to), or -1. */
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

/** The integer at `p`, or NaN where none stands there, or one beyond 2^53 - 1. */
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

/** The number that the four bytes of a little-endian word spell, or -1 unless all of them are digits. */
export function parseFourDigits(word: number): number {
  const digits = (word - 0x30303030) | 0;
  // A byte below "0" has borrowed, and one above "9" overflows: either sets its highest bit.
  if (((digits | (digits + 0x76767676)) & 0x80808080) !== 0) return -1;
  const pairs = (Math.imul(digits, 10) + (digits >>> 8)) & 0x00ff00ff;
  return (pairs & 255) * 100 + (pairs >>> 16);
}

function endsNumber(byte: number): boolean {
  return byte === COMMA || byte === 125 || byte === 93 || byte <= 32;
}

/** What `JSON.parse` makes of the value that begins at `p`; undefined where `p` is -1. */
export function parseValueAt(bytes: Uint8Array, p: number): unknown {
  return p < 0 ? undefined : JSON.parse(sliceText(bytes, p, skipJsonValue(bytes, p)));
}

export function sliceText(bytes: Uint8Array, from: number, to: number): string {
  const buffer = bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return buffer.toString(undefined, from, to);
}

/** Whether these ASCII characters stand at `at`. */
export function matchesAscii(bytes: Uint8Array, at: number, text: string): boolean {
  for (let k = 0; k < text.length; k++) if (bytes[at + k] !== text.charCodeAt(k)) return false;
  return true;
}

export function skipJsonSpace(bytes: Uint8Array, from: number): number {
  let p = from;
  while (bytes[p]! <= 32) p++;
  return p;
}

/** Behind the closing quote of the string that begins at `from`. */
export function skipJsonString(bytes: Uint8Array, from: number): number {
  let p = from + 1;
  for (let byte = bytes[p]; byte !== QUOTE; byte = bytes[p]) p += byte === BACKSLASH ? 2 : 1;
  return p + 1;
}

/** Behind the value that begins at `from`. */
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
  for (let depth = 0; ; ) {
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
