import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { decodeLossily } from '../../support/plain-text.js';
import { formatByteLimit, readBounded } from '../../support/read-bounded.js';
import { decodeLog } from '../io/decode-log.js';
import { HistoryError } from '../io/errors.js';
import { gunzipHistory, isGzip } from '../io/gzip.js';
import { LogFormatError } from './log-format-error.js';

/** A log loaded into memory. `bytes[size]` is 0, a sentinel that stops every scanning loop. */
export interface LogSource {
  name: string;
  bytes: Buffer;
  size: number;
  /** True if the lines are operations that a caller passed in memory, so that errors cite operations. */
  isOperationList?: boolean;
}

/** Byte offsets into a log are stored as 32-bit integers. */
const MAX_LOG_BYTES = 2 ** 32 - 2;
/** The length of a stream is not known in advance, so this much memory is used before an endless one is rejected. */
const MAX_STREAM_BYTES = 2 ** 29;
/** The maximum size of one read system call. */
const CHUNK_BYTES = 2 ** 26;

/**
 * Loads a plain or gzipped file. The path `-` means standard input. `maxBytesFor` returns the size limit of a log that
 * starts with `head`, or throws to reject it before the rest is read. Throws HistoryError.
 */
export function openLogSource(path: string, maxBytesFor = (_head: LogSource): number => MAX_LOG_BYTES): LogSource {
  if (path === '-') return readStream(0, STANDARD_INPUT, maxBytesFor);
  return withFile(path, (fd) => {
    const stat = fstatSync(fd);
    if (!stat.isFile()) return readStream(fd, path, maxBytesFor);
    const maxBytes = Math.min(MAX_LOG_BYTES, maxBytesFor(readLogHead(path)));
    if (stat.size > maxBytes) throw tooLargeError(path, maxBytes);
    const bytes = readWholeFile(fd, stat.size);
    return isGzip(bytes) ? createLogSource(bytes.subarray(0, -1), path, maxBytes) : terminateSource(bytes, path);
  });
}

const STANDARD_INPUT = 'standard input';

function withFile<T>(path: string, read: (fd: number) => T): T {
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r');
    return read(fd);
  } catch (error) {
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    const problem = code === 'ENOENT' ? 'no such file' : code === 'EISDIR' ? 'this is a directory' : message;
    throw new HistoryError(
      path,
      undefined,
      problem,
      'pass the history.jsonl of a run, a hand-written history, or a log from another tool',
    );
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Whether the path is standard input or another pipe, which can be read only once. */
export function isPipe(path: string): boolean {
  return path === '-' || withFile(path, (fd) => fstatSync(fd)).isFIFO();
}

/** Returns the first few kilobytes of a file, decompressed. Throws HistoryError. */
export function readLogHead(path: string): LogSource {
  const head = withFile(path, (fd) => {
    const bytes = Buffer.alloc(HEAD_BYTES);
    return bytes.subarray(0, readSync(fd, bytes, 0, HEAD_BYTES, 0));
  });
  return toLogHead(head, path);
}

function toLogHead(head: Buffer, path: string): LogSource {
  // The head may end inside a character. Invalid bytes are reported when the whole file is read.
  const bytes = decodeLog(Buffer.from(decodeLossily(isGzip(head) ? gunzipHistory(head, path) : head)), path);
  return { name: path, bytes, size: bytes.length };
}

const HEAD_BYTES = 2 ** 14;

/** Creates a source from plain or gzipped bytes. Throws HistoryError. */
export function createLogSource(given: Uint8Array, name: string, maxBytes = MAX_LOG_BYTES): LogSource {
  const error = tooLargeError(name, maxBytes);
  const plain = isGzip(given) ? gunzipHistory(given, name, true, { bytes: maxBytes, error }) : given;
  if (plain.length > maxBytes) throw error;
  const bytes = Buffer.allocUnsafe(plain.length + 1);
  bytes.set(plain);
  return terminateSource(bytes, name);
}

/** Decodes the text and appends the 0 sentinel. The last byte of `given` is spare room for it. */
function terminateSource(given: Buffer, name: string): LogSource {
  const content = given.subarray(0, -1);
  const plain = decodeLog(content, name);
  const bytes = plain === content ? given : Buffer.concat([plain, Buffer.alloc(1)]);
  bytes[plain.length] = 0;
  return { name, bytes, size: plain.length };
}

/** Converts a LogFormatError to a HistoryError with the file, line and column. Returns other errors unchanged. */
export function toHistoryError(error: unknown, { name, bytes }: LogSource): unknown {
  if (!(error instanceof LogFormatError)) return error;
  return new HistoryError(
    name,
    1 + countNewlines(bytes, error.at),
    error.problem,
    error.hint,
    columnNumberAt(bytes, error.at),
  );
}

/** Returns the 1-based column in characters. UTF-8 continuation bytes do not count. */
function columnNumberAt(bytes: Uint8Array, at: number): number {
  let column = 1;
  for (let p = at - 1; p >= 0 && bytes[p] !== 10; p--) if ((bytes[p]! & 0xc0) !== 0x80) column++;
  return column;
}

/** Returns the 1-based line number of a byte offset. */
export function lineNumberAt({ bytes }: LogSource, at: number): number {
  return 1 + countNewlines(bytes, at);
}

function countNewlines(bytes: Uint8Array, end: number): number {
  let count = 0;
  for (let p = bytes.indexOf(10); p >= 0 && p < end; p = bytes.indexOf(10, p + 1)) count++;
  return count;
}

/** Returns the contents of the file, followed by one spare byte. */
function readWholeFile(fd: number, size: number): Buffer {
  const bytes = Buffer.allocUnsafe(size + 1);
  let at = 0;
  while (at < size) {
    const bytesRead = readSync(fd, bytes, at, Math.min(CHUNK_BYTES, size - at), at);
    if (bytesRead === 0) break;
    at += bytesRead;
  }
  return bytes.subarray(0, at + 1);
}

function readStream(fd: number, name: string, maxBytesFor: (head: LogSource) => number): LogSource {
  const limitFor = (start: Buffer): number =>
    Math.min(MAX_LOG_BYTES, maxBytesFor(toLogHead(start.subarray(0, HEAD_BYTES), name)));
  const chunks = readBounded(fd, MAX_STREAM_BYTES, limitFor);
  if (chunks === undefined) {
    const problem = `the log is larger than ${formatByteLimit(MAX_STREAM_BYTES)}, the limit for standard input and pipes`;
    throw new HistoryError(name, undefined, problem, 'save it to a file and pass the path');
  }
  const maxBytes = limitFor(chunks[0]!);
  const bytes = Buffer.concat([...chunks.splice(0), Buffer.alloc(1)]);
  const isPlain = !isGzip(bytes) && bytes.length <= maxBytes;
  return isPlain ? terminateSource(bytes, name) : createLogSource(bytes.subarray(0, -1), name, maxBytes);
}

function tooLargeError(name: string, maxBytes: number): HistoryError {
  const problem = `the log is larger than ${formatByteLimit(maxBytes)}, the limit for its format`;
  return new HistoryError(name, undefined, problem, 'split it into several logs');
}
