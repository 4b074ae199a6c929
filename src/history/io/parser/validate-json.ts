import { sliceText } from '../../json/field-scanner.js';
import { LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';

/**
 * A strict JSON validator for untrusted lines. It builds no values. The input must have a newline after the value,
 * which stops every loop. For JSON that is already validated, json/field-scanner.ts has faster functions without these
 * checks.
 */

/** Returns the offset after the JSON value at `at`. Throws LineError if it is invalid or nested too deeply. */
export function validateJsonValue(bytes: Uint8Array, at: number): number {
  let p = at;
  let depth = 0;
  for (;;) {
    const c = bytes[p]!;
    if (c === 34) p = validateJsonString(bytes, p);
    else if (c === 123 || c === 91) {
      if (depth === HISTORY_LIMITS.depth) {
        throw new LineError('JSON is nested too deeply', `the limit is ${HISTORY_LIMITS.depth} levels`);
      }
      closers[depth++] = c + 2;
      p = skipInlineSpace(bytes, p + 1);
      if (bytes[p] !== c + 2) {
        if (c === 123) p = skipKey(bytes, skipInlineSpace(bytes, skipPlainMembers(bytes, p)));
        continue;
      }
      depth--;
      p++;
    } else if (c === 45 || (c >= 48 && c <= 57)) p = skipNumber(bytes, p);
    else p = skipLiteral(bytes, p);

    for (;;) {
      if (depth === 0) return p;
      p = skipInlineSpace(bytes, p);
      const next = bytes[p];
      if (next === 44) {
        p = skipInlineSpace(bytes, p + 1);
        if (closers[depth - 1] === 125) p = skipKey(bytes, skipInlineSpace(bytes, skipPlainMembers(bytes, p)));
        break;
      }
      if (next !== closers[depth - 1])
        throw invalidJsonError(bytes, p, closers[depth - 1] === 125 ? 'a comma or }' : 'a comma or ]');
      depth--;
      p++;
    }
  }
}

/**
 * Fast path for vector clocks: skips object members of the form `"key":123,` without escapes or spaces. Returns the
 * offset of the first member that has another form.
 */
function skipPlainMembers(bytes: Uint8Array, at: number): number {
  let p = at;
  while (bytes[p] === 34) {
    let q = p + 1;
    let c = bytes[q]!;
    while (c !== 34 && c >= 32 && c !== 92) c = bytes[++q]!;
    if (c !== 34 || bytes[q + 1] !== 58) return p;
    q += 2;
    c = bytes[q]!;
    if (c < 49 || c > 57) return p;
    while (c >= 48 && c <= 57) c = bytes[++q]!;
    if (c !== 44) return p;
    p = q + 1;
  }
  return p;
}

/** Returns the offset after the string whose opening quote is at `at`. Throws LineError if it is invalid. */
export function validateJsonString(bytes: Uint8Array, at: number): number {
  let p = at + 1;
  for (;;) {
    const c = bytes[p]!;
    if (c === 34) return p + 1;
    if (c < 32) throw invalidJsonError(bytes, p, 'a closing quote');
    if (c === 92) p = skipEscape(bytes, p);
    else p++;
  }
}

/** Creates an error that quotes the text at `at`. */
export function invalidJsonError(bytes: Uint8Array, at: number, expected: string): LineError {
  const c = bytes[at];
  let found = 'end of line';
  if (c !== undefined && c !== 10 && c !== 13) {
    let end = at + 1;
    while (end - at < 12 && bytes[end]! >= 32 && bytes[end] !== 44) end++;
    found = JSON.stringify(sliceText(bytes, at, end));
  }
  return new LineError(`invalid JSON: unexpected ${found}`, `expected ${expected}`);
}

/** A stack of the closing brackets of the currently open objects and arrays. */
const closers = new Uint8Array(HISTORY_LIMITS.depth);

function skipKey(bytes: Uint8Array, at: number): number {
  if (bytes[at] !== 34) throw invalidJsonError(bytes, at, 'a quoted key');
  const colon = skipInlineSpace(bytes, validateJsonString(bytes, at));
  if (bytes[colon] !== 58) throw invalidJsonError(bytes, colon, 'a colon');
  return skipInlineSpace(bytes, colon + 1);
}

/** Skips spaces and tabs. It stops at a newline, which ends the event. */
export function skipInlineSpace(bytes: Uint8Array, at: number): number {
  let p = at;
  while (bytes[p] === 32 || bytes[p] === 9) p++;
  return p;
}

function skipEscape(bytes: Uint8Array, at: number): number {
  const c = bytes[at + 1]!;
  if (c === 117) {
    for (let k = 2; k < 6; k++)
      if (!isHex(bytes[at + k]!)) throw invalidJsonError(bytes, at, 'four hex digits after \\u');
    return at + 6;
  }
  // " \ / b f n r t
  if (c === 34 || c === 92 || c === 47 || c === 98 || c === 102 || c === 110 || c === 114 || c === 116) return at + 2;
  throw invalidJsonError(bytes, at, 'a valid JSON escape');
}

function isHex(c: number): boolean {
  return (c >= 48 && c <= 57) || (c >= 97 && c <= 102) || (c >= 65 && c <= 70);
}

function skipNumber(bytes: Uint8Array, at: number): number {
  let p = bytes[at] === 45 ? at + 1 : at;
  if (bytes[p] === 48) p++;
  else p = skipDigits(bytes, p);
  if (bytes[p] === 46) p = skipDigits(bytes, p + 1);
  if (bytes[p] === 101 || bytes[p] === 69) {
    p++;
    if (bytes[p] === 43 || bytes[p] === 45) p++;
    p = skipDigits(bytes, p);
  }
  return p;
}

function skipDigits(bytes: Uint8Array, at: number): number {
  let p = at;
  while (bytes[p]! >= 48 && bytes[p]! <= 57) p++;
  if (p === at) throw invalidJsonError(bytes, at, 'a digit');
  return p;
}

const LITERALS = ['true', 'false', 'null'].map((literal) => Buffer.from(literal));

function skipLiteral(bytes: Uint8Array, at: number): number {
  for (const literal of LITERALS) {
    let k = 0;
    while (k < literal.length && literal[k] === bytes[at + k]) k++;
    if (k === literal.length) return at + k;
  }
  throw invalidJsonError(bytes, at, 'a JSON value');
}
