import type { NewEvent } from '../../event.js';
import { lazyJsonText } from '../../json/lazy-json.js';
import { writeAscii, writeJsonInteger, writeJsonString } from './write-json.js';

/**
 * Serializes events directly into a byte buffer. This is the hot path of every run, so it allocates no objects or
 * strings.
 */
export interface EventLineWriter {
  /** Appends the event with index `i` at `t` nanoseconds since the start. Throws RangeError if the event is invalid. */
  event(i: number, t: number, event: NewEvent): void;
  /** Appends text verbatim. */
  text(text: string): void;
  /** Returns the bytes written since the last `clear`. They are valid only until the next call to the writer. */
  written(): Buffer;
  size(): number;
  clear(): void;
}

/** The value recorded for a `seen` or `claimedSeq` that is out of range or not an integer. */
export const IMPOSSIBLE_CLAIM = 2 ** 31 - 1;

/** An upper bound on the length of a line, excluding its strings. */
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
  if (event.handling !== undefined) p = writeCounter(out, p, ',"handling":', event.handling);
  if (event.why !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"why":'), event.why);
  if (event.body !== undefined) p = writeBody(out, p, serializeBody(event.body));
  if (event.raw !== undefined) p = writeJsonString(out, writeAscii(out, p, ',"raw":'), event.raw);
  out[p++] = 125;
  out[p++] = 10;
  return p;
}

/** Writes a number that comes from the harness. It must be a non-negative safe integer. */
function writeCounter(out: Buffer, at: number, key: string, value: number): number {
  if (!(Number.isSafeInteger(value) && value >= 0)) {
    throw new RangeError(`event field ${key.slice(2, -2)} is ${value}; expected an integer from 0 to 2^53 - 1`);
  }
  return writeJsonInteger(out, writeAscii(out, at, key), value);
}

/**
 * Writes a number that comes from a node. If it is not a safe integer, it is omitted; the body still has the original.
 */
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
    // Bodies are short, so one loop is faster than two native calls.
    for (let k = 0; k < value.length; k++) {
      const byte = value[k]!;
      if (byte === 10) newline = true;
      out[end++] = byte;
    }
  }
  if (newline || out[start] !== 123 || out[end - 1] !== 125) {
    throw new RangeError('an event body must be one JSON object on a single line');
  }
  return end;
}

/** Returns an upper bound on the bytes that the event's strings need. An escaped code unit takes six bytes. */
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
