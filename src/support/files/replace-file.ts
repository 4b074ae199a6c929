/**
 * The one way to write an output. The bytes go to a temporary file in the same folder, which is then renamed. A reader, a full disk
 * or a crash therefore meets the old file or the new one, and never a part.
 *
 * | The path is | Then |
 * |---|---|
 * | A symbolic link | Its target is replaced, or created |
 * | A file | The new one gets its mode and, if possible, its owner. Other hard links keep the old contents |
 * | A pipe or a device | The bytes are appended. Standard output may be redirected to a log, which must not be truncated |
 * | A mounted file, or one in a read-only folder | It cannot be renamed over, so it is overwritten once the space is reserved |
 */

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

export interface ReplacementOptions {
  /** By default, a new file follows the umask, and an existing one keeps its mode. */
  mode?: number;
  /** Fails with EEXIST if the path exists. */
  isNew?: boolean;
}

/** A file that is being written, and that appears under its name at `commit`. */
export interface Replacement {
  write(bytes: string | Uint8Array): void;
  commit(): void;
  /** Leaves the old file. It does nothing after `commit`. */
  discard(): void;
}

/** Whether a path is a pipe or a device. /dev/stdout counts even if it is redirected to a regular file. */
export function isStream(path: string): boolean {
  return namesDescriptor(followLinks(path)) || fs.statSync(path, { throwIfNoEntry: false })?.isFile() === false;
}

const namesDescriptor = (path: string) => /^\/(dev\/(std|fd\/)|proc\/)/.test(path);

/** As in Linux. Opening a longer chain fails with ELOOP. */
const MAX_LINKS = 40;

/** Unlike `realpath`, it accepts a missing target, and stops at the name of a descriptor. */
function followLinks(path: string): string {
  for (let links = 0; links < MAX_LINKS && !namesDescriptor(path); links++) {
    if (!fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) break;
    path = resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path));
  }
  return path;
}

export function replaceFile(path: string, bytes: string | Uint8Array, options?: ReplacementOptions): void {
  const replacement = openReplacement(path, options);
  try {
    replacement.write(bytes);
    replacement.commit();
  } finally {
    replacement.discard();
  }
}

export function openReplacement(path: string, { mode, isNew = false }: ReplacementOptions = {}): Replacement {
  const staged = asErrorOf(path, () => (!isNew && isStream(path) ? openStream(path) : stage(path, mode, isNew)));
  let isOpen = true;
  function close(): void {
    if (!isOpen) return;
    isOpen = false;
    fs.closeSync(staged.fd);
  }
  return {
    write: (bytes) => asErrorOf(path, () => fs.writeFileSync(staged.fd, bytes)),
    commit: () =>
      asErrorOf(path, () => {
        // A network file system may report a full disk only now.
        close();
        staged.publish();
        staged.remove();
      }),
    discard() {
      staged.remove();
      close();
    },
  };
}

interface StagedFile {
  fd: number;
  publish(): void;
  remove(): void;
}

const openStream = (path: string): StagedFile => ({ fd: fs.openSync(path, 'a'), publish() {}, remove() {} });

const codeOf = (error: unknown) => String((error as NodeJS.ErrnoException).code);
/** The errors of a file that can be written, although its folder cannot be changed. */
const PINNED_CODES = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EXDEV'];

function stage(path: string, mode: number | undefined, isNew: boolean): StagedFile {
  const target = isNew ? path : followLinks(path);
  const old = isNew ? undefined : fs.statSync(target, { throwIfNoEntry: false });
  // A rename would ignore that the file is read-only.
  if (old !== undefined) fs.accessSync(target, fs.constants.W_OK);
  const isPinned = (error: unknown) => old !== undefined && PINNED_CODES.includes(codeOf(error));
  const name = `.touchstone-${randomBytes(6).toString('hex')}.tmp`;
  let temporary = join(fs.realpathSync(dirname(target)), name);
  let fd: number;
  try {
    fd = fs.openSync(temporary, 'wx', mode ?? (old === undefined ? 0o666 : 0o600));
  } catch (error) {
    if (!isPinned(error)) throw error;
    temporary = join(tmpdir(), name);
    fd = fs.openSync(temporary, 'wx', 0o600);
  }
  function publish(): void {
    if (isNew) return linkNew(temporary, target);
    try {
      if (old !== undefined) copyAccess(temporary, old, mode);
      fs.renameSync(temporary, target);
    } catch (error) {
      if (!isPinned(error)) throw error;
      overwrite(target, fs.readFileSync(temporary), mode);
    }
  }
  return { fd, publish, remove: () => fs.rmSync(temporary, { force: true }) };
}

function copyAccess(path: string, old: fs.Stats, mode = old.mode & 0o777): void {
  // Only root can give a file away, and others can choose only among their own groups.
  const attempts = [
    () => fs.chmodSync(path, mode),
    () => fs.chownSync(path, -1, old.gid),
    () => fs.chownSync(path, old.uid, -1),
  ];
  for (const attempt of attempts) {
    try {
      attempt();
    } catch {
      // Some file systems have neither modes nor owners.
    }
  }
}

function linkNew(temporary: string, target: string): void {
  try {
    fs.linkSync(temporary, target);
  } catch (error) {
    if (codeOf(error) === 'EEXIST') throw error;
    // The file system has no hard links.
    fs.copyFileSync(temporary, target, fs.constants.COPYFILE_EXCL);
  }
}

/** Grows the file first, so that a full disk leaves the old contents. */
function overwrite(path: string, bytes: Buffer, mode: number | undefined): void {
  const { size } = fs.statSync(path);
  if (mode !== undefined) fs.chmodSync(path, mode);
  try {
    fs.appendFileSync(path, bytes.subarray(size));
  } catch (error) {
    fs.truncateSync(path, size);
    throw error;
  }
  fs.writeFileSync(path, bytes, { flag: 'r+' });
  fs.truncateSync(path, bytes.length);
}

/** An error must name the user's file, and not the temporary one. */
function asErrorOf<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw Object.assign(error as Error, { path });
  }
}
