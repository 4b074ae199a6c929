import { posix } from 'node:path';
import { createDiskContents, type DiskContents } from './disk-contents.js';

/** A file, folder or symbolic link. It keeps its identity when renamed, and stays usable through a handle when removed. */
export interface Inode {
  readonly number: number;
  /** One of the current paths, or the last one if the inode has been removed. */
  path: string;
  /** Set only for a file. */
  readonly contents: DiskContents | undefined;
  /** Set only for a symbolic link. The disk never follows it. */
  readonly target?: string;
  /** The extended attributes. A name has one character for each of its bytes. */
  extendedAttributes?: Map<string, Uint8Array>;
  /** The journal position of the last change to this inode's name or attributes or, for a folder, to its entries. */
  lastChange: number;
}

/** A name on the disk. Hard links are entries with the same inode. */
export interface DiskEntry {
  path: string;
  inode: Inode;
}

/**
 * The names on a simulated disk. As on ext4 and XFS, all changes to directories and extended attributes go through
 * one journal, so they are atomic and become durable in order.
 * A call that the same system call would reject throws an Error and changes nothing.
 */
export interface DiskTree {
  find(path: string): Inode | undefined;
  /** Returns everything except the root, sorted by path, so that a folder precedes its entries. */
  list(): DiskEntry[];
  create(path: string, kind: 'file' | 'folder'): Inode;
  link(from: string, to: string): Inode;
  symlink(path: string, target: string): Inode;
  rename(from: string, to: string): Inode;
  remove(path: string): Inode;
  /** Sets an extended attribute, or without a value removes it. */
  setAttribute(inode: Inode, name: string, value: Uint8Array | undefined): void;
  /** The number of changes that are not durable yet. */
  countUnsynced(): number;
  /** The journal position of the last change. */
  lastPosition(): number;
  /** Makes the changes up to a journal position durable, and returns how many of them were not durable yet. */
  markSynced(position: number): number;
  /** Undoes the unsynced changes except the first `kept`. */
  rollBack(kept: number): void;
}

/** Gives `inode` the name `to` instead of `from`. A creation has no `from`, and a removal no `to`. */
interface DirectoryChange {
  inode: Inode;
  from?: string;
  to?: string;
  /** Set for a change to an attribute, which changes no name. */
  undo?(): void;
}

const ROOT = '.';
const MAX_TARGET_BYTES = 4095;

export function createDiskTree(): DiskTree {
  let inodeCount = 1;
  const stored = new Map<string, Inode>([[ROOT, { number: 1, path: ROOT, contents: undefined, lastChange: 0 }]]);
  let cached = new Map(stored);
  const unsynced: DirectoryChange[] = [];
  /** The journal position of the last durable change. */
  let synced = 0;
  /** The inodes that may have several names. */
  const linked = new Set<Inode>();

  function change(entry: DirectoryChange): Inode {
    const position = synced + unsynced.push(entry);
    const unlinked = entry.to === undefined ? entry.inode : cached.get(entry.to);
    for (const [path, inode] of applyChange(cached, entry)) Object.assign(inode, { path, lastChange: position });
    for (const path of [entry.from, entry.to])
      if (path !== undefined) cached.get(posix.dirname(path))!.lastChange = position;
    if (unlinked !== undefined && linked.has(unlinked))
      for (const [path, inode] of cached) if (inode === unlinked) inode.path = path;
    return entry.inode;
  }

  function markSynced(position: number): number {
    const changes = unsynced.splice(0, Math.max(0, position - synced));
    for (const entry of changes) applyChange(stored, entry);
    synced += changes.length;
    return changes.length;
  }

  function requireEntry(path: string, action: string): Inode {
    if (path === ROOT) throw new Error(`cannot ${action}: it is the data folder`);
    const inode = cached.get(path);
    if (inode === undefined) throw new Error(`cannot ${action}: it does not exist on the simulated disk`);
    return inode;
  }

  function requireParent(path: string, action: string): void {
    if (path.split('/').some((name) => name === '' || name === '.' || name === '..'))
      throw new Error(`cannot ${action}: expected a normalized path inside the data folder, such as wal/1.log`);
    const parent = cached.get(posix.dirname(path));
    if (parent === undefined || !isFolder(parent))
      throw new Error(`cannot ${action}: there is no folder ${posix.dirname(path)} on the simulated disk`);
  }

  function requireFree(path: string): void {
    if (cached.has(path)) throw new Error(`cannot create ${path}: it already exists`);
    requireParent(path, `create ${path}`);
  }

  function requireNoEntries(inode: Inode, action: string): void {
    const { path } = inode;
    if (isFolder(inode) && [...cached.keys()].some((other) => isInside(other, path)))
      throw new Error(`cannot ${action}: the folder ${path} is not empty`);
  }

  return {
    markSynced,
    find: (path) => cached.get(path),
    list: () =>
      Array.from(cached, ([path, inode]) => ({ path, inode }))
        .filter(({ path }) => path !== ROOT)
        .sort((a, b) => (a.path < b.path ? -1 : 1)),
    countUnsynced: () => unsynced.length,
    lastPosition: () => synced + unsynced.length,
    create(path, kind) {
      requireFree(path);
      const contents = kind === 'file' ? createDiskContents() : undefined;
      return change({ inode: { number: ++inodeCount, path, contents, lastChange: 0 }, to: path });
    },
    link(from, to) {
      const inode = requireEntry(from, `link to ${from}`);
      if (isFolder(inode)) throw new Error(`cannot link to ${from}: it is a folder`);
      requireFree(to);
      linked.add(inode);
      return change({ inode, to });
    },
    symlink(path, target) {
      if (target === '' || target.includes('\0') || Buffer.byteLength(target) > MAX_TARGET_BYTES)
        throw new Error(`cannot create ${path}: its target is not a path`);
      requireFree(path);
      return change({ inode: { number: ++inodeCount, path, contents: undefined, target, lastChange: 0 }, to: path });
    },
    rename(from, to) {
      const action = `rename ${from} to ${to}`;
      const inode = requireEntry(from, action);
      const replaced = cached.get(to);
      requireParent(to, action);
      if (isInside(to, from)) throw new Error(`cannot ${action}: a folder cannot be moved into itself`);
      if (replaced !== undefined && replaced !== inode) {
        if (isFolder(replaced) !== isFolder(inode))
          throw new Error(`cannot ${action}: one is a file and the other a folder`);
        requireNoEntries(replaced, action);
      }
      return change({ inode, from, to });
    },
    remove(path) {
      const inode = requireEntry(path, `remove ${path}`);
      requireNoEntries(inode, `remove ${path}`);
      return change({ inode, from: path });
    },
    setAttribute(inode, name, value) {
      const before = inode.extendedAttributes;
      inode.extendedAttributes = new Map(before);
      if (value === undefined) inode.extendedAttributes.delete(name);
      else inode.extendedAttributes.set(name, new Uint8Array(value));
      const undo = () => void Object.assign(inode, { extendedAttributes: before });
      inode.lastChange = synced + unsynced.push({ inode, undo });
    },
    rollBack(kept) {
      markSynced(synced + kept);
      for (const { undo } of unsynced.splice(0).reverse()) undo?.();
      cached = new Map(stored);
      for (const [path, inode] of cached) Object.assign(inode, { path, lastChange: 0 });
    },
  };
}

/** Applies a change, and returns the names that it adds. Renaming a folder renames everything in it. */
function applyChange(names: Map<string, Inode>, { inode, from, to }: DirectoryChange): [string, Inode][] {
  const added: [string, Inode][] = to === undefined ? [] : [[to, inode]];
  if (from !== undefined) {
    names.delete(from);
    for (const [path, inner] of isFolder(inode) ? names : []) {
      if (!isInside(path, from)) continue;
      names.delete(path);
      added.push([to + path.slice(from.length), inner]);
    }
  }
  for (const [path, named] of added) names.set(path, named);
  return added;
}

function isFolder({ contents, target }: Inode): boolean {
  return contents === undefined && target === undefined;
}

function isInside(path: string, folder: string): boolean {
  return path.startsWith(`${folder}/`);
}
