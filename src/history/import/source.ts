import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { NotTextError, toPlainUtf8 } from '../../support/plain-text.js';
import { HistoryError } from '../io/errors.js';
import { gunzipHistory, isGzip } from '../io/gzip.js';
import { LogFormatError } from './log-format-error.js';

/** A log as bytes in memory. Behind `size` stands a byte 0, which ends every scan. */
export interface LogSource {
  name: string;
  bytes: Buffer;
  size: number;
}

/** Bytes that a log may have: places in it are 32-bit numbers. */
const MAX_LOG_BYTES = 2 ** 32 - 2;
/** Bytes read at once. */
const CHUNK_BYTES = 2 ** 26;

/** Reads a file, gzipped or not; `-` reads standard input. Throws HistoryError. */
export function openLogSource(path: string): LogSource {
  if (path === '-') return createLogSource(readWholeStream(0, STANDARD_INPUT), STANDARD_INPUT);
  return withFile(path, (fd) => {
    const stat = fstatSync(fd);
    if (!stat.isFile()) return createLogSource(readWholeStream(fd, path), path);
    const bytes = readWholeFile(fd, stat.size, path);
    return isGzip(bytes) ? createLogSource(bytes.subarray(0, -1), path) : terminateSource(bytes, path);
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
    const problem = code === 'ENOENT' ? 'there is no such file' : code === 'EISDIR' ? 'this is a folder' : message;
    throw new HistoryError(
      path,
      undefined,
      problem,
      'name the history.jsonl of a run, one written by hand, or a log of another tool',
    );
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Whether it can be read but once: standard input, or another pipe. */
export function isPipe(path: string): boolean {
  return path === '-' || withFile(path, (fd) => fstatSync(fd)).isFIFO();
}

/** The first few thousand bytes of a file, unpacked. Throws HistoryError. */
export function readLogHead(path: string): LogSource {
  const head = withFile(path, (fd) => {
    const bytes = Buffer.alloc(HEAD_BYTES);
    return bytes.subarray(0, readSync(fd, bytes, 0, HEAD_BYTES, 0));
  });
  const given = isGzip(head) ? gunzipHistory(head, path) : head;
  const bytes = tryNormalize(given.subarray(0, Math.max(0, startOfLastCharacter(given))));
  return { name: path, bytes, size: bytes.length };
}

/** Where the last character begins, which may have been cut. */
function startOfLastCharacter(bytes: Buffer): number {
  return bytes.length < HEAD_BYTES ? bytes.length : bytes.findLastIndex((byte) => (byte & 0xc0) !== 0x80);
}

/** What cannot be read is complained of by whoever reads the whole. */
function tryNormalize(head: Buffer): Buffer {
  try {
    return toPlainUtf8(head);
  } catch (error) {
    if (error instanceof NotTextError) return head;
    throw error;
  }
}

const HEAD_BYTES = 2 ** 14;

/** The source that these bytes, plain or gzipped, are. Throws HistoryError. */
export function createLogSource(given: Uint8Array, name: string): LogSource {
  const plain = isGzip(given) ? gunzipHistory(given, name, true) : given;
  const bytes = Buffer.allocUnsafe(plain.length + 1);
  bytes.set(plain);
  return terminateSource(bytes, name);
}

/** The source in bytes of which the last is room for the 0 behind it. */
function terminateSource(given: Buffer, name: string): LogSource {
  const content = given.subarray(0, -1);
  if (content.length > MAX_LOG_BYTES) throw tooLargeError(name);
  const plain = normalize(content, name);
  const bytes = plain === content ? given : Buffer.concat([plain, Buffer.alloc(1)]);
  bytes[plain.length] = 0;
  return { name, bytes, size: plain.length };
}

function normalize(bytes: Buffer, name: string): Buffer {
  try {
    return toPlainUtf8(bytes);
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw new HistoryError(name, error.line, error.problem, error.hint);
  }
}

/** Says where in the file a problem is. */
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

/** In characters, from 1: bytes that go on with one do not count. */
function columnNumberAt(bytes: Uint8Array, at: number): number {
  let column = 1;
  for (let p = at - 1; p >= 0 && bytes[p] !== 10; p--) if ((bytes[p]! & 0xc0) !== 0x80) column++;
  return column;
}

/** The number of a place's line, from 1. */
export function lineNumberAt({ bytes }: LogSource, at: number): number {
  return 1 + countNewlines(bytes, at);
}

function countNewlines(bytes: Uint8Array, end: number): number {
  let count = 0;
  for (let p = bytes.indexOf(10); p >= 0 && p < end; p = bytes.indexOf(10, p + 1)) count++;
  return count;
}

/** A file's bytes, and room for one more. */
function readWholeFile(fd: number, size: number, path: string): Buffer {
  if (size > MAX_LOG_BYTES) throw tooLargeError(path);
  const bytes = Buffer.allocUnsafe(size + 1);
  let at = 0;
  while (at < size) {
    const bytesRead = readSync(fd, bytes, at, Math.min(CHUNK_BYTES, size - at), at);
    if (bytesRead === 0) break;
    at += bytesRead;
  }
  return bytes.subarray(0, at + 1);
}

function readWholeStream(fd: number, path: string): Buffer {
  const chunks: Buffer[] = [];
  let total = 0;
  for (;;) {
    const chunk = Buffer.allocUnsafe(2 ** 16);
    const bytesRead = readSync(fd, chunk, 0, chunk.length, null);
    if (bytesRead === 0) return Buffer.concat(chunks);
    total += bytesRead;
    if (total > MAX_LOG_BYTES) throw tooLargeError(path);
    chunks.push(chunk.subarray(0, bytesRead));
  }
}

function tooLargeError(path: string): HistoryError {
  return new HistoryError(path, undefined, `it has more than ${MAX_LOG_BYTES} bytes`, 'split it into several logs');
}
