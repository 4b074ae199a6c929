import { isUtf8 } from 'node:buffer';
import { closeSync, openSync } from 'node:fs';
import { decodePlainText, NotTextError } from '../../support/plain-text.js';
import { formatByteLimit, readBounded } from '../../support/read-bounded.js';
import { type AssignmentFile, AssignmentInputError } from '../../systems/api/assignment.js';
import { UsageError } from '../usage-error.js';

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
 * Reads the text file named by a flag, or standard input for `-`. Throws UsageError if it cannot be read, and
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
  const bytes = Buffer.concat(chunks);
  return decodeAssignmentText(flag === '--input' || flag === 'load' ? fromLegacyCsv(bytes, file) : bytes, displayName);
}

/**
 * Excel saves "CSV" in the system's code page. Commands are ASCII, so if Windows-1252 is the wrong guess, only notes and
 * headings suffer. Control characters mean UTF-16 or binary data.
 */
function fromLegacyCsv(bytes: Buffer, file: string): Buffer {
  if (!/\.[ct]sv$/i.test(file) || isUtf8(bytes) || bytes.some((byte) => byte < 9)) return bytes;
  const text = bytes.toString('latin1');
  return Buffer.from(
    text.replace(/[\x91-\x94]/g, (quote) => '‘’“”'[quote.charCodeAt(0) - 0x91]!).replace(/[\x80-\x9f]/g, '?'),
  );
}

export function textTooLargeError(displayName: string): AssignmentInputError {
  const reason = `the text is larger than the limit of ${formatByteLimit(MAX_TEXT_BYTES)}`;
  return new AssignmentInputError(displayName, 1, reason);
}

/** Throws AssignmentInputError if the bytes are not text. */
export function decodeAssignmentText(bytes: Uint8Array, displayName: string): AssignmentFile {
  try {
    return { file: displayName, text: decodePlainText(bytes) };
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw new AssignmentInputError(displayName, error.line ?? 1, error.message);
  }
}
