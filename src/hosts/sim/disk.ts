import type { Disk } from '../node-api/disk.js';
import type { DiskCall, DiskFaults } from '../node-api/machine-faults.js';
import { keyedRandom } from '../node-api/random.js';
import { countWriteCalls, countWrittenBytes, createDiskContents } from './disk-contents.js';
import { createDiskDamage, type FileInode } from './disk-damage.js';
import { type FileSystem, isFile, mountFileSystem } from './disk-mount.js';
import { createDiskSyncs, type SyncCallback, type SyncTarget } from './disk-syncs.js';
import { createDiskTree, type DiskEntry, type Inode } from './disk-tree.js';
import type { EventQueue } from './event-queue.js';

/**
 * The disk may do what Linux may do, and no more:
 *
 * - A sync makes a file's dirty pages and its metadata durable, whichever process changed them (fsync(2)). `sync` and
 *   `syncfs` do that for every file (sync(2)). A store through a mapping makes a page dirty, whatever its bytes (msync(2)).
 * - Until then, the kernel may write a dirty page at any time, and promises no order. Each page, or each sector of one, is
 *   therefore left as it was at some moment since the last sync.
 * - The length is metadata, which may reach the journal before the data (the kernel's admin-guide/ext4, under
 *   `data=writeback` and `auto_da_alloc`). A file that grew may therefore end in zeros. It never shows another file's data.
 * - A failed sync leaves its pages clean, and is reported once to each descriptor that was open (the kernel's
 *   filesystems/vfs, "Handling errors during writeback", and EIO in fsync(2)). See `markSyncFailed`.
 *
 * This type says what a disk loses when its machine's process ends. Synced changes always survive.
 *
 * - `none`: every change survives. A node's changes become durable. A member's stay in the cache, where a later power
 *   loss finds them. This is an exit, the crash of a member, and that of a node whose system has `powerLoss: false`.
 * - `none yet`: a node's changes stay in the cache too. This is a crash with `keepsCache`.
 * - `anything`: a random prefix of the unsynced directory changes survives. Each file keeps a random prefix of its unsynced
 *   writes, or is torn: it keeps any subset of its pages or sectors. This is every other crash of a node. specs/README.md
 *   states it for the authors of nodes.
 * - `data`: the same for files, but all directory changes survive, as on the lossy disk of a real member. A file that was
 *   never synced loses all its writes, so that a missing sync shows on every seed. This is the power loss of a member.
 *   While `torn-write` is active, it becomes `anything`.
 *
 * While `bit-flip` is active, a crash also flips bits of what survives.
 */
export type DiskLoss = 'none' | 'none yet' | 'anything' | 'data';

export interface DiskOptions {
  /** True for a member's disk. See SimulatorOptions.keepsCache. */
  keepsCache?: boolean | undefined;
}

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
  find(path: string): Inode | undefined;
  listExtendedAttributes(): { path: string; name: string; value: Uint8Array }[];
  /** The attributes of each path. The disk only keeps these between incarnations. */
  readonly attributes: Map<string, FileAttributes>;
  /** The current faults. The caller may modify them. */
  readonly faults: DiskFaults;
  /** Whether a sync has ever failed. */
  hasFailedSync(): boolean;
  /** Predicts the latency, in ns, and the outcome of the sync after the next `skipped`, given the current faults. */
  predictSync(skipped: number): { latency: number; fails: boolean };
  /**
   * Ends an incarnation. `how` is `exit` if the process ended by itself or on request, which corrupts nothing. With a
   * fault's `stream`, the damage does not depend on the number of earlier crashes.
   */
  end(loss: DiskLoss, how?: 'crash' | 'exit', stream?: number): void;
  /** Makes all changes so far durable. */
  writeBack(): void;
}

export interface FileAttributes {
  /** In Unix seconds. */
  modifiedAt: number;
  /** The type and the permissions, as in `stat`. */
  mode: number;
}

export type DiskEventRecorder = (incarnation: number, kind: string, fields: Record<string, unknown>) => void;

export function createSimulatedDisk(
  node: string,
  seed: number,
  queue: EventQueue,
  recordEvent: DiskEventRecorder,
  /** Called at the end of each call, when a crash would find the disk in a consistent state. A sync has then only begun. */
  afterCall: (call: DiskCall) => void = () => {},
  { keepsCache = false }: DiskOptions = {},
): SimulatedDisk {
  const tree = createDiskTree();
  const unnamed: FileInode = { number: 0, path: '', contents: createDiskContents(), lastChange: 0 };
  const faults: DiskFaults = {};
  const randomFor = (purpose: string, inode: Inode = unnamed) =>
    keyedRandom(seed, `disk ${purpose}`, inode === unnamed ? node : `${node} ${inode.number}`);
  const syncs = createDiskSyncs(queue, { faults, randomFor, beginSync });
  /** How many syncs of each target have failed. */
  const failures = new Map<SyncTarget, number>();
  let incarnation = 0;
  let crashes = 0;

  const allFiles = () => [unnamed, ...new Set(tree.list().map(({ inode }) => inode))].filter(isFile);
  const damage = createDiskDamage({
    tree,
    faults,
    keepsCache,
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
    finishChange(file, 'write');
  }

  function truncate(file: FileInode, length: number): void {
    record('truncate', file, { at: length, bytes: Math.max(0, file.contents.length() - length) });
    file.contents.truncate(length);
    finishChange(file, 'truncate');
  }

  function finishChange({ contents }: FileInode, call: DiskCall): void {
    contents.mergeWrites();
    afterCall(call);
  }

  function sync(target: SyncTarget, done: SyncCallback): void {
    syncs.request(target, done);
    afterCall('sync');
  }

  /** A sync covers only the changes that were made before it started. */
  function beginSync(target: SyncTarget): (hasFailed: boolean) => void {
    const finishes = typeof target === 'string' ? beginSyncOfDisk() : [beginSyncOf(target, target.lastChange)];
    return (hasFailed) => {
      if (hasFailed) failures.set(target, (failures.get(target) ?? 0) + 1);
      for (const finish of finishes) finish(hasFailed);
    };
  }

  function beginSyncOfDisk(): ((hasFailed: boolean) => void)[] {
    const dirty = allFiles().filter(({ contents }) => contents.unsynced.length > 0);
    return [...dirty.map((file) => beginSyncOf(file, 0)), beginSyncOf(tree.find('.')!, tree.lastPosition())];
  }

  function beginSyncOf(inode: Inode, lastChange: number): (hasFailed: boolean) => void {
    const { contents } = inode;
    const position = contents?.beginSync() ?? 0;
    return (hasFailed) => {
      const covered =
        (hasFailed ? contents?.markSyncFailed(position, keepsCache) : contents?.markSynced(position)) ?? [];
      const writes = countWriteCalls(covered);
      if (hasFailed) return record('failed', inode, { writes, lost: countWrittenBytes(covered) });
      const changes = tree.markSynced(lastChange);
      record('sync', inode, changes > 0 ? { writes, changes } : { writes });
    };
  }

  function writeBack(): void {
    tree.markSynced(Number.POSITIVE_INFINITY);
    for (const { contents } of allFiles()) contents.markSynced(Number.POSITIVE_INFINITY);
  }

  function end(loss: DiskLoss, how: 'crash' | 'exit' = 'crash', stream?: number): void {
    const losesAnything = loss === 'anything' || (loss === 'data' && faults.tear === 1);
    const isCorrupted = how === 'crash' && Boolean(faults.flip);
    // The count keys the random choices of a power loss that has no `stream`.
    if (loss !== 'none' || isCorrupted || (how === 'crash' && !keepsCache)) crashes++;
    const key = stream ?? crashes;
    if (losesAnything) damage.loseAnything(key);
    else if (loss === 'data') damage.loseData(key);
    else if (loss === 'none yet' && !isCorrupted) recordEvent(incarnation, 'cached', {});
    else if (isCorrupted || !keepsCache) writeBack();
    if (isCorrupted) damage.flipBits(key);
    syncs.abandon();
    incarnation = 0;
  }

  return {
    faults,
    hasFailedSync: () => failures.size > 0,
    mount(number, allowCall, runCallback) {
      incarnation = number;
      const reportNoSpace = () => recordEvent(incarnation, 'nospace', {});
      const ports = { tree, failures, record, write, truncate, sync, afterCall, reportNoSpace };
      return mountFileSystem(ports, allowCall, runCallback);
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
          finishChange(unnamed, 'rename');
        },
        sync(done) {
          if (allowCall()) sync(unnamed, (error) => runCallback(() => done(error)));
        },
      };
    },
    listing: tree.list,
    find: tree.find,
    listExtendedAttributes: () =>
      [{ path: '.', inode: tree.find('.')! }, ...tree.list()].flatMap(({ path, inode }) =>
        Array.from(inode.extendedAttributes ?? [], ([name, value]) => ({ path, name, value })),
      ),
    attributes: new Map(),
    predictSync: syncs.predict,
    end,
    writeBack,
  };
}
