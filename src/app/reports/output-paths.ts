import { accessSync, closeSync, constants, openSync, realpathSync, rmdirSync, statSync, unlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { replaceFile } from '../../support/files/replace-file.js';
import { UsageError } from '../usage-error.js';
import { describeWriteFailure } from '../write-errors.js';
import { makeDirectories } from './make-directories.js';

/** Creates the directory given with `--out`. Throws UsageError if it is not writable. */
export function createOutputDirectory(out: string): void {
  withDirectoryError('--out', out, () => makeDirectories(out));
}

/**
 * Checks that a directory can be created, without leaving it behind. This is for commands that write late or not at
 * all. Throws UsageError.
 */
export function ensureDirectoryWritable(out: string, flag = '--out'): void {
  // The only reliable test is to create the directory.
  const created: string[] = [];
  withDirectoryError(flag, out, () => created.push(...makeDirectories(out)));
  try {
    for (const folder of created.reverse()) rmdirSync(folder);
  } catch {
    // A concurrent run has started to use the directory.
  }
}

/**
 * Checks that an output file can be written, so that the result of a long run is not lost to a typo in its path. Creates
 * the parent directory and leaves the file unchanged. Throws UsageError.
 */
export function ensureFileWritable(flag: string, file: string | undefined): void {
  if (file === undefined) return;
  try {
    makeDirectories(dirname(file));
    const stats = statSync(file, { throwIfNoEntry: false });
    // An existing path is not opened, because closing a named pipe would signal end-of-file to its reader.
    if (stats !== undefined && !stats.isDirectory()) return accessSync(file, constants.W_OK);
    closeSync(openSync(file, 'a'));
    // If the path is a dangling symlink, remove the new target and keep the link.
    unlinkSync(realpathSync(file));
  } catch (error) {
    const parentExists = (error as NodeJS.ErrnoException).code !== 'ENOENT';
    throw unwritableFileError(flag, file, parentExists ? error : new Error('a file cannot be created there'));
  }
}

/** Writes the file given with `flag`. Throws UsageError. */
export function writeOutputFile(flag: string, file: string, text: string): void {
  try {
    replaceFile(file, text);
  } catch (error) {
    throw unwritableFileError(flag, file, error);
  }
}

function unwritableFileError(flag: string, file: string, error: unknown): UsageError {
  return new UsageError(
    (nameOf) => `${nameOf(flag)} cannot write ${file}: ${describeWriteFailure(error)}. Choose a writable file.`,
  );
}

function withDirectoryError(flag: string, out: string, action: () => unknown): void {
  try {
    action();
  } catch (error) {
    throw new UsageError(
      (nameOf) =>
        `cannot write to ${nameOf(flag)} ${out}: ${describeWriteFailure(error)}. Choose a writable directory.`,
    );
  }
}
