/**
 * A checkpoint is a checksum of the lines before it. It detects accidental corruption, such as a changed byte, a lost
 * page or truncation. It does not detect tampering, because an attacker who can edit the file can recompute the
 * checkpoints.
 */

/** The recorder writes a checkpoint after at most this many events. */
export const EVENTS_PER_CHECKPOINT = 1000;
/** It also writes one as soon as a block reaches this size, which bounds the buffer that a reader needs. */
export const BYTES_PER_CHECKPOINT = 4 * 2 ** 20;

/** Every checkpoint line starts with this text, and no event line does. */
export const CHECKPOINT_START = '{"checkpoint":';

export interface HistoryCheckpoint {
  /** The number of the checkpoint, counting from 1. */
  number: number;
  /** The number of events before this line. */
  events: number;
  /** The SHA-256 of all bytes before this line, in lowercase hex. It identifies the history up to this point. */
  sha256: string;
  /** Present only in the last checkpoint (the seal): whether the system had settled. */
  settled?: boolean;
}

/** Formats a checkpoint line up to its `crc32` field. Readers accept only this exact format. */
export function formatCheckpointPrefix({ number, events, sha256, settled }: HistoryCheckpoint): string {
  const seal = settled === undefined ? '' : `,"seal":true,"settled":${settled}`;
  return `${CHECKPOINT_START}${number},"events":${events},"sha256":"${sha256}"${seal}`;
}

/**
 * Formats the end of a checkpoint line. The CRC-32 (as in zlib) covers all bytes from the end of the previous
 * checkpoint, or from the start of the file, up to this suffix. It therefore also protects the checkpoint's other
 * fields.
 */
export function formatCrcSuffix(crc32: number): string {
  return `,"crc32":"${crc32.toString(16).padStart(8, '0')}"}\n`;
}

export const CRC_SUFFIX_BYTES = formatCrcSuffix(0).length;
