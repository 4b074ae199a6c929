import { isUtf8 } from 'node:buffer';
import { crc32 } from 'node:zlib';
import {
  CHECKPOINT_START,
  CRC_SUFFIX_BYTES,
  formatCheckpointPrefix,
  formatCrcSuffix,
  type HistoryCheckpoint,
} from '../checkpoint.js';

/** A block is a run of lines followed by a checkpoint. This locates the checkpoint in the current buffer. */
export interface CheckpointBlock {
  /** The offset of the checkpoint line, and the offset after its newline. */
  checkpoint: number;
  end: number;
}

const NEWLINE_THEN_CHECKPOINT = Buffer.from(`\n${CHECKPOINT_START}`);
const START = Buffer.from(CHECKPOINT_START);

/** Whether a checkpoint line begins at `at`. */
export function isCheckpointAt(bytes: Buffer, at: number): boolean {
  if (bytes[at + 2] !== 99) return false;
  return bytes.compare(START, 0, START.length, at, Math.min(at + START.length, bytes.length)) === 0;
}

/**
 * Finds the end of the block that starts at `from`. Returns undefined if there is no complete checkpoint before `to`.
 */
export function findCheckpointBlock(bytes: Buffer, from: number, to: number): CheckpointBlock | undefined {
  const at = isCheckpointAt(bytes, from) ? from : bytes.indexOf(NEWLINE_THEN_CHECKPOINT, from) + 1;
  return at === 0 && from !== 0 ? undefined : completeCheckpointAt(bytes, at, to);
}

/** Returns the offset after the last complete checkpoint line in [from, to), or `from` if there is none. */
export function endOfBlocks(bytes: Buffer, from: number, to: number): number {
  for (let before = to; ;) {
    before = bytes.lastIndexOf(NEWLINE_THEN_CHECKPOINT, before);
    if (before < from) break;
    const block = completeCheckpointAt(bytes, before + 1, to);
    if (block !== undefined) return block.end;
    if (before === from) break;
    before--;
  }
  return (isCheckpointAt(bytes, from) && completeCheckpointAt(bytes, from, to)?.end) || from;
}

/** Whether [from, to) ends with a checkpoint that lacks only its newline. */
export function endsInCheckpoint(bytes: Buffer, from: number, to: number): boolean {
  const at = bytes.lastIndexOf(10, to - 1) + 1;
  return (
    at >= from &&
    at < to &&
    isCheckpointAt(bytes, at) &&
    /"crc32":"[0-9a-f]{8}"\}$/.test(bytes.toString('latin1', at, to))
  );
}

function completeCheckpointAt(bytes: Buffer, at: number, to: number): CheckpointBlock | undefined {
  const newline = bytes.indexOf(10, at);
  return newline < 0 || newline >= to || !isCheckpointAt(bytes, at) ? undefined : { checkpoint: at, end: newline + 1 };
}

/**
 * Returns the block's checkpoint, or undefined if the block is corrupt or the checkpoint has the wrong number. Only the
 * CRC-32 is verified. It is enough to detect accidental corruption, so the SHA-256 is not recomputed.
 */
export function verifyBlock(
  bytes: Buffer,
  from: number,
  block: CheckpointBlock,
  expectedNumber: number,
): HistoryCheckpoint | undefined {
  const { checkpoint: at, end } = block;
  const found = parseCheckpoint(bytes.toString('latin1', at, end));
  if (found === undefined || found.number !== expectedNumber || !isUtf8(bytes.subarray(from, at))) return undefined;
  const crc = crc32(bytes.subarray(from, end - CRC_SUFFIX_BYTES));
  return formatCrcSuffix(crc) === bytes.toString('latin1', end - CRC_SUFFIX_BYTES, end) ? found : undefined;
}

/** Parses a checkpoint line. Returns undefined unless it has exactly the format that the recorder writes. */
function parseCheckpoint(line: string): HistoryCheckpoint | undefined {
  try {
    const { checkpoint: number, events, sha256, settled } = JSON.parse(line);
    const found: HistoryCheckpoint = { number, events, sha256, settled };
    return formatCheckpointPrefix(found) === line.slice(0, -CRC_SUFFIX_BYTES) ? found : undefined;
  } catch {
    return undefined;
  }
}
