import { ID_PATTERN } from '../../history/event.js';
import { MAX_PAYLOAD } from '../payload.js';
import type { OrderClaims } from '../publication.js';

/** The optional batch form of the node protocol, which specs/README.md specifies under "Batches". */

/** The last token of the subject on which a node publishes batches. No participant can have this ID. */
export const BATCH_DEST = '_batch';
/** The destination of a line that holds a local event. */
export const EVENT_DEST = '.';
/** The destination of a line that stands in for one that is too large for the broker. It holds only the size, in bytes. */
export const OVERSIZED_DEST = '!';
/** Bounds the work that one publication causes after its sender has exceeded a flood limit. */
export const MAX_BATCH_LINES = 10_000;

/** Returns one line of a node's batch. `json` must not contain a line feed. */
export function formatBatchLine(dest: string, seq: number, seen: number | undefined, json: string): string {
  return `${dest} ${seq} ${seen ?? '-'} ${json}\n`;
}

/**
 * Passes on each line of a node's batch, in order. A line that cannot be split into its fields is passed on whole, as a
 * local event with `order.malformed` set, so that it is recorded and counted like any other malformed publication.
 */
export function parseBatch(
  data: Uint8Array,
  onLine: (dest: string, payload: Uint8Array, order: OrderClaims) => void,
): void {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  let start = 0;
  let line = 0;
  // An empty batch counts as one malformed line. Otherwise a flood of them would count as nothing.
  do {
    if (++line > MAX_BATCH_LINES)
      return onLine(EVENT_DEST, bytes.subarray(start), { malformed: `a batch has more than ${MAX_BATCH_LINES} lines` });
    const lineFeed = bytes.indexOf(LINE_FEED, start);
    const end = lineFeed < 0 ? bytes.length : lineFeed;
    const destEnd = endOfField(bytes, start, end);
    const seqEnd = endOfField(bytes, destEnd + 1, end);
    const seenEnd = endOfField(bytes, seqEnd + 1, end);
    let dest = '';
    for (let at = start; at < destEnd; at++) dest += String.fromCharCode(bytes[at]!);
    if (dest === OVERSIZED_DEST && seenEnd >= 0) {
      const oversized = `${parseClaim(bytes, seenEnd + 1, end)} bytes; the limit is ${MAX_PAYLOAD}`;
      onLine(EVENT_DEST, bytes.subarray(start, end), { oversized });
    } else if ((dest !== EVENT_DEST && !ID_PATTERN.test(dest)) || seqEnd < 0 || seenEnd < 0) {
      const malformed = `line ${line} of a batch does not have the form "DEST SEQ SEEN JSON"`;
      onLine(EVENT_DEST, bytes.subarray(start, end), { malformed });
    } else {
      const order = { seq: parseClaim(bytes, destEnd + 1, seqEnd), seen: parseClaim(bytes, seqEnd + 1, seenEnd) };
      onLine(dest, bytes.subarray(seenEnd + 1, end), order);
    }
    start = end + 1;
  } while (start < bytes.length);
}

const LINE_FEED = 10;
const SPACE = 32;
const COMMA = 44;
const OPEN_BRACKET = 91;
const CLOSE_BRACKET = 93;
const MAX_FIELD_BYTES = 32;

/** Returns the position of the space after a field of 1 to 32 printable ASCII characters, or -1 if there is no such field. */
function endOfField(bytes: Buffer, start: number, end: number): number {
  let at = start;
  while (at < end && at - start < MAX_FIELD_BYTES && bytes[at]! > SPACE && bytes[at]! < 127) at++;
  return at > start && at < end && bytes[at] === SPACE ? at : -1;
}

/** Parses a decimal from 0 to 2^31 - 1. Returns undefined for `-`, and NaN for anything else. */
function parseClaim(bytes: Buffer, start: number, end: number): number | undefined {
  if (end === start + 1 && bytes[start] === 0x2d /* - */) return undefined;
  let value = 0;
  for (let at = start; at < end; at++) {
    const digit = bytes[at]! - 0x30;
    if (digit < 0 || digit > 9) return Number.NaN;
    value = value * 10 + digit;
  }
  return value < 2 ** 31 ? value : Number.NaN;
}

/** Joins messages into a JSON array. The relay has already checked that each one is a JSON object. */
export function joinMessages(payloads: readonly Uint8Array[]): Buffer {
  const array = Buffer.allocUnsafe(payloads.reduce((size, payload) => size + payload.length + 1, 1));
  let at = 0;
  for (const payload of payloads) {
    array[at] = at === 0 ? OPEN_BRACKET : COMMA;
    array.set(payload, at + 1);
    at += payload.length + 1;
  }
  array[at] = CLOSE_BRACKET;
  return array;
}

/** Collects the items of one turn of the event loop. */
export interface Batcher<Item> {
  /** `size` is an upper bound on the item's size in bytes. */
  add(item: Item, size: number): void;
  /** Sends the collected items now. */
  flush(): void;
}

/** Small enough for MAX_BATCH_LINES, and large enough that the cost per batch does not matter. */
const MAX_BATCH_BYTES = 128 * 1024;
/** Room for the NATS headers, which count toward the broker's limit. */
const HEADER_BYTES = 64;

/** A batch stays within the broker's `maxPayload`, unless a single item exceeds it. */
export function createBatcher<Item>(maxPayload: number, send: (items: Item[], size: number) => void): Batcher<Item> {
  const maxBytes = Math.min(MAX_BATCH_BYTES, maxPayload - HEADER_BYTES);
  let items: Item[] = [];
  let bytes = 0;

  function flush(): void {
    if (items.length === 0) return;
    const batch = items;
    const size = bytes;
    items = [];
    bytes = 0;
    send(batch, size);
  }

  return {
    flush,
    add(item, size) {
      if (bytes + size > maxBytes) flush();
      if (items.push(item) === 1) setImmediate(flush);
      bytes += size;
    },
  };
}
