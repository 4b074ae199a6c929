import type { History } from '../../../src/history/history.js';
import { incarnationEndKindsOf, nodeAt } from '../../evidence/events/incarnations.js';

/**
 * Reconstructs from disk events which of a node's writes are durable. Events give the position and size of a write but
 * not its data, so any durable write may be the one that holds a given vote. Writes are identified by their events.
 */

/** A write to a file: the file's length afterwards, and the length of the prefix that it left unchanged. */
interface Write {
  row: number;
  length: number;
  preserved: number;
}

export interface ObservedFile {
  /** The current path. Undefined for the single file of a built-in node. */
  path: string | undefined;
  /** Writes that no sync has covered yet. */
  unsynced: Write[];
  /** Writes that were lost to a failed sync, except those whose data was later truncated or replaced. */
  lost: Write[];
  /** The last write that is durable, because it was synced or survived a crash. */
  lastDurable: number;
  /** The length of the prefix that contains only synced data, and the sync event that established it. */
  syncedLength: number;
  sync?: number;
  /** Whether nothing was ever written to the file, so that only its name can hold state. */
  isBlank: boolean;
  /** The last sync that found no data to make durable. */
  emptySync?: number;
  /** Whether the file was overwritten or preallocated, so that its length says nothing about the records in it. */
  isWrittenInPlace: boolean;
  /**
   * Whether this may be a temporary file, which recovery does not read. That holds for a new file until the node relies
   * on it under its first name, or until its rename is durable.
   */
  mayBeTemporary: boolean;
  /** The first rename of such a file, and whether it replaced another file. */
  rename?: { row: number; from: string; replaces: boolean };
}

/** The state of a node's disk, across all its incarnations. */
export interface ObservedDisk {
  /** Files and folders by inode number. */
  files: Map<unknown, ObservedFile>;
  /** Directory changes that are not durable yet, oldest first. */
  changes: { row: number; kind: string; file: ObservedFile }[];
  /** The last durable write to a file that is not temporary. */
  lastDurable: number;
  /** The files that have durable writes but may be temporary, and blank files, whose data may be yet to come. */
  undecided: Set<ObservedFile>;
  /** The paths that the node has relied on, which recovery must therefore read. */
  reliedOn: Set<string | undefined>;
  /** For each path that was written: whether it was ever synced. */
  wasSynced: Map<string | undefined, boolean>;
  /** The last synced write, and the sync event that covered it. */
  synced: number;
  sync?: number;
  /** The last event at which a crash left the unsynced writes in the cache. */
  cached: number;
}

export type ObservedDisks = ReturnType<typeof observeDisks>;

const NEVER = Number.NEGATIVE_INFINITY;
export const WRITE_KINDS: ReadonlySet<string> = new Set(['append', 'overwrite', 'truncate', 'replace']);
const DIRECTORY_CHANGE_KINDS: ReadonlySet<string> = new Set([
  'create',
  'mkdir',
  'link',
  'rename',
  'remove',
  'attribute',
]);

/**
 * Tracks every node's disk. Call `step` with each event that belongs to a process.
 *
 * A write is durable once it is synced, but it helps only in a file that recovery reads. Take the usual atomic replacement:
 *
 *     create tmp, write, sync       the write is durable, but the file may be temporary, so it is `undecided`
 *     rename tmp to state           a crash could still undo the rename
 *     sync the folder               the file is permanent, and its write counts for the disk's `lastDurable`
 *
 * A new log is never renamed. It becomes permanent when the node relies on it, by acknowledging something that only that file can
 * hold.
 */
export function observeDisks(history: History, counts: { writes: number }) {
  const disks = new Map<string, ObservedDisk>();
  const kinds = history.kinds.map(({ v, k }) => (v === 'disk' ? k : ''));
  const ends = incarnationEndKindsOf(history);
  /** The disks whose incarnation has just been killed without a power loss. */
  const keepingCache = new Set<ObservedDisk>();
  const diskOf = (node: string) => disks.getOrInsertComputed(node, createDisk);

  /** Returns the file that a disk event concerns. */
  function fileAt(row: number): ObservedFile {
    const { inode, file: path } = history.body(row);
    const file = diskOf(nodeAt(history, row)).files.getOrInsertComputed(inode, createFile);
    if (typeof path === 'string') file.path = path;
    return file;
  }

  function onWrite(disk: ObservedDisk, file: ObservedFile, kind: string, row: number): void {
    const body = history.body(row);
    const at = kind === 'replace' ? 0 : Number(body.at);
    const bytes = Number(body.bytes);
    counts.writes++;
    if (file.isBlank) {
      // The file exists for its data, so its durable name is no evidence that any state is durable.
      Object.assign(file, { isBlank: false, lastDurable: NEVER });
      disk.undecided.delete(file);
    }
    file.unsynced.push({ row, length: kind === 'truncate' ? at : at + bytes, preserved: at });
    file.syncedLength = Math.min(file.syncedLength, at);
    file.lost = file.lost.filter((write) => write.preserved < at);
    if (kind === 'overwrite' || (kind === 'truncate' && bytes === 0)) file.isWrittenInPlace = true;
    if (!disk.wasSynced.has(file.path)) disk.wasSynced.set(file.path, false);
  }

  function onDirectoryChange(disk: ObservedDisk, file: ObservedFile, kind: string, row: number): void {
    const { from, replaces } = history.body(row);
    disk.changes.push({ row, kind, file });
    if (kind === 'create') file.mayBeTemporary = !disk.reliedOn.has(file.path);
    else if (kind === 'rename') file.rename ??= { row, from: String(from), replaces: replaces !== undefined };
  }

  function onSync(disk: ObservedDisk, file: ObservedFile, row: number): void {
    const { writes, changes = 0 } = history.body(row);
    const last = file.unsynced.splice(0, Number(writes)).at(-1);
    disk.wasSynced.set(file.path, true);
    // A file that was only emptied holds no state.
    if (last === undefined || last.length === 0) file.emptySync = row;
    else markDurable(disk, file, last.row);
    if (last !== undefined) {
      disk.synced = last.row;
      disk.sync = file.sync = row;
      file.syncedLength = Math.min(last.length, ...[...file.lost, ...file.unsynced].map((write) => write.preserved));
    }
    commitChanges(disk, Number(changes));
  }

  /** Whatever the crash did not lose is durable from now on. */
  function onIncarnationEnd(disk: ObservedDisk): void {
    for (const file of disk.files.values()) {
      // Writes are lost if their sync failed, but a replacement is not, because the file system's journal records it.
      const replaced = file.lost.findLast(({ row }) => kinds[history.kind[row]] === 'replace');
      markDurable(disk, file, file.unsynced.at(-1)?.row ?? replaced?.row ?? NEVER);
      file.unsynced = [];
    }
    commitChanges(disk, disk.changes.length);
    for (const file of [...disk.undecided]) markPermanent(disk, file);
  }

  function step(row: number): void {
    const kind = kinds[history.kind[row]];
    const isIncarnationEnd = ends.has(history.kind[row]);
    if (kind === '' && !isIncarnationEnd) return;
    const disk = diskOf(nodeAt(history, row));
    if (isIncarnationEnd) return keepingCache.delete(disk) ? undefined : onIncarnationEnd(disk);
    if (kind === 'cached') {
      disk.cached = row;
      return void keepingCache.add(disk);
    }
    const body = history.body(row);
    if (kind === 'undone') return void disk.changes.splice(-Number(body.changes));
    const file = fileAt(row);
    if (WRITE_KINDS.has(kind)) onWrite(disk, file, kind, row);
    else if (DIRECTORY_CHANGE_KINDS.has(kind)) onDirectoryChange(disk, file, kind, row);
    else if (kind === 'sync') onSync(disk, file, row);
    // A write that survived after a lost one may be the one that recovery needs.
    else if (kind === 'lost')
      file.unsynced.splice(Math.max(0, file.unsynced.length - Number(body.newest ?? body.writes)));
    // A failed sync discards its writes only if the event has a `lost` field. Releases that did not record that field
    // kept the writes pending, so a later sync could still make them durable.
    else if (kind === 'failed' && body.lost !== undefined)
      file.lost.push(...file.unsynced.splice(0, Number(body.writes)));
  }

  return { diskOf, fileAt, step };
}

/**
 * Call this when a node acknowledges something that it learned at the event `since`. Returns whether a later write is
 * durable in a file that recovery reads. A node that relies on a new file shows that the file is not temporary.
 */
export function relyOnWriteAfter(disk: ObservedDisk, since: number): boolean {
  if (disk.lastDurable > since) return true;
  for (const file of disk.undecided) {
    if (file.lastDurable <= since || hasUnsyncedRename(file)) continue;
    if (file.mayBeTemporary) disk.reliedOn.add(file.path);
    file.mayBeTemporary = false;
    disk.undecided.delete(file);
    disk.lastDurable = Math.max(disk.lastDurable, file.lastDurable);
  }
  return disk.lastDurable > since;
}

/** Whether the node can read changes of an earlier incarnation that are not durable yet. */
export function hasCachedChanges({ files, changes, cached }: ObservedDisk): boolean {
  const pending = [changes, ...[...files.values()].map(({ unsynced }) => unsynced)];
  return pending.some((list) => list.length > 0 && list[0].row < cached);
}

/** Whether a crash would bring a new file back under its first name. */
export function hasUnsyncedRename({ mayBeTemporary, rename }: ObservedFile): boolean {
  return mayBeTemporary && rename !== undefined;
}

function commitChanges(disk: ObservedDisk, count: number): void {
  for (const { row, kind, file } of disk.changes.splice(0, count)) {
    if (kind === 'rename' || kind === 'link' || kind === 'remove') markPermanent(disk, file);
    // A name can hold state too, such as an empty file that is named after a ballot.
    if (kind !== 'remove' && file.unsynced.length + file.lost.length === 0) markDurable(disk, file, row);
  }
}

function markDurable(disk: ObservedDisk, file: ObservedFile, row: number): void {
  file.lastDurable = Math.max(file.lastDurable, row);
  if (file.mayBeTemporary || file.isBlank) disk.undecided.add(file);
  else disk.lastDurable = Math.max(disk.lastDurable, row);
}

function markPermanent(disk: ObservedDisk, file: ObservedFile): void {
  file.mayBeTemporary = false;
  disk.undecided.delete(file);
  markDurable(disk, file, file.lastDurable);
}

function createDisk(): ObservedDisk {
  return {
    files: new Map(),
    changes: [],
    lastDurable: NEVER,
    undecided: new Set(),
    reliedOn: new Set(),
    wasSynced: new Map(),
    synced: NEVER,
    cached: NEVER,
  };
}

function createFile(): ObservedFile {
  return {
    path: undefined,
    unsynced: [],
    lost: [],
    lastDurable: NEVER,
    syncedLength: 0,
    isBlank: true,
    isWrittenInPlace: false,
    mayBeTemporary: false,
  };
}
