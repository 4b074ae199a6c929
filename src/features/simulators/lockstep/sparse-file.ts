import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import type { DiskContents } from '../../../hosts/sim/disk-contents.js';
import { DISK_PAGE_BYTES } from '../../../hosts/sim/disk-image.js';

/** Copies a simulated file to a real one, and compares the two, at a cost that depends on the data and not on the holes. */

const ZEROS = Buffer.alloc(64 * 1024);
const scratch = Buffer.alloc(ZEROS.length);

/**
 * How many bytes of a file's holes are compared. Node.js cannot seek to the next data, but an unreported write to a
 * hole makes the real file occupy more space than expected.
 */
const HOLE_BYTES = { ordinarily: 2 ** 20, ifOccupied: 256 * 2 ** 20 };
const STAT_BLOCK_BYTES = 512;

export function writeSparseFile(path: string, contents: DiskContents): void {
  const file = openSync(path, 'w');
  try {
    ftruncateSync(file, contents.length());
    for (const { at, bytes } of contents.extents()) writeSync(file, bytes, 0, bytes.length, at);
  } finally {
    closeSync(file);
  }
}

export function matchesSparseFile(path: string, contents: DiskContents): boolean {
  const file = openSync(path, 'r');
  try {
    const { size, blocks } = fstatSync(file);
    if (size !== contents.length()) return false;
    const extents = contents.extents();
    const isOccupied = blocks * STAT_BLOCK_BYTES > extents.length * DISK_PAGE_BYTES;
    let budget = isOccupied ? HOLE_BYTES.ifOccupied : HOLE_BYTES.ordinarily;
    let end = 0;
    for (const { at, bytes } of extents) {
      const hole = Math.min(at - end, budget);
      if (!hasZeros(file, end, hole) || !hasBytes(file, at, bytes)) return false;
      budget -= hole;
      end = at + bytes.length;
    }
    return hasZeros(file, end, Math.min(size - end, budget));
  } finally {
    closeSync(file);
  }
}

function hasBytes(file: number, at: number, bytes: Uint8Array): boolean {
  return scratch.subarray(0, readSync(file, scratch, 0, bytes.length, at)).equals(bytes);
}

function hasZeros(file: number, at: number, count: number): boolean {
  for (let done = 0; done < count; done += ZEROS.length)
    if (!hasBytes(file, at + done, ZEROS.subarray(0, count - done))) return false;
  return true;
}
