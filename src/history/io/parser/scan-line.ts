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
import { invalidJsonError, validateJsonString, validateJsonValue } from './validate-json.js';

/** One line, as found; reused for every line. Only what `present` has a bit for is this line's. */
export interface ScannedLine {
  present: number;
  /** Integers by number of key. */
  readonly numbers: Float64Array;
  /** Numbers of names by number of key - FIRST_NAME, each in its own set. */
  readonly names: Int32Array;
  tx: number;
  /** Byte ranges of the values, quotes and braces included. */
  bodyStart: number;
  bodyEnd: number;
  whyStart: number;
  whyEnd: number;
  /** The sets of names, by number of key - FIRST_NAME. */
  readonly nameTables: readonly NameTable[];
  readonly transactions: TransactionIdTable;
  /** What scanRecorded remembers. */
  readonly nextKeyCache: Uint8Array;
}

/** So many kinds have a memory of their own in `follows`. */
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
 * Scans one line, strictly: one JSON object with every key at most once, known keys of the right type. Unknown keys
 * are skipped (they stay in the file). A newline must follow in `b`, and `view` must show the same bytes; answers the
 * place after the newline. Throws LineProblem.
 */
export function scanEventLine(bytes: Uint8Array, view: DataView, at: number, line: ScannedLine): number {
  const lastFastOffset = view.byteLength - KEY_LOOKAHEAD;
  let present = 0;
  let p = bytes[at] === 123 ? at : skipBlank(bytes, at);
  if (bytes[p] !== 123) throw invalidJsonError(bytes, p, 'a JSON object');
  p++;
  if (bytes[p] !== 34) p = skipBlank(bytes, p);
  while (bytes[p] !== 125) {
    let key = p <= lastFastOffset ? matchEventKey(view, p) : -1;
    if (key >= 0) p += KEY_LENGTHS[key]!;
    else {
      if (bytes[p] !== 34) throw invalidJsonError(bytes, p, 'a key in quotes');
      const end = validateJsonString(bytes, p);
      key = EVENT_KEYS.indexOf(JSON.parse(sliceText(bytes, p, end)));
      p = skipBlank(bytes, end);
      if (bytes[p] !== 58) throw invalidJsonError(bytes, p, 'a colon');
      p++;
    }
    if (bytes[p]! <= 32) p = skipBlank(bytes, p);
    if (key < 0) {
      p = validateJsonValue(bytes, p);
    } else {
      const bit = 1 << key;
      if ((present & bit) !== 0) {
        throw new LineError(`"${EVENT_KEYS[key]}" stands there twice`, 'an event has every key at most once');
      }
      present |= bit;
      if (key < FIRST_NAME_KEY) p = scanIntegerField(bytes, p, line.numbers, key);
      else if (key < TX) p = scanNameField(bytes, view, p, line, key);
      else p = scanTextField(bytes, p, key, line);
    }
    let c = bytes[p];
    if (c !== 44 && c !== 125) c = bytes[(p = skipBlank(bytes, p))];
    if (c === 125) break;
    if (c !== 44) throw invalidJsonError(bytes, p, 'a comma or }');
    p++;
    if (bytes[p] !== 34) {
      p = skipBlank(bytes, p);
      if (bytes[p] !== 34) throw invalidJsonError(bytes, p, 'a key in quotes');
    }
  }
  p++;
  if (bytes[p] !== 10) p = skipBlank(bytes, p);
  if (bytes[p] === 13) p++;
  if (bytes[p] !== 10) throw invalidJsonError(bytes, p, 'the end of the line');
  if (p - at > HISTORY_LIMITS.lineBytes) throw lineTooLongError();
  line.present = present;
  return p + 1;
}

export function lineTooLongError(): LineError {
  return new LineError(
    `the line has more than ${HISTORY_LIMITS.lineBytes} bytes`,
    'that is more than an event may have',
  );
}

function skipBlank(bytes: Uint8Array, at: number): number {
  let p = at;
  while (bytes[p] === 32 || bytes[p] === 9) p++;
  return p;
}

/** The common case, digits and no sign; the rest goes the careful way. */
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
