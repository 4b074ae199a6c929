import { closeSync, openSync } from 'node:fs';
import { UsageError } from '../../../app/usage-error.js';
import { formatByteLimit, readBounded } from '../../../support/files/read-bounded.js';
import { decodeLossily, normalizeNewlines, SAVE_AS_TEXT_HINT } from '../../../support/text/plain-text.js';
import { type AssignmentFile, AssignmentInputError } from '../course/assignment.js';
import { stripFormatting } from './strip-formatting.js';

/** A program that prints in an endless loop must cost one submission, not the memory for all of them. */
export const MAX_TEXT_BYTES = 64 * 2 ** 20;

/** The name of `-` in messages. */
export const STANDARD_INPUT = 'standard input';

/** The file that a flag names cannot be read. */
export class UnreadableArgumentError extends UsageError {
  constructor(
    readonly flag: string,
    readonly reason: string,
  ) {
    super(`${flag} ${reason}`);
  }
}

/**
 * Reads the assignment input or output that a flag names, or standard input for `-`. Throws UsageError if it cannot be read, and
 * AssignmentInputError if it is too large or not text.
 */
export function readTextArgument(
  flag: string,
  file: string,
  expected = 'a file, or - for standard input',
): AssignmentFile {
  let chunks: Buffer[] | undefined;
  let fd = 0;
  try {
    if (file !== '-') fd = openSync(file, 'r');
    chunks = readBounded(fd, MAX_TEXT_BYTES);
  } catch (error) {
    throw new UnreadableArgumentError(flag, `cannot read ${file}: ${(error as Error).message}. Expected ${expected}.`);
  } finally {
    if (fd !== 0) closeSync(fd);
  }
  const displayName = file === '-' ? STANDARD_INPUT : file;
  if (chunks === undefined) throw textTooLargeError(displayName);
  return decodeAssignmentText(Buffer.concat(chunks), displayName);
}

export function textTooLargeError(displayName: string): AssignmentInputError {
  const reason = `the text is larger than the limit of ${formatByteLimit(MAX_TEXT_BYTES)}`;
  return new AssignmentInputError(displayName, 1, reason);
}

/** Archives, documents, images and UTF-16 without a byte order mark all have a NUL among their first bytes. */
const BINARY_START = /^[^\0]{0,15}\0/;

/**
 * Decodes an assignment's input or output, which people paste from terminals and chats. Commands and results are ASCII,
 * so another encoding spoils only notes and headings. Throws AssignmentInputError if the bytes are not text.
 */
export function decodeAssignmentText(bytes: Uint8Array, displayName: string): AssignmentFile {
  const text = decodeLossily(bytes);
  if (BINARY_START.test(text))
    throw new AssignmentInputError(displayName, 1, `the file is not text; ${SAVE_AS_TEXT_HINT}`);
  return { file: displayName, text: stripFormatting(normalizeNewlines(text)) };
}
