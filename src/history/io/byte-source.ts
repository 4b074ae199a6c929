/** Files, pipes and gzip data are all read in parts, so that a limit can refuse an input before it fills the memory. */
import { fstatSync, readSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createSpillFile } from './spill-file.js';

/** Copies the next bytes into `target`, and returns their number. It fills `target` unless the input ends. */
export type ReadBytes = (target: Uint8Array) => number;

/** An input that can be read any number of times. */
export interface ByteSource {
  /** The file name, or a label such as "standard input". */
  name: string;
  size: number;
  /** True if `size` is only a guess. */
  isEstimated?: boolean;
  /** Starts at the first byte. */
  open(): ReadBytes;
}

/** The most that one system call reads. */
const MAX_READ_BYTES = 2 ** 26;

/** Reads a regular file up to `maxBytes`. The caller closes `fd`. */
export function createFileSource(fd: number, name: string, maxBytes = Infinity): ByteSource {
  function open(): ReadBytes {
    let at = 0;
    return (target) => {
      const start = at;
      const end = Math.min(start + target.length, maxBytes);
      for (let count = -1; count !== 0 && at < end; at += count)
        count = readSync(fd, target.subarray(at - start), 0, Math.min(end - at, MAX_READ_BYTES), at);
      return at - start;
    };
  }
  return { name, size: Math.min(fstatSync(fd).size, maxBytes), open };
}

export function createMemorySource(bytes: Uint8Array, name: string): ByteSource {
  return { name, size: bytes.length, open: () => readFromChunks([bytes].values()) };
}

/** The rest of a longer stream goes to a temporary file. */
const MAX_HELD_BYTES = 2 ** 26;

/** Stores a stream, which can be read only once. */
export function createSpooledSource(stream: Iterable<Uint8Array>, name: string): ByteSource {
  /** A chunk that is in `spill` has only its place there. */
  const chunks: (Uint8Array | { index: number; length: number })[] = [];
  let spill: ReturnType<typeof createSpillFile>;
  let spilled = 0;
  let size = 0;
  for (const chunk of stream) {
    size += chunk.length;
    if (size > MAX_HELD_BYTES) spill ??= createSpillFile(tmpdir());
    chunks.push(spill?.append(chunk) ? { index: spilled++, length: chunk.length } : Buffer.from(chunk));
  }
  const load = (chunk: (typeof chunks)[number]) =>
    'index' in chunk ? spill!.read(chunk.index).subarray(0, chunk.length) : chunk;
  return { name, size, open: () => readFromChunks(chunks.values().map(load)) };
}

/** Asks for a chunk only when the previous one has been used up. */
export function readFromChunks(chunks: Iterator<Uint8Array>): ReadBytes {
  let rest: Uint8Array | undefined = new Uint8Array(0);
  return (target) => {
    let filled = 0;
    while (rest !== undefined && filled < target.length) {
      const part: Uint8Array = rest.subarray(0, target.length - filled);
      target.set(part, filled);
      filled += part.length;
      rest = part.length > 0 ? rest.subarray(part.length) : chunks.next().value;
    }
    return filled;
  };
}

export function readFirstBytes(source: ByteSource, length: number): Buffer {
  const head = Buffer.alloc(length);
  return head.subarray(0, source.open()(head));
}

/** Returns all bytes, followed by a spare one. Returns undefined, without having held them, if there are more than `maxBytes`. */
export function readAllBytes(source: ByteSource, maxBytes: number): Buffer | undefined {
  const size = source.isEstimated ? countBytes(source.open(), maxBytes) : source.size;
  if (size > maxBytes) return undefined;
  const bytes = Buffer.allocUnsafe(size + 1);
  return bytes.subarray(0, source.open()(bytes.subarray(0, size)) + 1);
}

function countBytes(read: ReadBytes, maxBytes: number): number {
  const scratch = Buffer.allocUnsafe(2 ** 16);
  let size = 0;
  for (let count = -1; count !== 0 && size <= maxBytes; size += count) count = read(scratch);
  return size;
}
