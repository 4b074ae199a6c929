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
  if (syscall === undefined || !Object.hasOwn(WRITE_ERRORS, code)) return undefined;
  const [, fix] = WRITE_ERRORS[code]!;
  const target = path === undefined ? '' : ` ${path}`;
  return `cannot write${target}: ${describeWriteFailure(error)}. ${fix}, or write elsewhere (see ${nameOf('--out')}).`;
}
