import type { DiskCall } from '../node-api/machine-faults.js';
import type { FrozenContents } from './disk-contents.js';
import type { FileInode } from './disk-damage.js';
import { SYNC_ERROR, type SyncCallback, type SyncTarget } from './disk-syncs.js';
import type { DiskTree, Inode } from './disk-tree.js';

/**
 * The system calls that change a disk. Paths are relative to its root, which is `.`. The caller chooses the handles.
 * An impossible call throws an Error with a message for the user.
 */
export interface FileSystem {
  /** Binds a handle to a file or folder. Creates a file if the path does not exist. */
  open(handle: number, path: string): void;
  write(handle: number, offset: number, bytes: Uint8Array): void;
  /** Fills a new file durably, without copying its pages. */
  adopt(handle: number, source: FrozenContents): void;
  /** Notes that the program may have stored to a range of a mapping without changing its bytes. */
  markDirty(handle: number, start: number, end: number): void;
  truncate(handle: number, length: number): void;
  /** Sets an extended attribute, or without a value removes it. */
  setAttribute(handle: number, name: string, value: Uint8Array | undefined): void;
  rename(from: string, to: string): void;
  /** Gives the file at `from` the further name `to`. */
  link(from: string, to: string): void;
  symlink(path: string, target: string): void;
  /** Removes a file or an empty folder. */
  remove(path: string): void;
  mkdir(path: string): void;
  /** Records that a call has failed because the disk is full. */
  reportNoSpace(): void;
  /** Makes a file's contents and name, a folder's entries and name, or everything durable. `error` is set if that failed. */
  sync(handle: number | Exclude<SyncTarget, Inode>, done: (error?: string) => void): void;
}

interface MountPorts extends Pick<FileSystem, 'reportNoSpace'> {
  tree: DiskTree;
  /** How many syncs of each target have failed. */
  failures: ReadonlyMap<SyncTarget, number>;
  record(kind: string, inode: Inode, fields?: Record<string, unknown>): void;
  write(file: FileInode, at: number, bytes: Uint8Array): void;
  truncate(file: FileInode, length: number): void;
  sync(target: SyncTarget, done: SyncCallback): void;
  afterCall(call: DiskCall): void;
}

/** A file's data is held in memory, and copied to the data folder at each restart. Holes do not count. */
const MAX_FILE_MIB = 256;
const MAX_LENGTH_TIB = 1;

/** Keeps one incarnation's handles, and turns its calls into changes of the disk. See SimulatedDisk.mount. */
export function mountFileSystem(
  { tree, failures, record, write, truncate, sync, afterCall, reportNoSpace }: MountPorts,
  allowCall: () => boolean,
  runCallback: (action: () => void) => void,
): FileSystem {
  const handles = new Map<number, Inode>();
  /** For each handle: how many failed syncs of its file came before its opening or its last sync. */
  const knownFailures = new Map<number, number>();
  const inodeOf = (handle: number): Inode => {
    const inode = handles.get(handle);
    if (inode === undefined) throw new Error(`the file handle ${handle} was never opened`);
    return inode;
  };
  const create = (path: string, kind: 'file' | 'folder'): Inode => {
    const inode = tree.create(path, kind);
    record(kind === 'file' ? 'create' : 'mkdir', inode);
    return inode;
  };
  /** Returns whether a sync of the file has failed since the last call for this handle. */
  const takeFailure = (handle: number, inode: Inode): boolean => {
    if (handles.get(handle) !== inode) return false;
    const known = knownFailures.get(handle) ?? 0;
    const count = failures.get(inode) ?? 0;
    knownFailures.set(handle, count);
    return count > known;
  };
  return {
    open(handle, path) {
      const inode = tree.find(path) ?? (allowCall() ? create(path, 'file') : undefined);
      if (inode === undefined) return;
      handles.set(handle, inode);
      takeFailure(handle, inode);
    },
    write(handle, offset, bytes) {
      if (bytes.length > 0 && allowCall()) write(requireWritable(inodeOf(handle), offset, bytes.length), offset, bytes);
    },
    adopt(handle, source) {
      const file = requireWritable(inodeOf(handle), 0, 0);
      if (source.length > 0) record('truncate', file, { at: source.length, bytes: 0 });
      if (source.dataBytes > 0) record('overwrite', file, { at: 0, bytes: source.dataBytes });
      file.contents.adopt(source);
    },
    markDirty(handle, start, end) {
      const file = requireWritable(inodeOf(handle), 0, 0);
      for (const { at, bytes } of file.contents.takeStrandedPages(start, end)) if (allowCall()) write(file, at, bytes);
    },
    setAttribute(handle, name, value) {
      if (!allowCall()) return;
      tree.setAttribute(inodeOf(handle), name, value);
      record('attribute', inodeOf(handle), { name });
    },
    truncate(handle, length) {
      const isUnchanged = handles.get(handle)?.contents?.length() === length;
      if (!isUnchanged && allowCall()) truncate(requireWritable(inodeOf(handle), length, 0), length);
    },
    rename(from, to) {
      if (!allowCall()) return;
      const replaces = from === to ? undefined : tree.find(to)?.number;
      // rename(2) does nothing if both names are links to one file.
      if (replaces !== undefined && replaces === tree.find(from)?.number) return;
      record('rename', tree.rename(from, to), replaces === undefined ? { from } : { from, replaces });
      afterCall('rename');
    },
    link(from, to) {
      if (allowCall()) record('link', tree.link(from, to), { from });
    },
    symlink(path, target) {
      if (allowCall()) record('create', tree.symlink(path, target), { target });
    },
    remove(path) {
      if (!allowCall()) return;
      record('remove', tree.remove(path), { file: path });
      afterCall('remove');
    },
    mkdir(path) {
      if (allowCall()) create(path, 'folder');
    },
    reportNoSpace,
    sync(handle, done) {
      if (!allowCall()) return;
      if (typeof handle === 'string') return sync(handle, (error) => runCallback(() => done(error)));
      const inode = inodeOf(handle);
      sync(inode, (error) => {
        const result = takeFailure(handle, inode) ? SYNC_ERROR : error;
        runCallback(() => done(result));
      });
    },
  };
}

export function isFile(inode: Inode): inode is FileInode {
  return inode.contents !== undefined;
}

/** Throws unless the inode is a file that can hold `size` bytes at `offset`. */
function requireWritable(inode: Inode, offset: number, size: number): FileInode {
  const refuse = (why: string) => new Error(`cannot write to ${inode.path}: ${why}`);
  if (!isFile(inode)) throw refuse(inode.target === undefined ? 'it is a folder' : 'it is a symbolic link');
  if (!Number.isInteger(offset) || offset < 0) throw refuse(`${offset} is not a valid offset`);
  if (offset + size > MAX_LENGTH_TIB * 2 ** 40) throw refuse(`a simulated file is at most ${MAX_LENGTH_TIB} TiB long`);
  const { contents } = inode;
  const mayHold = Math.min(contents.storedBytes() + size, Math.max(contents.length(), offset + size));
  if (size > 0 && mayHold > MAX_FILE_MIB * 2 ** 20) throw refuse(`a simulated file holds at most ${MAX_FILE_MIB} MiB`);
  return inode;
}
