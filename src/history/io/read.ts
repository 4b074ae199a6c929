import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { isUtf16 } from '../../support/plain-text.js';
import type { History } from '../history.js';
import { createTextStore } from './builder/text-store.js';
import { decodeLog, hasOnlyCarriageReturns } from './decode-log.js';
import { HistoryError } from './errors.js';
import { gunzipHistory, gzipTooLargeError, isGzip } from './gzip.js';
import { HISTORY_LIMITS } from './limits.js';
import { createNormalizer } from './parser/normalize.js';
import { createHistoryParser } from './parser/parser.js';
import { createSpillFile } from './spill-file.js';

/** The number of bytes to read from a file at a time. */
const CHUNK_BYTES = 4 * 2 ** 20;
const SMALL_CHUNK_BYTES = 2 ** 18;
const HEAD_BYTES = 2 ** 16;
/** The bodies of a larger file are kept in a temporary file. They are about 40% of a recorded history. */
const SPILL_ABOVE_BYTES = 400 * 2 ** 20;

/**
 * Parses a history from plain or gzipped bytes. The history refers to `bytes`, so do not modify them while it is in
 * use. `name` is the file name for error messages. A truncated history is accepted. Invalid input always throws
 * HistoryError.
 */
export function parseHistory(bytes: Uint8Array, name: string): History {
  const plain = normalizeBytes(isGzip(bytes) ? gunzipHistory(bytes, name) : bytes, name);
  // The scanner needs a newline after the last line.
  const terminated = plain[plain.length - 1] === 10 ? plain : Buffer.concat([plain, Buffer.from('\n')]);
  const buffer = Buffer.from(terminated.buffer, terminated.byteOffset, terminated.length);
  const parser = createHistoryParser(name, plain.length, createTextStore(buffer));
  parser.parse(buffer, 0, plain.length, true);
  return parser.finish();
}

/** Undoes changes to the encoding and line endings. Returns `bytes` itself if there are none. */
function normalizeBytes(given: Uint8Array, name: string): Uint8Array {
  const bytes = isStreamable(given) ? given : decodeLog(Buffer.from(given), name);
  if (bytes[0] !== 0xef && bytes[bytes.indexOf(10) - 1] !== 13) return bytes;
  const copy = Buffer.from(bytes);
  return copy.subarray(0, createNormalizer()(copy, 0, copy.length));
}

/** Whether a file can be parsed in chunks. Its parser validates the UTF-8, which a crash may have cut. */
function isStreamable(head: Uint8Array): boolean {
  return !isUtf16(head) && !hasOnlyCarriageReturns(head);
}

/** Reads a plain or gzipped history file. A plain file is streamed in chunks. Throws HistoryError. */
export function readHistoryFile(path: string, spillAboveBytes = SPILL_ABOVE_BYTES): History {
  const reading = readChunks(path, { spillAboveBytes, chunkBytes: CHUNK_BYTES, maxBytes: Infinity });
  for (;;) {
    const { done, value } = reading.next();
    if (done) return value;
  }
}

/**
 * Reads the first `maxBytes` of a history that is still being recorded. It yields to the event loop every few
 * milliseconds, because the run may need it. Throws HistoryError.
 */
export async function readHistoryPrefix(path: string, maxBytes: number): Promise<History> {
  const reading = readChunks(path, { spillAboveBytes: SPILL_ABOVE_BYTES, chunkBytes: SMALL_CHUNK_BYTES, maxBytes });
  for (;;) {
    const { done, value } = reading.next();
    if (done) return value;
    await setImmediate();
  }
}

interface ChunkLimits {
  spillAboveBytes: number;
  chunkBytes: number;
  maxBytes: number;
}

/** Parses a history file, and yields after each chunk. */
function* readChunks(path: string, { spillAboveBytes, chunkBytes, maxBytes }: ChunkLimits): Generator<void, History> {
  const fd = open(path);
  try {
    const size = Math.min(fstatSync(fd).size, maxBytes);
    const head = Buffer.alloc(Math.min(size, HEAD_BYTES));
    readSync(fd, head, 0, head.length, 0);
    if (isGzip(head) || !isStreamable(head)) return parseHistory(readWholeFile(fd, size, path), path);

    const spill = size > spillAboveBytes ? createSpillFile(tmpdir()) : undefined;
    const parser = createHistoryParser(path, size, createTextStore(undefined, spill));
    const normalize = createNormalizer();
    let buffer = Buffer.allocUnsafe(Math.min(size, chunkBytes) + 1);
    let buffered = 0;
    for (let at = 0; ;) {
      const bytesRead = readSync(fd, buffer, buffered, Math.min(buffer.length - buffered - 1, maxBytes - at), at);
      at += bytesRead;
      buffered = normalize(buffer, buffered, buffered + bytesRead);
      buffer[buffered] = 10;
      const used = parser.parse(buffer, 0, buffered, bytesRead === 0);
      if (bytesRead === 0) return parser.finish();
      buffer.copyWithin(0, used, buffered);
      buffered -= used;
      if (buffered + 1 >= buffer.length) {
        const larger = Buffer.allocUnsafe(buffer.length * 2);
        buffer.copy(larger, 0, 0, buffered);
        buffer = larger;
      }
      yield;
    }
  } catch (error) {
    throw (error as NodeJS.ErrnoException).syscall === undefined ? error : unreadableFileError(path, error as Error);
  } finally {
    closeSync(fd);
  }
}

function open(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    throw unreadableFileError(path, error as Error);
  }
}

function unreadableFileError(path: string, error: Error): HistoryError {
  const code = (error as NodeJS.ErrnoException).code;
  const problem = code === 'ENOENT' ? 'no such file' : code === 'EISDIR' ? 'this is a directory' : error.message;
  return new HistoryError(path, undefined, problem, 'pass the history.jsonl of a run, or a hand-written history');
}

function readWholeFile(fd: number, size: number, path: string): Buffer {
  if (size > HISTORY_LIMITS.unpackedBytes) throw gzipTooLargeError(path);
  const bytes = Buffer.allocUnsafe(size);
  for (let at = 0; at < size;) {
    const bytesRead = readSync(fd, bytes, at, size - at, at);
    if (bytesRead === 0) return bytes.subarray(0, at);
    at += bytesRead;
  }
  return bytes;
}
