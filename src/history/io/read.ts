import { closeSync, openSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { formatByteLimit } from '../../support/files/read-bounded.js';
import { isUtf16, SAVE_AS_TEXT_HINT } from '../../support/text/plain-text.js';
import type { History } from '../history.js';
import { createTextStore } from './builder/text-store.js';
import { type ByteSource, createFileSource, createMemorySource, readAllBytes, readFirstBytes } from './byte-source.js';
import { decodeLog, hasOnlyCarriageReturns } from './decode-log.js';
import { HistoryError } from './errors.js';
import { decompressSource, isGzip } from './gzip.js';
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
  return isGzip(bytes) ? readHistorySource(createMemorySource(bytes, name)) : parseWhole(bytes, name);
}

function parseWhole(bytes: Uint8Array, name: string): History {
  const plain = normalizeBytes(bytes, name);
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

/** Reads a plain or gzipped history file, in chunks. Throws HistoryError. */
export function readHistoryFile(path: string, spillAboveBytes = SPILL_ABOVE_BYTES): History {
  return finishReading(parseFile(path, Infinity, { spillAboveBytes, chunkBytes: CHUNK_BYTES }));
}

export function readHistorySource(source: ByteSource): History {
  return finishReading(parseChunks(source, { spillAboveBytes: SPILL_ABOVE_BYTES, chunkBytes: CHUNK_BYTES }));
}

function finishReading(reading: Generator<void, History>): History {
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
  const reading = parseFile(path, maxBytes, { spillAboveBytes: SPILL_ABOVE_BYTES, chunkBytes: SMALL_CHUNK_BYTES });
  for (;;) {
    const { done, value } = reading.next();
    if (done) return value;
    await setImmediate();
  }
}

interface ChunkLimits {
  spillAboveBytes: number;
  chunkBytes: number;
}

function* parseFile(path: string, maxBytes: number, limits: ChunkLimits): Generator<void, History> {
  const fd = open(path);
  try {
    return yield* parseChunks(createFileSource(fd, path, maxBytes), limits);
  } catch (error) {
    throw (error as NodeJS.ErrnoException).syscall === undefined ? error : unreadableFileError(path, error as Error);
  } finally {
    closeSync(fd);
  }
}

/** Parses a history, and yields after each chunk. */
function* parseChunks(given: ByteSource, { spillAboveBytes, chunkBytes }: ChunkLimits): Generator<void, History> {
  const source = decompressSource(given);
  const { name, size } = source;
  if (!isStreamable(readFirstBytes(source, HEAD_BYTES))) return parseWhole(readForConversion(source), name);

  const spill = size > spillAboveBytes ? createSpillFile(tmpdir()) : undefined;
  const parser = createHistoryParser(name, size, createTextStore(undefined, spill));
  const normalize = createNormalizer();
  const read = source.open();
  let buffer = Buffer.allocUnsafe(Math.min(source.isEstimated ? Infinity : size, chunkBytes) + 1);
  for (let buffered = 0; ;) {
    const bytesRead = read(buffer.subarray(buffered, -1));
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
}

function readForConversion(source: ByteSource): Buffer {
  const bytes = readAllBytes(source, HISTORY_LIMITS.convertedBytes);
  if (bytes !== undefined) return bytes.subarray(0, -1);
  const problem = `a history in UTF-16, or whose lines end in CR, may have at most ${formatByteLimit(HISTORY_LIMITS.convertedBytes)}`;
  throw new HistoryError(source.name, undefined, problem, `${SAVE_AS_TEXT_HINT}, with lines that end in LF`);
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
