import { lstatSync, readdirSync, rmSync, type Stats } from 'node:fs';
import { join, posix } from 'node:path';
import type { FileAttributes, SimulatedDisk } from '../../../hosts/sim/disk.js';
import type { FrozenContents } from '../../../hosts/sim/disk-contents.js';
import type { DiskEntry } from '../../../hosts/sim/disk-tree.js';

/**
 * Most files of a database stay as `install` has left them. Their real copies can stay in a link's data folder from one
 * incarnation to the next, also across runs, and need not be read to be compared.
 */

/** The real files that hold an installed file, by relative path. `status` is what they had when they were written. */
export type InstalledFiles = Map<string, FileAttributes & { origin: FrozenContents; status: Stats }>;

/** Notes a real file that has just been written from the disk. */
export function noteInstalledFile(files: InstalledFiles, folder: string, path: string, disk: SimulatedDisk): void {
  const origin = disk.find(path)?.contents?.origin();
  const attributes = disk.attributes.get(path);
  if (origin === undefined || attributes === undefined) return;
  const status = lstatSync(join(folder, path));
  if (status.nlink === 1) files.set(path, { ...attributes, origin, status });
}

/** Forgets the files of which the simulated or the real one has changed. A store through a mapping may not show. */
export function forgetChangedFiles(files: InstalledFiles, folder: string, disk: SimulatedDisk): void {
  for (const [path, { origin, status }] of files) {
    const isSame = disk.find(path)?.contents?.origin() === origin && hasStatus(`${folder}/${path}`, status);
    if (!isSame) files.delete(path);
  }
}

function hasStatus(path: string, { ino, mode, size, mtimeMs, ctimeMs }: Stats): boolean {
  try {
    const now = lstatSync(path);
    return (
      now.ino === ino && now.mode === mode && now.size === size && now.mtimeMs === mtimeMs && now.ctimeMs === ctimeMs
    );
  } catch {
    return false;
  }
}

/**
 * Removes all of a folder's entries but the files that `disk` has too, and their folders. Returns the paths that are left. If
 * there are none, the folder is untouched.
 */
export function keepInstalledFiles(
  files: InstalledFiles,
  folder: string,
  disk: SimulatedDisk,
  listing: readonly DiskEntry[],
): Set<string> {
  const nameCounts = new Map<DiskEntry['inode'], number>();
  for (const { inode } of listing) nameCounts.set(inode, (nameCounts.get(inode) ?? 0) + 1);
  const kept = new Set<string>();
  const folders = new Set<string>();
  for (const [path, { origin, mode, modifiedAt }] of files) {
    const inode = disk.find(path);
    const saved = disk.attributes.get(path);
    const isAlike = inode?.contents?.origin() === origin && saved?.mode === mode && saved.modifiedAt === modifiedAt;
    if (isAlike && nameCounts.get(inode) === 1) kept.add(path);
    else files.delete(path);
  }
  for (const path of kept)
    for (let parent = posix.dirname(path); !folders.has(parent); parent = posix.dirname(parent)) folders.add(parent);
  for (const parent of folders) kept.add(parent);
  for (const parent of folders)
    for (const name of readdirSync(join(folder, parent)))
      if (!kept.has(parent === '.' ? name : `${parent}/${name}`))
        rmSync(join(folder, parent, name), { recursive: true, force: true });
  return kept;
}
