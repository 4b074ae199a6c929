import type { NewEvent } from '../../event.js';
import { lazyJsonText } from '../../json/lazy-json.js';
import { writeAscii, writeJsonInteger, writeJsonString } from './write-json.js';

/** Spells events as lines, straight into bytes: the hot path of every run, so no object and no string is made. */
export interface EventLineWriter {
  /** Appends a line. `i` is the event's index, `t` nanoseconds since the start. Throws RangeError on an impossible event. */
  event(i: number, t: number, event: NewEvent): void;
  /** Appends text as it is. */
  text(text: string): void;
  /** The bytes since the last `clear`; valid until the next call. */
  written(): Uint8Array;
  size(): number;
  clear(): void;
}

/** What an order claim (`seen`, `claimedSeq`) is recorded as when it is no number that could be true. */
export const IMPOSSIBLE_CLAIM = 2 ** 31 - 1;

/** Room for everything in a line but its strings. */
const MAX_FIXED_BYTES = 1024;

export function createEventLineWriter(): EventLineWriter {
  let bytes = Buffer.allocUnsafe(256 * 1024);
  let size = 0;

  function reserve(needed: number): void {
    if (size + needed <= bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(bytes.length * 2, size + needed));
    bytes.copy(larger, 0, 0, size);
    bytes = larger;
  }

  return {
    event(i, t, event) {
      reserve(MAX_FIXED_BYTES + maxStringBytes(event));
      size = writeEvent(bytes, size, i, t, event);
    },
    text(text) {
      reserve(text.length * 3);
      size += bytes.write(text, size);
    },
    written: () => bytes.subarray(0, size),
    size: () => size,
    clear() {
      size = 0;
    },
  };
}

function writeEvent(out: Buffer, at: number, i: number, t: number, event: NewEvent): number {
  let p = writeJsonInteger(out, writeAscii(out, at, '{"i":'), i);
  p = writeJsonInteger(out, writeAscii(out, p, ',"t":'), t);
  p = writeJsonString(out, writeAscii(out, p, ',"v":'), event.v);
  p = writeJsonString(out, writeAscii(out, p, ',"k":'), event.k);
  if (event.node !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"node":'), event.node);
  if (event.life !== undefined) p = writeCounter(out, p, ',"life":', event.life);
  if (event.seq !== undefined) p = writeCounter(out, p, ',"seq":', event.seq);
  if (event.to !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"to":'), event.to);
  if (event.type !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"type":'), event.type);
  if (event.msgId !== undefined) p = writeClaim(out, p, ',"msgId":', event.msgId);
  if (event.inReplyTo !== undefined) p = writeClaim(out, p, ',"inReplyTo":', event.inReplyTo);
  if (event.clock !== undefined) p = writeClaim(out, p, ',"clock":', event.clock);
  if (event.tx !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"tx":'), event.tx);
  if (event.claimedSeq !== undefined) p = writeOrderClaim(out, p, ',"claimedSeq":', event.claimedSeq);
  if (event.seen !== undefined) p = writeOrderClaim(out, p, ',"seen":', event.seen);
  if (event.delivery !== undefined) p = writeCounter(out, p, ',"delivery":', event.delivery);
  if (event.from !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"from":'), event.from);
  if (event.fromLife !== undefined) p = writeCounter(out, p, ',"fromLife":', event.fromLife);
  if (event.fromSeq !== undefined) p = writeCounter(out, p, ',"fromSeq":', event.fromSeq);
  if (event.copy !== undefined && event.copy !== 0) p = writeCounter(out, p, ',"copy":', event.copy);
  if (event.op !== undefined) p = writeCounter(out, p, ',"op":', event.op);
  if (event.fault !== undefined) p = writeCounter(out, p, ',"fault":', event.fault);
  if (event.why !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"why":'), event.why);
  if (event.body !== undefined) p = writeBody(out, p, serializeBody(event.body));
  if (event.raw !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"raw":'), event.raw);
  out[p++] = 125;
  out[p++] = 10;
  return p;
}

/** A number that the recorder vouches for. */
function writeCounter(out: Buffer, at: number, key: string, value: number): number {
  if (!(Number.isSafeInteger(value) && value >= 0)) {
    throw new RangeError(`${key.slice(2, -2)} of an event is ${value}; expected an integer from 0 to 2^53 - 1`);
  }
  return writeJsonInteger(out, writeAscii(out, at, key), value);
}

/** A number that a node claims. One that is no safe integer is left out: the body has it as it came. */
function writeClaim(out: Buffer, at: number, key: string, value: number): number {
  return Number.isSafeInteger(value) ? writeJsonInteger(out, writeAscii(out, at, key), value) : at;
}

function writeOrderClaim(out: Buffer, at: number, key: string, value: number): number {
  const isPossible = Number.isSafeInteger(value) && value >= 0 && value < IMPOSSIBLE_CLAIM;
  return writeJsonInteger(out, writeAscii(out, at, key), isPossible ? value : IMPOSSIBLE_CLAIM);
}

function serializeBody(body: NonNullable<NewEvent['body']>): string | Uint8Array {
  return typeof body === 'string' || body instanceof Uint8Array ? body : lazyJsonText(body);
}

function writeBody(out: Buffer, at: number, value: string | Uint8Array): number {
  const start = writeAscii(out, at, ',"body":');
  let end = start;
  let newline = false;
  if (typeof value === 'string') {
    end += out.write(value, start);
    newline = value.includes('\n');
  } else {
    // Bodies are short; a loop is faster than two native calls.
    for (let k = 0; k < value.length; k++) {
      const byte = value[k]!;
      if (byte === 10) newline = true;
      out[end++] = byte;
    }
  }
  if (newline || out[start] !== 123 || out[end - 1] !== 125) {
    throw new RangeError('the body of an event is not one JSON object on one line');
  }
  return end;
}

/** An upper bound of the bytes of a line's strings: an escaped code unit has six. */
function maxStringBytes(event: NewEvent): number {
  let units = event.v.length + event.k.length;
  if (event.node !== undefined) units += event.node.length;
  if (event.to !== undefined) units += event.to.length;
  if (event.type !== undefined) units += event.type.length;
  if (event.tx !== undefined) units += event.tx.length;
  if (event.from !== undefined) units += event.from.length;
  if (event.why !== undefined) units += event.why.length;
  if (event.raw !== undefined) units += event.raw.length;
  const body = event.body === undefined ? '' : serializeBody(event.body);
  return units * 6 + (typeof body === 'string' ? body.length * 3 : body.length);
}
