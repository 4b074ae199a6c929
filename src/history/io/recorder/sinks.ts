import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { constants, gzipSync } from 'node:zlib';
import { withErrorPath } from '../../../support/files/error-path.js';
import type { HistorySink } from '../../recorder.js';
import { HistoryError } from '../errors.js';

/** The number of uncompressed bytes per gzip member. */
const GZIP_MEMBER_BYTES = 4 * 2 ** 20;

/**
 * Creates a sink that writes a new file synchronously and syncs it on close. With `gzip`, the file is a sequence of
 * gzip members, which gunzip reads as one stream. Throws HistoryError if the file exists, and passes on other system
 * errors.
 */
export function fileSink(path: string, options: { gzip?: boolean } = {}): HistorySink {
  const file = { fd: createFile(path), path };
  return options.gzip ? gzipSink(file) : plainSink(file);
}

/** Creates an in-memory sink. `bytes` returns everything written so far, exactly as a file would hold it. */
export function memorySink(): HistorySink & { bytes(): Uint8Array } {
  let chunks: Uint8Array[] = [];
  return {
    write: (chunk) => void chunks.push(Uint8Array.from(chunk)),
    close() {},
    bytes() {
      if (chunks.length !== 1) chunks = [Buffer.concat(chunks)];
      return chunks[0]!;
    },
  };
}

interface OpenFile {
  fd: number;
  path: string;
}

function plainSink(openFile: OpenFile): HistorySink {
  return {
    write: (chunk) => withErrorPath(openFile.path, () => writeAll(openFile.fd, chunk)),
    close() {
      withErrorPath(openFile.path, () => fsyncSync(openFile.fd));
      closeSync(openFile.fd);
    },
  };
}

function gzipSink(openFile: OpenFile): HistorySink {
  let pending: Uint8Array[] = [];
  let size = 0;

  function flushMember(): void {
    if (size === 0) return;
    file.write(gzipSync(Buffer.concat(pending), { level: constants.Z_BEST_SPEED }));
    pending = [];
    size = 0;
  }

  const file = plainSink(openFile);
  return {
    write(chunk) {
      pending.push(Uint8Array.from(chunk));
      size += chunk.length;
      if (size >= GZIP_MEMBER_BYTES) flushMember();
    },
    close() {
      flushMember();
      file.close();
    },
  };
}

function createFile(path: string): number {
  try {
    return openSync(path, 'wx');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    const hint = 'choose a new file name, because a history is never overwritten';
    throw new HistoryError(path, undefined, 'the file already exists', hint);
  }
}

function writeAll(fd: number, chunk: Uint8Array): void {
  for (let written = 0; written < chunk.length;) written += writeSync(fd, chunk, written, chunk.length - written);
}
