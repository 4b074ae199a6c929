import { isUtf8 } from 'node:buffer';
import {
  bytesMatchAt,
  endOfLiteral,
  endOfNumber,
  endOfString,
  MALFORMED,
  parseSafeInteger,
  skipWhitespace,
} from './json-bytes.js';

/** Maximum payload size in bytes. The broker's limit is higher, so that the relay can identify an offending sender. */
export const MAX_PAYLOAD = 1024 * 1024;
export const MAX_DEPTH = 64;

/** The fields that the relay extracts from a payload. All of them are the sender's unverified claims. */
export interface PayloadInfo {
  /** Why the payload is not a valid message or local event. If set, the other fields are empty. */
  malformed: string | undefined;
  /** Set if it is only too large or too deep to be read, so that it may well be valid. */
  isOversized?: true;
  /** The JSON to record: a message's body or an entire local event. It never contains a raw line break. */
  body: Uint8Array;
  src: string | undefined;
  dest: string | undefined;
  type: string | undefined;
  kind: string | undefined;
  tx: string | undefined;
  msgId: number | undefined;
  inReplyTo: number | undefined;
  clock: number | undefined;
  delivery: number | undefined;
  /** Whether the top level has a key that was not looked for. */
  hasOtherKeys: boolean;
  /** Describes a defect that does not prevent the payload from being used. */
  problem: string | undefined;
}

/**
 * Checks in one pass that a payload is a single JSON object (UTF-8, within MAX_PAYLOAD and MAX_DEPTH), and extracts its
 * fields: from `body` for a message, and from the top level for an event. As in JSON.parse, the last duplicate key wins.
 * A body without a type is malformed unless there is a `defaultType`.
 */
export function scanPayload(payload: Uint8Array, shape: 'message' | 'event', defaultType?: string): PayloadInfo {
  if (payload.length > MAX_PAYLOAD) return oversized(`${payload.length} bytes; the limit is ${MAX_PAYLOAD}`);
  if (!isUtf8(payload)) return malformed('not UTF-8');
  const b = Buffer.isBuffer(payload) ? payload : Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const info = emptyPayloadInfo();
  const topKeys = shape === 'message' ? ENVELOPE_KEYS : EVENT_KEYS;
  const isArray: boolean[] = [];
  let key = '';
  let inBody = false;
  let bodyFrom = -1;
  // The token that may come next. END is a comma or a closing bracket.
  const VALUE = 0;
  const KEY = 1;
  const END = 2;
  let expected: 0 | 1 | 2 = VALUE;
  let p = skipWhitespace(b, 0);
  if (b[p] !== 0x7b /* { */) return malformed('not a JSON object');
  const start = p;

  // This is the hottest loop of a run, so it avoids recursion and closures.
  for (;;) {
    p = skipWhitespace(b, p);
    const c = b[p]!;
    const depth = isArray.length;
    if (expected === KEY) {
      if (c !== 0x22 /* " */) return malformed('not JSON');
      const end = endOfString(b, p);
      if (end === MALFORMED) return malformed('not JSON');
      if (depth === 1) key = keyAt(topKeys, b, p, end);
      else key = depth === 2 && inBody ? keyAt(BODY_KEYS, b, p, end) : '';
      if (depth === 1 && key === '') info.hasOtherKeys = true;
      p = skipWhitespace(b, end);
      if (b[p++] !== 0x3a /* : */) return malformed('not JSON');
      expected = VALUE;
    } else if (expected === VALUE && (c === 0x7b /* { */ || c === 0x5b) /* [ */) {
      if (depth === MAX_DEPTH) return oversized(`nested deeper than ${MAX_DEPTH}`);
      if (depth === 1 && key === 'body') {
        if (bodyFrom >= 0) clearBodyFields(info);
        inBody = c === 0x7b /* { */;
        bodyFrom = inBody ? p : -1;
      } else if (key !== '') extractField(info, key, b, p, p);
      key = '';
      isArray.push(c === 0x5b /* [ */);
      p = skipWhitespace(b, p + 1);
      if (b[p] === (c === 0x5b /* [ */ ? 0x5d /* ] */ : 0x7d) /* } */) expected = END;
      else expected = c === 0x5b /* [ */ ? VALUE : KEY;
    } else if (expected === VALUE) {
      const isNumber = c === 0x2d /* - */ || (c >= 0x30 && c <= 0x39);
      const end = c === 0x22 /* " */ ? endOfString(b, p) : isNumber ? endOfNumber(b, p) : endOfLiteral(b, p);
      if (end === MALFORMED) return malformed('not JSON');
      if (depth === 1 && key === 'body') bodyFrom = -1;
      else if (key !== '') extractField(info, key, b, p, end);
      key = '';
      if (isNumber && Number.isNaN(parseSafeInteger(b, p, end))) {
        info.problem ??= `${b.toString('latin1', p, Math.min(end, p + 32))} is not an integer below 2^53`;
      }
      p = end;
      expected = END;
    } else if (c === 0x2c /* , */) {
      p++;
      expected = isArray[depth - 1] ? VALUE : KEY;
    } else if (c === (isArray[depth - 1] ? 0x5d /* ] */ : 0x7d) /* } */) {
      isArray.pop();
      p++;
      if (depth === 2 && inBody) {
        info.body = b.subarray(bodyFrom, p);
        inBody = false;
      }
      if (depth === 1) break;
    } else return malformed('not JSON');
  }
  if (skipWhitespace(b, p) !== b.length) return malformed('more than one JSON value');
  info.type ??= defaultType;
  if (shape === 'event') {
    info.body = b.subarray(start, p);
    if (info.kind === undefined) return malformed('the event has no kind');
  } else if (bodyFrom < 0) return malformed('the message has no body');
  else if (info.type === undefined) return malformed('the body has no type');
  info.body = removeLineBreaks(info.body);
  return info;
}

const EMPTY = new Uint8Array(0);
const MAX_STRING_BYTES = 128;

export const NUMERIC_FIELDS = {
  msg_id: 'msgId',
  in_reply_to: 'inReplyTo',
  clock: 'clock',
  delivery: 'delivery',
} as const;

interface Key {
  name: string;
  bytes: Uint8Array;
}

const ENVELOPE_KEYS = keys('body', 'src', 'dest');
const BODY_KEYS = keys('type', 'msg_id', 'in_reply_to', 'clock', 'tx');
const EVENT_KEYS = keys('kind', 'clock', 'tx', 'delivery');

function keys(...names: string[]): Key[] {
  return names.map((name) => ({ name, bytes: Buffer.from(`"${name}"`) }));
}

export function emptyPayloadInfo(): PayloadInfo {
  const none = undefined;
  return {
    malformed: none,
    body: EMPTY,
    src: none,
    dest: none,
    type: none,
    kind: none,
    tx: none,
    msgId: none,
    inReplyTo: none,
    clock: none,
    delivery: none,
    hasOtherKeys: false,
    problem: none,
  };
}

function malformed(why: string): PayloadInfo {
  return { ...emptyPayloadInfo(), malformed: why };
}

function oversized(why: string): PayloadInfo {
  return { ...malformed(why), isOversized: true };
}

/** Returns the key's name if it is one of the candidates, and otherwise ''. */
function keyAt(candidates: readonly Key[], b: Uint8Array, from: number, to: number): string {
  for (const key of candidates) if (key.bytes.length === to - from && bytesMatchAt(b, from, key.bytes)) return key.name;
  if (to - from > MAX_STRING_BYTES || !hasEscape(b, from, to)) return '';
  const name = JSON.parse(Buffer.from(b.subarray(from, to)).toString()) as string;
  return candidates.some((key) => key.name === name) ? name : '';
}

function hasEscape(b: Uint8Array, from: number, to: number): boolean {
  for (let p = from; p < to; p++) if (b[p] === 0x5c) return true;
  return false;
}

/** Stores a value in `info` if it has the right type for its key. `from === to` denotes an object or array. */
function extractField(info: PayloadInfo, key: string, b: Buffer, from: number, to: number): void {
  switch (key) {
    case 'src':
    case 'dest':
    case 'type':
    case 'kind':
    case 'tx':
      info[key] = undefined;
      if (b[from] !== 0x22 /* " */ || from === to || to - from > MAX_STRING_BYTES)
        info.problem ??= `${key} is not a string of at most ${MAX_STRING_BYTES - 2} bytes`;
      else info[key] = decodeString(b, from, to);
      return;
  }
  const field = NUMERIC_FIELDS[key as keyof typeof NUMERIC_FIELDS];
  const value = from === to ? Number.NaN : parseSafeInteger(b, from, to);
  info[field] = value >= 0 ? value : undefined;
  if (info[field] === undefined) info.problem ??= `${key} is not an integer from 0 to 2^53`;
}

/** Decodes a quoted JSON string. The same few strings recur constantly, so they are cached. */
function decodeString(b: Buffer, from: number, to: number): string {
  let slot = 0;
  for (let p = from + 1; p < to - 1; p++) {
    if (b[p]! > 127 || b[p] === 0x5c /* \ */) return JSON.parse(b.toString('utf8', from, to)) as string;
    slot = (slot * 31 + b[p]!) & (CACHE_SIZE - 1);
  }
  const cached = stringCache[slot]!;
  let isHit = cached.length === to - from - 2;
  for (let at = 0; isHit && at < cached.length; at++) isHit = cached.charCodeAt(at) === b[from + 1 + at];
  if (!isHit) stringCache[slot] = b.toString('latin1', from + 1, to - 1);
  return stringCache[slot]!;
}

const CACHE_SIZE = 4096;
const stringCache: string[] = new Array(CACHE_SIZE).fill('');

/** A second `body` replaces the first. */
function clearBodyFields(info: PayloadInfo): void {
  info.type = info.tx = undefined;
  info.msgId = info.inReplyTo = info.clock = undefined;
}

/** Keeps a body on one line of the history. Valid JSON has raw line breaks only between tokens, so this is lossless. */
function removeLineBreaks(body: Uint8Array): Uint8Array {
  if (body.indexOf(0x0a) < 0 && body.indexOf(0x0d) < 0) return body;
  return body.map((c) => (c === 0x0a || c === 0x0d ? 0x20 : c));
}
