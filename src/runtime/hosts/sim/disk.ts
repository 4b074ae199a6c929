import type { Disk } from '../../node-api/disk.js';
import { type DurationDistribution, sampleDuration } from '../../node-api/duration.js';
import type { DiskCall } from '../../node-api/machine-faults.js';
import { DEFAULT_TEAR_PROBABILITY, type DiskFaults } from '../../node-api/machine-faults.js';
import { integerIn, keyedRandom } from '../../node-api/random.js';
import { createDiskContents, type DiskContents, tearPointsOf } from './disk-contents.js';
import { createDiskTree, type DiskEntry, type Inode } from './disk-tree.js';
import type { EventQueue } from './event-queue.js';

/** A node's simulated disk, which persists across its incarnations. specs/README.md states what a crash may lose. */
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
  /**
   * Simulates a crash. After a power loss, which is the default, only a prefix survives of each file's unsynced writes and of
   * the unsynced directory changes. Otherwise they all do.
   */
  crash(isPowerLoss?: boolean): void;
  /** Ends an incarnation, and leaves its unsynced changes in the cache, where a later power loss finds them. */
  detach(): void;
  /** Makes all changes so far durable. */
  writeBack(): void;
  /** Undoes every unsynced write of a detached disk, but keeps all directory changes. */
  dropUnsyncedWrites(): void;
  /** Simulates a process exit. The machine keeps running, so all unsynced changes eventually reach the disk. */
  close(): void;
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

/** Sync latency of a healthy disk. */
const SYNC_LATENCY: DurationDistribution = { uniform: [50_000, 2_000_000] };

/** A file's data is held in memory, and copied to the data folder at each restart. Holes do not count. */
const MAX_FILE_MIB = 256;
const MAX_LENGTH_TIB = 1;

type FileInode = Inode & { contents: DiskContents };

export function createSimulatedDisk(
  node: string,
  seed: number,
  queue: EventQueue,
  recordEvent: DiskEventRecorder,
  /** Called at the end of each call, when a crash would find the disk in a consistent state. A sync has then only begun. */
  afterCall: (call: DiskCall) => void = () => {},
  /** See `markSyncFailed`. */
  writesWholePages = false,
): SimulatedDisk {
  const tree = createDiskTree();
  const unnamed: FileInode = { number: 0, path: '', contents: createDiskContents(), lastChange: 0 };
  const faults: DiskFaults = {};
  const randomFor = (purpose: string, inode: Inode = unnamed) =>
    keyedRandom(seed, `disk ${purpose}`, inode === unnamed ? node : `${node} ${inode.number}`);
  const [latencies, failures] = [randomFor('sync'), randomFor('fail')];
  let incarnation = 0;
  let crashes = 0;
  let syncCount = 0;
  /** For each inode that is being synced: the callers that wait for its next sync. */
  const waiting = new Map<Inode, SyncCallback[]>();

  const allFiles = () => [unnamed, ...new Set(tree.list().map(({ inode }) => inode))].filter(isFile);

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
    if (waiting.has(inode)) waiting.get(inode)!.push(done);
    else startSync(inode, [done]);
    afterCall('sync');
  }

  function latencyOf(nth: number): number {
    const slow = faults.slow === undefined ? 0 : sampleDuration(faults.slow, () => randomFor('slow')(nth));
    return sampleDuration(SYNC_LATENCY, () => latencies(nth)) + slow;
  }

  const isFailure = (nth: number): boolean => failures(nth) < (faults.fail ?? 0);

  /** A sync covers only the changes that were made before it started. */
  function startSync(inode: Inode, batch: readonly SyncCallback[]): void {
    const { contents, lastChange } = inode;
    const writes = contents?.unsynced.length ?? 0;
    const owner = incarnation;
    const nth = ++syncCount;
    const next: SyncCallback[] = [];
    waiting.set(inode, next);
    queue.schedule(queue.now() + latencyOf(nth), () => {
      if (owner !== incarnation) return;
      waiting.delete(inode);
      const error = isFailure(nth) ? 'the disk reports an error' : undefined;
      if (error === undefined) {
        contents?.markSynced(writes);
        const changes = tree.markSynced(lastChange);
        record('sync', inode, changes > 0 ? { writes, changes } : { writes });
      } else record('failed', inode, { writes, lost: contents?.markSyncFailed(writes, writesWholePages) ?? 0 });
      if (next.length > 0) startSync(inode, next);
      for (const done of batch) done(error);
    });
  }

  function loseDirectoryChanges(): void {
    const unsynced = tree.countUnsynced();
    const kept = integerIn(randomFor('journal')(crashes), 0, unsynced);
    tree.rollBack(kept);
    if (kept < unsynced) recordEvent(incarnation, 'undone', { changes: unsynced - kept });
  }

  /** Keeps a random number of a file's unsynced writes whole, and possibly a part of the next one. */
  function loseWrites(file: FileInode): void {
    const { unsynced } = file.contents;
    const sample = (purpose: string) => randomFor(purpose, file)(crashes);
    const tear = sample('torn') < (faults.tear ?? DEFAULT_TEAR_PROBABILITY);
    const whole = integerIn(
      sample('kept'),
      0,
      unsynced.length - (tear && tearPointsOf(unsynced.at(-1)).count > 0 ? 1 : 0),
    );
    const [next, writes] = [unsynced[whole], unsynced.length - whole];
    const points = tearPointsOf(next);
    const part = tear && points.count > 0 ? points.nth(integerIn(sample('part'), 0, points.count - 1)) : 0;
    const bytes = file.contents.rollBack(whole, part);
    if (writes > 0) record('lost', file, { writes, bytes });
    if (part > 0 && next?.kind === 'write') record('torn', file, { at: next.at, bytes: part });
  }

  /** Every stored bit is equally likely to flip. */
  function flipBits(files: readonly FileInode[]): void {
    const bitsOf = ({ contents }: FileInode) => contents.length() * 8;
    const total = files.reduce((sum, file) => sum + bitsOf(file), 0);
    for (let nth = 0; nth < (faults.flip ?? 0) && total > 0; nth++) {
      let bit = integerIn(randomFor('flip')(crashes * 64 + nth), 0, total - 1);
      let index = 0;
      while (bit >= bitsOf(files[index]!)) bit -= bitsOf(files[index++]!);
      files[index]!.contents.flip(bit);
      record('flipped', files[index]!, { at: Math.floor(bit / 8), bit: bit % 8 });
    }
  }

  function writeBack(): void {
    tree.markSynced(Number.POSITIVE_INFINITY);
    for (const { contents } of allFiles()) contents.markSynced(contents.unsynced.length);
  }

  function detach(): void {
    waiting.clear();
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
    predictSync: (skipped) => ({
      latency: latencyOf(syncCount + skipped + 1),
      fails: isFailure(syncCount + skipped + 1),
    }),
    crash(isPowerLoss = true) {
      crashes++;
      if (isPowerLoss) {
        loseDirectoryChanges();
        for (const file of allFiles()) loseWrites(file);
      } else writeBack();
      flipBits(allFiles());
      detach();
    },
    detach,
    writeBack,
    dropUnsyncedWrites() {
      tree.markSynced(Number.POSITIVE_INFINITY);
      for (const file of allFiles()) {
        const writes = file.contents.unsynced.length;
        const bytes = file.contents.rollBack(0, 0);
        if (writes > 0) record('lost', file, { writes, bytes });
      }
    },
    close() {
      writeBack();
      detach();
    },
  };
}

type SyncCallback = (error?: string) => void;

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
