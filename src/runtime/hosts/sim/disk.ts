import type { Disk } from '../../node-api/disk.js';
import type { DiskCall, DiskFaults } from '../../node-api/machine-faults.js';
import { keyedRandom } from '../../node-api/random.js';
import { createDiskContents } from './disk-contents.js';
import { createDiskDamage, type FileInode } from './disk-damage.js';
import { createDiskSyncs, type SyncCallback } from './disk-syncs.js';
import { createDiskTree, type DiskEntry, type Inode } from './disk-tree.js';
import type { EventQueue } from './event-queue.js';

/**
 * What a disk loses when its machine's process ends. Synced changes always survive.
 *
 * - `none`: every change survives. A node's changes become durable. A member's stay in the cache, where a later power
 *   loss finds them. This is an exit, the crash of a member, and that of a node whose system has `powerLoss: false`.
 * - `prefix`: a random prefix survives of each file's unsynced writes, and of the unsynced directory changes. The next
 *   write may be torn. This is every other crash of a node. specs/README.md states it for the authors of nodes.
 * - `all`: every unsynced write is lost, and all directory changes survive, as on the lossy disk of a real member. This is
 *   the power loss of a member. While `torn-write` is active, it becomes `prefix`.
 *
 * While `bit-flip` is active, a crash also flips bits of what survives. A failed sync loses data at once: see `markSyncFailed`.
 */
export type DiskLoss = 'none' | 'prefix' | 'all';

/** The simulated disk of a node or a member, which persists across its incarnations. */
export interface SimulatedDisk {
  /**
   * Returns an incarnation's access to the disk. A change or sync is skipped if `allowCall` returns false. Sync callbacks
   * go through `runCallback`, which runs them only if the incarnation is still alive.
   */
  mount(incarnation: number, allowCall: () => boolean, runCallback: (action: () => void) => void): FileSystem;
  /** Like `mount`, but for a built-in node, which has a single file without a name. */
  open(incarnation: number, allowCall: () => boolean, runCallback: (action: () => void) => void): Disk;
  /** Returns all names, each folder before its entries. */
  listing(): DiskEntry[];
  /** The attributes of each path. The disk only keeps these between incarnations. */
  readonly attributes: Map<string, FileAttributes>;
  /** The current faults. The caller may modify them. */
  readonly faults: DiskFaults;
  /** Predicts the latency, in ns, and the outcome of the sync after the next `skipped`, given the current faults. */
  predictSync(skipped: number): { latency: number; fails: boolean };
  /** Ends an incarnation. `how` is `exit` if the process ended by itself or on request, which corrupts nothing. */
  end(loss: DiskLoss, how?: 'crash' | 'exit'): void;
  /** Makes all changes so far durable. */
  writeBack(): void;
}

export interface FileAttributes {
  /** In Unix seconds. */
  modifiedAt: number;
  /** The type and the permissions, as in `stat`. */
  mode: number;
}

/**
 * The system calls that change a disk. Paths are relative to its root, which is `.`. The caller chooses the handles.
 * An impossible call throws an Error with a message for the user.
 */
export interface FileSystem {
  /** Binds a handle to a file or folder. Creates a file if the path does not exist. */
  open(handle: number, path: string): void;
  write(handle: number, offset: number, bytes: Uint8Array): void;
  truncate(handle: number, length: number): void;
  rename(from: string, to: string): void;
  /** Gives the file at `from` the further name `to`. */
  link(from: string, to: string): void;
  symlink(path: string, target: string): void;
  /** Removes a file or an empty folder. */
  remove(path: string): void;
  mkdir(path: string): void;
  /** Records that a call has failed because the disk is full. */
  reportNoSpace(): void;
  /** Makes a file's contents and name, or a folder's entries and name, durable. `error` is set if the sync failed. */
  sync(handle: number, done: (error?: string) => void): void;
}

export type DiskEventRecorder = (incarnation: number, kind: string, fields: Record<string, unknown>) => void;

/** A file's data is held in memory, and copied to the data folder at each restart. Holes do not count. */
const MAX_FILE_MIB = 256;
const MAX_LENGTH_TIB = 1;

export function createSimulatedDisk(
  node: string,
  seed: number,
  queue: EventQueue,
  recordEvent: DiskEventRecorder,
  /** Called at the end of each call, when a crash would find the disk in a consistent state. A sync has then only begun. */
  afterCall: (call: DiskCall) => void = () => {},
  /** True for a member's disk. See SimulatorOptions.keepsCache. */
  keepsCache = false,
): SimulatedDisk {
  const tree = createDiskTree();
  const unnamed: FileInode = { number: 0, path: '', contents: createDiskContents(), lastChange: 0 };
  const faults: DiskFaults = {};
  const randomFor = (purpose: string, inode: Inode = unnamed) =>
    keyedRandom(seed, `disk ${purpose}`, inode === unnamed ? node : `${node} ${inode.number}`);
  const syncs = createDiskSyncs(queue, { faults, randomFor, beginSync });
  let incarnation = 0;
  let crashes = 0;

  const allFiles = () => [unnamed, ...new Set(tree.list().map(({ inode }) => inode))].filter(isFile);
  const damage = createDiskDamage({
    tree,
    faults,
    allFiles,
    randomFor,
    record: (kind, fields, file = unnamed) => record(kind, file, fields),
  });

  function record(kind: string, inode: Inode, fields: Record<string, unknown> = {}): void {
    recordEvent(incarnation, kind, inode === unnamed ? fields : { file: inode.path, inode: inode.number, ...fields });
  }

  function write(file: FileInode, at: number, bytes: Uint8Array): void {
    record(at < file.contents.length() ? 'overwrite' : 'append', file, { at, bytes: bytes.length });
    file.contents.write(at, bytes);
    afterCall('write');
  }

  function truncate(file: FileInode, length: number): void {
    record('truncate', file, { at: length, bytes: Math.max(0, file.contents.length() - length) });
    file.contents.truncate(length);
    afterCall('truncate');
  }

  function sync(inode: Inode, done: SyncCallback): void {
    syncs.request(inode, done);
    afterCall('sync');
  }

  /** A sync covers only the changes that were made before it started. */
  function beginSync(inode: Inode): (hasFailed: boolean) => void {
    const { contents, lastChange } = inode;
    const writes = contents?.unsynced.length ?? 0;
    return (hasFailed) => {
      if (hasFailed)
        return record('failed', inode, { writes, lost: contents?.markSyncFailed(writes, keepsCache) ?? 0 });
      contents?.markSynced(writes);
      const changes = tree.markSynced(lastChange);
      record('sync', inode, changes > 0 ? { writes, changes } : { writes });
    };
  }

  function writeBack(): void {
    tree.markSynced(Number.POSITIVE_INFINITY);
    for (const { contents } of allFiles()) contents.markSynced(contents.unsynced.length);
  }

  function end(loss: DiskLoss, how: 'crash' | 'exit' = 'crash'): void {
    const isTorn = loss === 'prefix' || (loss === 'all' && faults.tear === 1);
    const isCorrupted = how === 'crash' && Boolean(faults.flip);
    // The count keys the random choices, so recorded runs depend on which ends advance it.
    if (isTorn || isCorrupted || (how === 'crash' && !keepsCache)) crashes++;
    if (isTorn) damage.keepPrefix(crashes);
    else if (loss === 'all') damage.dropAllWrites();
    else if (isCorrupted || !keepsCache) writeBack();
    if (isCorrupted) damage.flipBits(crashes);
    syncs.abandon();
    incarnation = 0;
  }

  return {
    faults,
    mount(number, allowCall, runCallback) {
      incarnation = number;
      const handles = new Map<number, Inode>();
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
      return {
        open(handle, path) {
          const inode = tree.find(path) ?? (allowCall() ? create(path, 'file') : undefined);
          if (inode !== undefined) handles.set(handle, inode);
        },
        write(handle, offset, bytes) {
          if (bytes.length > 0 && allowCall())
            write(requireWritable(inodeOf(handle), offset, bytes.length), offset, bytes);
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
        reportNoSpace: () => recordEvent(incarnation, 'nospace', {}),
        sync(handle, done) {
          if (allowCall()) sync(inodeOf(handle), (error) => runCallback(() => done(error)));
        },
      };
    },
    open(number, allowCall, runCallback) {
      incarnation = number;
      const { contents } = unnamed;
      return {
        contents: contents.copy,
        append(bytes) {
          if (bytes.length > 0 && allowCall()) write(unnamed, contents.length(), bytes);
        },
        truncate(length) {
          if (length < contents.length() && allowCall()) truncate(unnamed, length);
        },
        replace(bytes) {
          if (!allowCall()) return;
          record('replace', unnamed, { was: contents.length(), bytes: bytes.length });
          contents.replace(bytes);
          afterCall('rename');
        },
        sync(done) {
          if (allowCall()) sync(unnamed, (error) => runCallback(() => done(error)));
        },
      };
    },
    listing: tree.list,
    attributes: new Map(),
    predictSync: syncs.predict,
    end,
    writeBack,
  };
}

function isFile(inode: Inode): inode is FileInode {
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
