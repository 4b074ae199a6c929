import {
  accessSync,
  closeSync,
  constants,
  openSync,
  realpathSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { makeDirectories } from '../../app/make-directories.js';
import { UsageError } from '../../app/usage-error.js';
import { describeWriteFailure } from '../../app/write-errors.js';

/** Makes the folder that --out names. Throws UsageError where nothing can be written to it. */
export function createOutputDirectory(out: string): void {
  withDirectoryError(out, () => makeDirectories(out));
}

/**
 * Makes sure that the folder could be made, for a command that comes to write after a long while or never. Throws
 * UsageError.
 */
export function ensureDirectoryWritable(out: string): void {
  // Whether a file system takes a new folder, only a trial tells.
  const created: string[] = [];
  withDirectoryError(out, () => created.push(...makeDirectories(out)));
  try {
    for (const folder of created.reverse()) rmdirSync(folder);
  } catch {
    // Another run has begun to use it.
  }
}

/**
 * Makes sure, before anything runs, that the file which a flag names can be written in the end: a verdict that took an hour
 * is not to be lost to a misspelt path. Makes its folder, and leaves the file as it is. Throws UsageError.
 */
export function ensureFileWritable(flag: string, file: string | undefined): void {
  if (file === undefined) return;
  try {
    makeDirectories(dirname(file));
    const stats = statSync(file, { throwIfNoEntry: false });
    // To open a pipe and close it would tell its reader that this was all.
    if (stats !== undefined && !stats.isDirectory()) return accessSync(file, constants.W_OK);
    closeSync(openSync(file, 'a'));
    // It may be a link to where a file is to be.
    unlinkSync(realpathSync(file));
  } catch (error) {
    const parentExists = (error as NodeJS.ErrnoException).code !== 'ENOENT';
    throw unwritableFileError(flag, file, parentExists ? error : new Error('no file can be made there'));
  }
}

/** Writes the file that a flag names. Throws UsageError. */
export function writeOutputFile(flag: string, file: string, text: string): void {
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw unwritableFileError(flag, file, error);
  }
}

/** What is said of a file that a flag names and that cannot be written. */
function unwritableFileError(flag: string, file: string, error: unknown): UsageError {
  return new UsageError(
    `${flag} cannot write ${file}: ${describeWriteFailure(error)}. It takes the path of a file that you may write.`,
  );
}

function withDirectoryError(out: string, action: () => unknown): void {
  try {
    action();
  } catch (error) {
    throw new UsageError(
      `nothing can be written to --out ${out}: ${describeWriteFailure(error)}. It takes a folder that you may write to.`,
    );
  }
}
