import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statfsSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { guardFolder } from '../../../../support/process-groups.js';
import type { SimulatedDisk } from '../disk.js';

/** The user's program reads real files. These functions keep its data folder consistent with the simulated disk. */

type Listing = ReturnType<SimulatedDisk['listing']>;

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
export function rebuildDataFolder(folder: string, disk: SimulatedDisk, now: number): void {
  const listing = disk.listing();
  // The previous incarnation may have removed the folder itself.
  if (!existsSync(folder)) mkdirSync(folder);
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true, force: true });
  for (const { path, contents } of listing) {
    if (contents === undefined) mkdirSync(join(folder, path));
    else writeFileSync(join(folder, path), contents);
  }
  for (const path of ['.', ...listing.map(({ path }) => path)]) {
    const time = disk.modificationTimes.get(path) ?? now;
    utimesSync(join(folder, path), time, time);
  }
}

/** Saves the times that the link has given to the files, for the node's next incarnation. */
export function saveModificationTimes(folder: string, disk: SimulatedDisk): void {
  for (const path of ['.', ...disk.paths()]) {
    try {
      disk.modificationTimes.set(path, statSync(join(folder, path)).mtimeMs / 1000);
    } catch {
      // The program has removed or replaced the entry in a step that a crash cut short.
    }
  }
}

/** Returns the path of a file or folder that differs from the listing, or undefined if there is none. */
export function findUnreportedChange(folder: string, listing: Listing): string | undefined {
  if (!existsSync(folder)) return '.';
  const expected = new Map(listing.map(({ path, contents }) => [path, contents]));
  const prefixes = [''];
  for (const prefix of prefixes) {
    for (const entry of readdirSync(join(folder, prefix), { withFileTypes: true })) {
      const path = prefix + entry.name;
      const contents = expected.get(path);
      if (!expected.delete(path)) return path;
      if (contents === undefined && entry.isDirectory()) prefixes.push(`${path}/`);
      else if (contents === undefined || !entry.isFile() || !readFileSync(join(folder, path)).equals(contents))
        return path;
    }
  }
  return expected.keys().next().value;
}
