import {
  accessSync,
  chmodSync,
  constants,
  type Dirent,
  existsSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statfsSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import type { DiskEntry, Inode } from '../../../hosts/sim/disk-tree.js';
import { guardFolder } from '../../../support/processes/process-groups.js';
import { type InstalledFiles, keepInstalledFiles, noteInstalledFile } from './installed-files.js';
import { matchesSparseFile, writeSparseFile } from './sparse-file.js';

/** The user's program reads real files. These functions keep its data folder consistent with the simulated disk. */

const PERMISSIONS = 0o777;
const DEFAULT_FOLDER_MODE = 0o755;

/** Enough for a file of the maximum size. */
const MIN_FREE_BYTES = 256 * 2 ** 20;

/** Creates a folder that is removed when this process ends, at the latest. */
export function createScratchFolder(): string {
  const folder = realpathSync(mkdtempSync(join(findScratchRoot(), 'touchstone-sim-')));
  guardFolder(folder);
  return folder;
}

/** Returns a folder in memory if there is one with enough space, because data folders are rebuilt at every restart. */
function findScratchRoot(): string {
  try {
    accessSync('/dev/shm', constants.W_OK);
    const { bavail, bsize } = statfsSync('/dev/shm');
    if (bavail * bsize >= MIN_FREE_BYTES) return '/dev/shm';
  } catch {
    // This system has none.
  }
  return tmpdir();
}

/** Makes the folder contain exactly what is on the disk. An entry without a saved time is dated `now`, in Unix seconds. */
export function rebuildDataFolder(
  folder: string,
  disk: SimulatedDisk,
  now: number,
  installed: InstalledFiles = new Map(),
): void {
  const listing = disk.listing();
  const kept = keepInstalledFiles(installed, folder, disk, listing);
  if (kept.size === 0) {
    // The folder itself is replaced, because it may have extended attributes. The previous incarnation may have removed it.
    if (existsSync(folder)) chmodSync(folder, DEFAULT_FOLDER_MODE);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
  }
  chmodSync(folder, DEFAULT_FOLDER_MODE);
  const firstNames = new Map<Inode, string>();
  for (const { path, inode } of listing) {
    if (inode.target !== undefined || kept.has(path)) continue;
    const real = join(folder, path);
    const first = firstNames.get(inode);
    if (first !== undefined) linkSync(first, real);
    else if (inode.contents === undefined) mkdirSync(real);
    else writeSparseFile(real, inode.contents);
    firstNames.set(inode, first ?? real);
  }
  // These come last, so that nothing is written through one, even where names ignore case.
  for (const { path, inode } of listing) if (inode.target !== undefined) symlinkSync(inode.target, join(folder, path));
  // A folder's permissions may deny access to its entries, so the entries come first.
  for (const path of ['.', ...listing.map(({ path }) => path)].reverse()) {
    if (installed.has(path)) continue;
    const real = join(folder, path);
    const saved = disk.attributes.get(path);
    const time = saved?.modifiedAt ?? now;
    lutimesSync(real, time, time);
    if (saved !== undefined) restorePermissions(real, saved.mode);
    noteInstalledFile(installed, folder, path, disk);
  }
}

function restorePermissions(path: string, mode: number): void {
  const status = lstatSync(path);
  // A crash may have brought back something else under this name.
  const isSameType = (status.mode & constants.S_IFMT) === (mode & constants.S_IFMT);
  if (isSameType && status.mode !== mode && !status.isSymbolicLink()) chmodSync(path, mode & PERMISSIONS);
}

/**
 * Saves times and permissions for the node's next incarnation, and leaves every folder removable. After a step that a
 * crash cut short, the real entries may differ from the disk's. The `unchanged` files have theirs already.
 */
export function saveFileAttributes(folder: string, disk: SimulatedDisk, unchanged?: InstalledFiles): void {
  const known = new Set(['.', ...disk.listing().map(({ path }) => path)]);
  const paths = ['.'];
  for (const path of paths) {
    if (unchanged?.has(path)) continue;
    const real = join(folder, path);
    const status = lstatSync(real, { throwIfNoEntry: false });
    if (status === undefined) continue;
    if (known.has(path)) disk.attributes.set(path, { modifiedAt: status.mtimeMs / 1000, mode: status.mode });
    if (!status.isDirectory()) continue;
    if ((status.mode & constants.S_IRWXU) !== constants.S_IRWXU) chmodSync(real, DEFAULT_FOLDER_MODE);
    for (const name of readdirSync(real)) paths.push(join(path, name));
  }
}

/** Returns the path of an entry that differs from the listing, or undefined if there is none. */
export function findUnreportedChange(
  folder: string,
  listing: readonly DiskEntry[],
  unchanged?: InstalledFiles,
): string | undefined {
  if (!existsSync(folder)) return '.';
  const expected = new Map(listing.map(({ path, inode }) => [path, inode]));
  const prefixes = [''];
  for (const prefix of prefixes) {
    if (!isPermitted(join(folder, prefix), constants.R_OK | constants.X_OK)) {
      for (const path of expected.keys()) if (path.startsWith(prefix)) expected.delete(path);
      continue;
    }
    for (const entry of readdirSync(join(folder, prefix), { withFileTypes: true })) {
      // These hold no data.
      if (entry.isSocket() || entry.isFIFO()) continue;
      const path = prefix + entry.name;
      const inode = expected.get(path);
      if (inode === undefined || !(unchanged?.has(path) || matchesInode(join(folder, path), entry, inode))) return path;
      expected.delete(path);
      if (entry.isDirectory()) prefixes.push(`${path}/`);
    }
  }
  return expected.keys().next().value;
}

function matchesInode(path: string, entry: Dirent, { contents, target }: Inode): boolean {
  if (target !== undefined) return entry.isSymbolicLink() && readlinkSync(path) === target;
  if (contents === undefined) return entry.isDirectory();
  return entry.isFile() && (!isPermitted(path, constants.R_OK) || matchesSparseFile(path, contents));
}

/** A program may have made an entry unreadable, which then cannot be compared. */
function isPermitted(path: string, access: number): boolean {
  try {
    accessSync(path, access);
    return true;
  } catch {
    return false;
  }
}
