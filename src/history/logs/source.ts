import { closeSync, fstatSync, openSync } from 'node:fs';
import { formatByteLimit, readInChunks } from '../../support/files/read-bounded.js';
import { decodeLossily } from '../../support/text/plain-text.js';
import {
  type ByteSource,
  createFileSource,
  createMemorySource,
  createSpooledSource,
  readAllBytes,
  readFirstBytes,
} from '../io/byte-source.js';
import { decodeLog } from '../io/decode-log.js';
import { HistoryError } from '../io/errors.js';
import { decompressSource } from '../io/gzip.js';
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
/** The length of a stream is not known in advance, so this much is stored before an endless one is rejected. */
const MAX_STREAM_BYTES = 2 ** 29;

/** Returns the size limit of a log that starts with `head`, or throws to reject it before the rest is read. */
type LogLimit = (head: LogSource) => number;

/** Loads a plain or gzipped file. The path `-` means standard input. Throws HistoryError. */
export function openLogSource(path: string, maxBytesFor: LogLimit = () => Infinity): LogSource {
  return withLogBytes(path, maxBytesFor, (source) => loadLog(source, maxBytesFor(headOfLog(source))));
}

/** Opens a file for the duration of `read`. A stream is stored first, within its limit. Throws HistoryError. */
export function withLogBytes<T>(path: string, maxBytesFor: LogLimit, read: (source: ByteSource) => T): T {
  const spool = (fd: number, name: string) => createSpooledSource(readWithinLimit(fd, name, maxBytesFor), name);
  if (path === '-') return read(spool(0, STANDARD_INPUT));
  return withFile(path, (fd) => read(fstatSync(fd).isFile() ? createFileSource(fd, path) : spool(fd, path)));
}

function* readWithinLimit(fd: number, name: string, maxBytesFor: LogLimit): Generator<Buffer> {
  let maxBytes: number | undefined;
  let size = 0;
  for (const chunk of readInChunks(fd)) {
    maxBytes ??= maxBytesFor(headOfLog(createMemorySource(chunk, name)));
    size += chunk.length;
    if (size > maxBytes) throw tooLargeError(name, maxBytes);
    if (size > MAX_STREAM_BYTES) {
      const problem = `the log is larger than ${formatByteLimit(MAX_STREAM_BYTES)}, the limit for standard input and pipes`;
      throw new HistoryError(name, undefined, problem, 'save it to a file and pass the path');
    }
    yield chunk;
  }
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
  return withFile(path, (fd) => headOfLog(createFileSource(fd, path)));
}

export function headOfLog(source: ByteSource): LogSource {
  const head = readFirstBytes(decompressSource(source), HEAD_BYTES);
  // The head may end inside a character. Invalid bytes are reported when the whole file is read.
  const bytes = decodeLog(Buffer.from(decodeLossily(head)), source.name);
  return { name: source.name, bytes, size: bytes.length };
}

const HEAD_BYTES = 2 ** 14;

/** Creates a source from plain or gzipped bytes. Throws HistoryError. */
export function createLogSource(given: Uint8Array, name: string): LogSource {
  return loadLog(createMemorySource(given, name));
}

/** The limit applies to the decompressed size. Throws HistoryError. */
export function loadLog(source: ByteSource, maxBytesOfFormat = Infinity): LogSource {
  const maxBytes = Math.min(MAX_LOG_BYTES, maxBytesOfFormat);
  const bytes = readAllBytes(decompressSource(source, true), maxBytes);
  if (bytes === undefined) throw tooLargeError(source.name, maxBytes);
  return terminateSource(bytes, source.name);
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

function tooLargeError(name: string, maxBytes: number): HistoryError {
  const problem = `the log is larger than ${formatByteLimit(maxBytes)}, the limit for its format`;
  return new HistoryError(name, undefined, problem, 'split it into several logs');
}
