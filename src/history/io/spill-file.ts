import { randomUUID } from 'node:crypto';
import { closeSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { openUnnamedFile } from '../../support/files/unnamed-file.js';
import type { ChunkSpill } from './builder/text-store.js';

/** The number of chunks that stay in memory after they have been read back. */
const CACHE_SLOTS = 128;

/** A history has no `close`, so its file is closed when the history is collected. */
const openFiles = new FinalizationRegistry<number>((file) => closeSync(file));

/** Creates a temporary file in `folder` for the bodies of a large history. Returns undefined if that is not possible. */
export function createSpillFile(folder: string): ChunkSpill | undefined {
  let file: number;
  try {
    file = openUnnamedFile(join(folder, `touchstone-bodies-${randomUUID()}`));
  } catch {
    return undefined;
  }
  /** Chunk `i` is at [offsets[i], offsets[i + 1]) in the file. */
  const offsets = [0];
  const cache: { index: number; bytes: Buffer }[] = [];
  let isFull = false;
  openFiles.register(offsets, file);
  return {
    append(chunk) {
      try {
        isFull ||= writeSync(file, chunk) < chunk.length;
      } catch {
        isFull = true;
      }
      if (!isFull) offsets.push(offsets.at(-1)! + chunk.length);
      return !isFull;
    },
    read(index) {
      const cached = cache[index % CACHE_SLOTS];
      if (cached?.index === index) return cached.bytes;
      const length = offsets[index + 1]! - offsets[index]!;
      const bytes = cached !== undefined && cached.bytes.length >= length ? cached.bytes : Buffer.alloc(length);
      if (readSync(file, bytes, 0, length, offsets[index]!) < length)
        throw new Error(`cannot read back a temporary file in ${folder}`);
      cache[index % CACHE_SLOTS] = { index, bytes };
      return bytes;
    },
  };
}
