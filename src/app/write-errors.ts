/** What a machine says when it lets nobody write, and what that means. */
const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'you may not write there',
  EPERM: 'you may not write there',
  EROFS: 'it can only be read from',
  ENOSPC: 'there is no space left on that disk',
  EDQUOT: 'your share of that disk is used up',
  EFBIG: 'files there cannot become so large',
  EIO: 'that disk has failed',
  EEXIST: 'there is a file of that name, where a folder is needed',
  ENOTDIR: 'a part of that path is a file, where a folder is needed',
  EISDIR: 'it is a folder, where a file is needed',
  ENAMETOOLONG: 'that name is too long',
  EMFILE: 'too many files are open (ulimit -n says how many may be)',
  ENFILE: 'too many files are open on this machine',
};

/** Why a file or folder cannot be written, for whoever named it. */
export function describeWriteFailure(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' ? 'its folder is not there' : (REASONS[code] ?? message);
}

/** A sentence about an error that is the machine's answer, and no fault of this program; undefined: it is none. */
export function fileSystemErrorMessage(error: unknown): string | undefined {
  const { code, path, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined || code === undefined || REASONS[code] === undefined) return undefined;
  const what = path === undefined ? 'cannot write' : `cannot write ${path}`;
  return `${what}: ${REASONS[code]}. Mend that, or name another place, as with --out.`;
}
