/** The framing of the lockstep protocol (specs/lockstep.md): a line `word argument ... LENGTH`, then LENGTH bytes. */

import type { DiskFaults } from '../../../hosts/node-api/machine-faults.js';
import type { OrderClaims } from '../../../hosts/publication.js';
import type { SimulatedClock } from '../../../hosts/sim/clock.js';
import type { BatchLine, InputWords } from './hosted/link-api.js';

export const LOCKSTEP_VERSION = '1';

export interface Frame {
  /** The frame's word, followed by its arguments. */
  words: string[];
  payload: Buffer;
  /** The TIME of a hosted link's `idle` or `block`, which replaces the argument. Formatting and parsing it would be slow. */
  time?: number | undefined;
  /** A hosted link's batch, which replaces the payload. */
  lines?: readonly BatchLine[];
}

/** A link has violated the protocol. The message completes a sentence whose subject is the link. */
export class LinkError extends Error {
  override name = 'LinkError';
}

const MAX_LINE_BYTES = 16 * 1024;
const MAX_FRAME_PAYLOAD_BYTES = 64 * 2 ** 20;
const CHUNK_BYTES = 64 * 1024;
const MIN_READ_BYTES = 4096;
const NEWLINE = 10;
const NO_PAYLOAD = Buffer.alloc(0);

/** The minimum and maximum number of arguments of each frame that a link may send. */
const ARGUMENT_COUNTS = new Map<string, readonly [number, number]>([
  // A later version may add arguments, and must still be recognized as a later version.
  ['ready', [1, Infinity]],
  ['send', [3, 3]],
  ['event', [2, 2]],
  ['stdout', [0, 0]],
  ['log', [0, 0]],
  ['open', [2, 2]],
  ['write', [2, 2]],
  ['truncate', [2, 2]],
  ['rename', [2, 2]],
  ['link', [2, 2]],
  ['symlink', [1, 1]],
  ['mapped', [0, 0]],
  ['remove', [1, 1]],
  ['mkdir', [1, 1]],
  ['nospace', [0, 0]],
  ['sync', [2, 2]],
  ['stall', [2, 2]],
  ['done', [1, 1]],
  ['idle', [1, 1]],
  ['block', [1, 1]],
  ['exit', [1, 1]],
  ['unsupported', [0, 2]],
  // Only the native link sends these, and the link for adapters some of them.
  ['ask', [1, 4]],
  ['syncfs', [1, 1]],
  ['syncall', [1, 1]],
  ['dirty', [3, 3]],
  ['setxattr', [2, 2]],
  ['removexattr', [2, 2]],
  ['volatile', [0, 0]],
  ['output', [1, 1]],
  ['scratch', [0, 0]],
  ['stack', [1, 1]],
  ['absent', [2, 2]],
  ['hidden', [2, 2]],
  ['pipe', [1, 1]],
  ['inode', [3, 3]],
  ['listen', [3, 5]],
  ['connect', [5, 6]],
  ['overflow', [1, 1]],
  ['accepted', [1, 1]],
  ['data', [1, 1]],
  ['fin', [1, 2]],
  ['credit', [2, 2]],
  ['reset', [1, 1]],
  ['timeouts', [5, 6]],
  ['window', [2, 2]],
  ['datagram', [4, 4]],
  ['refused', [4, 4]],
]);

/** Returns the words of a frame that begins a step at a virtual time: `word`, the two clocks, and `rest`. */
export function stepWords(word: string, clock: SimulatedClock, time: number, ...rest: (string | number)[]): InputWords {
  return [word, clock.monotonic(time), formatWallClock(clock.epoch, clock.wall(time)), ...rest];
}

/** Unix time in ns exceeds 2^53, and small integers are also much faster to format. */
function formatWallClock(epoch: number, ns: number): string {
  const seconds = Math.floor(ns / 1e9);
  // With a skew of years, the division may round up to a whole second.
  const fraction = Math.max(0, ns - seconds * 1e9);
  return `${epoch + seconds}${String(fraction | 0).padStart(9, '0')}`;
}

export function syncedWords(clock: SimulatedClock, time: number, id: string, hasFailed: boolean): InputWords {
  return stepWords('synced', clock, time, id, hasFailed ? 'failed' : 'ok');
}

/** Adds `full` to the words of a step while the disk is full. */
export function withDiskState(words: InputWords, { full }: DiskFaults): InputWords {
  return full ? [...words, 'full'] : words;
}

/** Serializes a frame. `line` is its word and arguments. */
export function encodeFrame(line: string, payload: Uint8Array = NO_PAYLOAD): Buffer {
  const header = `${line} ${payload.length}\n`;
  const bytes = Buffer.allocUnsafe(header.length + payload.length);
  bytes.set(payload, bytes.write(header, 'latin1'));
  return bytes;
}

/**
 * Returns a function that reads a link's next frame, or returns undefined at the end of the input. It throws LinkError if
 * the frame is malformed. `read` must fill a part of `buffer` from `offset` on and return its length, or 0 at the end.
 */
export function createFrameReader(read: (buffer: Buffer, offset: number) => number): () => Frame | undefined {
  // Bytes that have been read are never overwritten, so payloads are views and need no copy.
  let buffer = NO_PAYLOAD;
  let start = 0;
  let end = 0;

  /** Reads more input, after making room for `total` bytes from `start` on. Returns false at the end of the input. */
  function fill(total: number): boolean {
    if (start + total > buffer.length) {
      const next = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, total));
      end = buffer.copy(next, 0, start, end);
      buffer = next;
      start = 0;
    }
    const count = read(buffer, end);
    end += count;
    return count > 0;
  }

  return () => {
    let lineLength: number;
    while ((lineLength = findNewline(buffer, start, end) - start) === end - start && lineLength <= MAX_LINE_BYTES)
      if (!fill(lineLength + MIN_READ_BYTES)) return undefined;
    if (lineLength > MAX_LINE_BYTES) throw new LinkError(`sent a line of more than ${MAX_LINE_BYTES} bytes`);
    const words = buffer.toString('latin1', start, start + lineLength).split(' ');
    const length = validateLine(words);
    start += lineLength + 1;
    while (end - start < length) if (!fill(length)) return undefined;
    start += length;
    return { words, payload: length === 0 ? NO_PAYLOAD : buffer.subarray(start - length, start) };
  };
}

/** Returns `end` if there is none. Lines are so short that a loop is faster than the native `indexOf`. */
function findNewline(buffer: Buffer, start: number, end: number): number {
  let at = start;
  while (at < end && buffer[at] !== NEWLINE) at++;
  return at;
}

/** Removes the length from the words of a line, and returns it. */
function validateLine(words: string[]): number {
  const counts = ARGUMENT_COUNTS.get(words[0]!);
  const length = parseDecimal(words[words.length - 1]!);
  if (counts === undefined || words.length - 2 < counts[0] || words.length - 2 > counts[1] || Number.isNaN(length))
    throw malformedFrame(words);
  if (length > MAX_FRAME_PAYLOAD_BYTES)
    throw new LinkError(`sent a "${words[0]}" frame of ${length} bytes; the limit is ${MAX_FRAME_PAYLOAD_BYTES}`);
  words.pop();
  return length;
}

export function malformedFrame(words: readonly string[]): LinkError {
  return new LinkError(`sent the malformed frame ${JSON.stringify(words.join(' ').slice(0, 80))}`);
}

/** Parses a non-negative decimal integer. Returns NaN for any other text. */
export function parseDecimal(text: string): number {
  let value = text === '' ? Number.NaN : 0;
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (digit < 0 || digit > 9) return Number.NaN;
    value = value * 10 + digit;
  }
  return value;
}

/** Returns an argument that must be a non-negative integer. The first argument has index 1. */
export function integerArgument({ words }: Frame, index: number): number {
  const value = parseDecimal(words[index]!);
  if (Number.isNaN(value)) throw malformedFrame(words);
  return value;
}

/** Returns an argument that must be a path inside the data folder. The simulator later creates real files there. */
export function pathArgument({ words }: Frame, index: number): string {
  let path: string;
  try {
    path = decodeURIComponent(words[index]!);
  } catch {
    throw malformedFrame(words);
  }
  if (path !== '.' && path.split('/').some((name) => /^\.{0,2}$|\0/.test(name)))
    throw new LinkError(`sent the path ${JSON.stringify(path)}, which is not a normalized path in the data folder`);
  return path;
}

/** An invalid value yields NaN, which the relay reports as it does an invalid header. */
export function parseOrderClaims(seq: string, seen: string): OrderClaims {
  return { seq: parseClaim(seq), seen: parseClaim(seen) };
}

function parseClaim(text: string): number | undefined {
  if (text === '-') return undefined;
  const value = parseDecimal(text);
  return value < 2 ** 31 ? value : Number.NaN;
}
