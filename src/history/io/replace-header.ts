import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { stringifyExactJson } from '../../support/exact-numbers.js';
import { openReplacement, type Replacement } from '../../support/files/replace-file.js';
import type { Header } from '../header.js';
import { formatCheckpointPrefix, formatCrcSuffix } from './checkpoint.js';
import { findCheckpointBlock } from './parser/blocks.js';

const CHUNK_BYTES = 2 ** 20;

/**
 * Replaces the header of a sealed, uncompressed history that this process has just recorded, and recomputes the
 * checkpoints. The file is replaced atomically, so it stays intact if this fails.
 */
export function replaceHistoryHeader(path: string, header: Header): void {
  const replacement = openReplacement(path);
  try {
    copyWithHeader(path, header, replacement);
    replacement.commit();
  } finally {
    replacement.discard();
  }
}

function copyWithHeader(path: string, header: Header, sink: Replacement): void {
  const sha = createHash('sha256');
  let isFirst = true;
  for (const block of readBlocks(path)) {
    const lines = isFirst
      ? Buffer.concat([Buffer.from(stringifyExactJson(header)), block.lines.subarray(block.lines.indexOf(10))])
      : block.lines;
    isFirst = false;
    const { checkpoint: number, events, settled } = JSON.parse(block.checkpoint);
    const prefix = formatCheckpointPrefix({ number, events, settled, sha256: sha.update(lines).copy().digest('hex') });
    const checkpoint = Buffer.from(prefix + formatCrcSuffix(crc32(prefix, crc32(lines))));
    sha.update(checkpoint);
    sink.write(lines);
    sink.write(checkpoint);
  }
}

/** Yields each checkpoint line with the lines before it. */
function* readBlocks(path: string): Generator<{ lines: Buffer; checkpoint: string }> {
  const fd = openSync(path, 'r');
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    let rest = Buffer.alloc(0);
    for (;;) {
      const block = findCheckpointBlock(rest, 0, rest.length);
      if (block === undefined) {
        const bytesRead = readSync(fd, chunk);
        if (bytesRead === 0) return;
        rest = Buffer.concat([rest, chunk.subarray(0, bytesRead)]);
      } else {
        yield {
          lines: rest.subarray(0, block.checkpoint),
          checkpoint: rest.toString('latin1', block.checkpoint, block.end),
        };
        rest = rest.subarray(block.end);
      }
    }
  } finally {
    closeSync(fd);
  }
}
