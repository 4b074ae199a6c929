import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import type { OptionNamer } from './usage-error.js';

/** For each error code that a write can fail with, what it means and how to fix it. */
const WRITE_ERRORS: Readonly<Record<string, [reason: string, fix: string]>> = {
  EACCES: ['permission denied', 'Fix the permissions'],
  EPERM: ['permission denied', 'Fix the permissions'],
  EROFS: ['read-only file system', 'Make it writable'],
  ENOSPC: ['no space left on device', 'Free some space'],
  EDQUOT: ['disk quota exceeded', 'Free some space'],
  EFBIG: ['file too large', 'Raise the file size limit (ulimit -f)'],
  EIO: ['I/O error', 'Check the disk'],
  EEXIST: ['a file exists where a directory is needed', 'Remove the file'],
  ENOTDIR: ['a component of the path is not a directory', 'Fix the path'],
  EISDIR: ['the path is a directory', 'Remove the directory'],
  ENAMETOOLONG: ['file name too long', 'Shorten the name'],
  EMFILE: ['too many open files', 'Raise the limit (ulimit -n)'],
  ENFILE: ['too many open files in the system', 'Close other programs'],
};

/** Explains why a file or directory could not be written. */
export function describeWriteFailure(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return 'the parent directory does not exist (ENOENT)';
  return Object.hasOwn(WRITE_ERRORS, code) ? `${WRITE_ERRORS[code]![0]} (${code})` : message;
}

/** Returns a message for a write that the operating system refused, or undefined for any other error. */
export function fileSystemErrorMessage(error: unknown, nameOf: OptionNamer = (flag) => flag): string | undefined {
  const { code = '', path, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  const isTemporary = isTemporaryEntry(path, syscall);
  const temporary = `cannot write to the temporary directory ${tmpdir()}`;
  const elsewhere = 'or set TMPDIR to a writable directory.';
  if (isTemporary && code === 'ENOENT' && !existsSync(tmpdir()))
    return `${temporary}: it does not exist (ENOENT). Create it, ${elsewhere}`;
  if (syscall === undefined || !Object.hasOwn(WRITE_ERRORS, code)) return undefined;
  const [, fix] = WRITE_ERRORS[code]!;
  if (isTemporary) return `${temporary}: ${describeWriteFailure(error)}. ${fix}, ${elsewhere}`;
  const target = path === undefined ? '' : ` ${path}`;
  return `cannot write${target}: ${describeWriteFailure(error)}. ${fix}, or write elsewhere (see ${nameOf('--out')}).`;
}

/** Whether the call was to create one of Touchstone's own entries in TMPDIR. A user's output may be in that directory too. */
function isTemporaryEntry(path: unknown, syscall: string | undefined): boolean {
  if (typeof path !== 'string' || (syscall !== 'mkdtemp' && syscall !== 'open')) return false;
  return basename(path).startsWith('touchstone-') && resolve(dirname(path)) === resolve(tmpdir());
}
