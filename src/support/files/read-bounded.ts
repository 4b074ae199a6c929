import { fstatSync, readSync } from 'node:fs';

const CHUNK_BYTES = 2 ** 20;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

/**
 * Reads a file or stream to its end, in chunks. Returns undefined as soon as it proves longer than `maxBytes`, which for
 * a regular file is before anything is read.
 */
export function readBounded(fd: number, maxBytes: number): Buffer[] | undefined {
  if (fstatSync(fd).size > maxBytes) return undefined;
  const chunks: Buffer[] = [];
  let total = 0;
  for (const chunk of readInChunks(fd)) {
    total += chunk.length;
    if (total > maxBytes) return undefined;
    chunks.push(Buffer.from(chunk));
  }
  return chunks;
}

/** Yields at least one chunk. Each overwrites the previous one, because fresh memory costs more than reading does. */
export function* readInChunks(fd: number): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let isFull = true; isFull;) {
    const chunk = readChunk(fd, buffer);
    isFull = chunk.length === CHUNK_BYTES;
    yield chunk;
  }
}

/** Fills a whole chunk unless the input ends, so that a writer that sends single lines does not waste memory. */
function readChunk(fd: number, chunk: Buffer): Buffer {
  let size = 0;
  while (size < chunk.length) {
    try {
      const bytesRead = readSync(fd, chunk, size, chunk.length - size, null);
      if (bytesRead === 0) break;
      size += bytesRead;
    } catch (error) {
      // Standard input is non-blocking if another process that shares it has made it so.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(sleeper, 0, 0, 5);
    }
  }
  return chunk.subarray(0, size);
}

/** Formats a limit in whole MiB or GiB. */
export function formatByteLimit(bytes: number): string {
  return bytes >= 2 ** 30 ? `${Math.round(bytes / 2 ** 30)} GiB` : `${Math.round(bytes / 2 ** 20)} MiB`;
}
