import { sliceText } from '../../json/field-scanner.js';
import { LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';
import {
  BODY,
  CLOCK,
  EVENT_KEYS,
  FIRST_NAME_KEY,
  IN_REPLY_TO,
  KEY_LENGTHS,
  KEY_LOOKAHEAD,
  MSG_ID,
  matchEventKey,
  RAW,
  TX,
  WHY,
} from './keys.js';
import { findRecentShortName, internNameAt, type NameTable } from './name-table.js';
import { internTransactionIdAt, type TransactionIdTable } from './transaction-ids.js';
import { invalidJsonError, skipInlineSpace, validateJsonString, validateJsonValue } from './validate-json.js';

/** The fields of one event line. One instance is reused for all lines, so only the fields in `present` are valid. */
export interface ScannedLine {
  /** A bit set of the key IDs on this line. */
  present: number;
  /** The integer fields, by key ID. */
  readonly numbers: Float64Array;
  /** The IDs of the interned names, indexed by key ID minus FIRST_NAME_KEY. */
  readonly names: Int32Array;
  tx: number;
  /** The byte ranges of `body` and `why`, including braces and quotes. */
  bodyStart: number;
  bodyEnd: number;
  whyStart: number;
  whyEnd: number;
  /** The table for each name field, indexed like `names`. */
  readonly nameTables: readonly NameTable[];
  readonly transactions: TransactionIdTable;
  /** For `scanRecordedLine`: the key that last followed each key, by event kind. */
  readonly nextKeyCache: Uint8Array;
}

/** The number of event kinds that have their own entries in `nextKeyCache`. Further kinds share them. */
export const CACHED_KINDS = 64;

export function createScannedLine(
  tables: Record<'v' | 'k' | 'node' | 'to' | 'type' | 'from', NameTable>,
  transactions: TransactionIdTable,
): ScannedLine {
  return {
    present: 0,
    numbers: new Float64Array(FIRST_NAME_KEY),
    names: new Int32Array(TX - FIRST_NAME_KEY),
    tx: -1,
    bodyStart: 0,
    bodyEnd: 0,
    whyStart: 0,
    whyEnd: 0,
    nameTables: EVENT_KEYS.slice(FIRST_NAME_KEY, TX).map((key) => tables[key as keyof typeof tables]),
    transactions,
    nextKeyCache: new Uint8Array(CACHED_KINDS * EVENT_KEYS.length),
  };
}

const SIGNED_KEYS = (1 << MSG_ID) | (1 << IN_REPLY_TO) | (1 << CLOCK);

/**
 * Scans one line into `line` and returns the offset after its newline. The line must be one valid JSON object, and each
 * known key must appear at most once and have the right type. Unknown keys are skipped. `bytes` must contain a newline
 * after `at`, and `view` must cover the same bytes. Throws LineError.
 */
export function scanEventLine(bytes: Uint8Array, view: DataView, at: number, line: ScannedLine): number {
  const lastFastOffset = view.byteLength - KEY_LOOKAHEAD;
  let present = 0;
  let p = bytes[at] === 123 ? at : skipInlineSpace(bytes, at);
  if (bytes[p] !== 123) throw invalidJsonError(bytes, p, 'a JSON object');
  p++;
  if (bytes[p] !== 34) p = skipInlineSpace(bytes, p);
  while (bytes[p] !== 125) {
    let key = p <= lastFastOffset ? matchEventKey(view, p) : -1;
    if (key >= 0) p += KEY_LENGTHS[key]!;
    else {
      if (bytes[p] !== 34) throw invalidJsonError(bytes, p, 'a quoted key');
      const end = validateJsonString(bytes, p);
      key = EVENT_KEYS.indexOf(JSON.parse(sliceText(bytes, p, end)));
      p = skipInlineSpace(bytes, end);
      if (bytes[p] !== 58) throw invalidJsonError(bytes, p, 'a colon');
      p++;
    }
    if (bytes[p]! <= 32) p = skipInlineSpace(bytes, p);
    if (key < 0) {
      p = validateJsonValue(bytes, p);
    } else {
      const bit = 1 << key;
      if ((present & bit) !== 0) {
        throw new LineError(`duplicate key "${EVENT_KEYS[key]}"`, 'each key may appear only once in an event');
      }
      present |= bit;
      if (key < FIRST_NAME_KEY) p = scanIntegerField(bytes, p, line.numbers, key);
      else if (key < TX) p = scanNameField(bytes, view, p, line, key);
      else p = scanTextField(bytes, p, key, line);
    }
    let c = bytes[p];
    if (c !== 44 && c !== 125) c = bytes[(p = skipInlineSpace(bytes, p))];
    if (c === 125) break;
    if (c !== 44) throw invalidJsonError(bytes, p, 'a comma or }');
    p++;
    if (bytes[p] !== 34) {
      p = skipInlineSpace(bytes, p);
      if (bytes[p] !== 34) throw invalidJsonError(bytes, p, 'a quoted key');
    }
  }
  p++;
  if (bytes[p] !== 10) p = skipInlineSpace(bytes, p);
  if (bytes[p] === 13) p++;
  if (bytes[p] !== 10) throw invalidJsonError(bytes, p, 'the end of the line');
  if (p - at > HISTORY_LIMITS.lineBytes) throw lineTooLongError();
  line.present = present;
  return p + 1;
}

export function lineTooLongError(): LineError {
  return new LineError('the line is too long', `the limit is ${HISTORY_LIMITS.lineBytes} bytes`);
}

/** Scans an integer into `out[slot]`. This is the fast path for positive values; `scanAnyInteger` handles the rest. */
export function scanIntegerField(bytes: Uint8Array, at: number, out: Float64Array, slot: number): number {
  let p = at;
  let c = bytes[p]!;
  if (c >= 49 && c <= 57) {
    const stop = at + 9;
    let small = 0;
    while (c >= 48 && c <= 57 && p < stop) {
      small = small * 10 + (c - 48);
      c = bytes[++p]!;
    }
    let value = small;
    while (c >= 48 && c <= 57) {
      value = value * 10 + (c - 48);
      c = bytes[++p]!;
    }
    if ((c === 44 || c === 125) && value <= Number.MAX_SAFE_INTEGER) {
      out[slot] = value;
      return p;
    }
  }
  return scanAnyInteger(bytes, at, out, slot);
}

function scanAnyInteger(bytes: Uint8Array, at: number, out: Float64Array, slot: number): number {
  const negative = bytes[at] === 45;
  const start = negative ? at + 1 : at;
  let p = start;
  let value = 0;
  for (let c = bytes[p]!; c >= 48 && c <= 57; c = bytes[++p]!) value = value * 10 + (c - 48);
  const next = bytes[p];
  const isInvalid =
    p === start || (bytes[start] === 48 && p > start + 1) || (negative && ((1 << slot) & SIGNED_KEYS) === 0);
  if (isInvalid || next === 46 || next === 101 || next === 69 || value > Number.MAX_SAFE_INTEGER) {
    throw wrongTypeError(
      bytes,
      at,
      slot,
      `an integer from ${((1 << slot) & SIGNED_KEYS) === 0 ? '0' : '-(2^53 - 1)'} to 2^53 - 1`,
    );
  }
  out[slot] = negative ? 0 - value : value;
  return p;
}

function wrongTypeError(bytes: Uint8Array, at: number, key: number, expected: string): LineError {
  let end = at;
  while (end - at < 40 && bytes[end] !== 44 && bytes[end] !== 125 && bytes[end]! >= 32) end++;
  const found = sliceText(bytes, at, end);
  return new LineError(`"${EVENT_KEYS[key]}" is ${found}`, `expected ${expected}`);
}

export function scanNameField(bytes: Uint8Array, view: DataView, at: number, line: ScannedLine, key: number): number {
  if (bytes[at] !== 34) throw wrongTypeError(bytes, at, key, 'a string');
  const names = line.nameTables[key - FIRST_NAME_KEY]!;
  const short = at + 9 <= view.byteLength ? findRecentShortName(names, view, at + 1) : -1;
  if (short >= 0) {
    line.names[key - FIRST_NAME_KEY] = short >> 3;
    return at + 2 + (short & 7);
  }
  line.names[key - FIRST_NAME_KEY] = internNameAt(names, bytes, at);
  return names.interner.end;
}

export function scanTextField(bytes: Uint8Array, at: number, key: number, line: ScannedLine): number {
  if (key === BODY) {
    if (bytes[at] !== 123) throw wrongTypeError(bytes, at, key, 'a JSON object');
    line.bodyStart = at;
    return (line.bodyEnd = validateJsonValue(bytes, at));
  }
  if (bytes[at] !== 34) throw wrongTypeError(bytes, at, key, 'a string');
  const end = validateJsonString(bytes, at);
  if (key === WHY) {
    line.whyStart = at;
    line.whyEnd = end;
  } else if (key !== RAW) {
    line.tx = internTransactionIdAt(line.transactions, bytes, at, end);
  }
  return end;
}
