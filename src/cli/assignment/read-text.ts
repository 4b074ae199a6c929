import { readFileSync } from 'node:fs';
import { UsageError } from '../../app/usage-error.js';
import { decodePlainText, NotTextError } from '../../support/plain-text.js';
import { type AssignmentFile, AssignmentInputError } from '../../systems/system.js';

/**
 * Reads the text file named by a flag, or standard input for `-`. Throws UsageError if it cannot be read, and
 * AssignmentInputError if it is not text.
 */
export function readTextArgument(flag: string, file: string): AssignmentFile {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file === '-' ? 0 : file);
  } catch (error) {
    throw new UsageError(
      `${flag} cannot read ${file}: ${(error as Error).message}. Expected a file, or - for standard input.`,
    );
  }
  const displayName = file === '-' ? 'standard input' : file;
  try {
    return { file: displayName, text: decodePlainText(bytes) };
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw new AssignmentInputError(displayName, error.line ?? 1, error.message);
  }
}
