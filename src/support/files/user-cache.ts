import { createHash } from 'node:crypto';
import {
  accessSync,
  constants,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';

/** Describes the files that `fill` has written. */
const MANIFEST = '.manifest.json';

/** Returns the path of the folder for `key`, which may not exist. */
export function locateCacheFolder(root: string, kind: string, key: unknown): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([MANIFEST, key]))
    .digest('hex')
    .slice(0, 24);
  return join(root, `${kind}-${digest}`);
}

/** Returns whether the folder is complete and undamaged. If so, it counts as recently used. */
export function touchIfIntact(folder: string): boolean {
  if (!isIntact(folder)) return false;
  utimesSync(folder, new Date(), new Date());
  return true;
}

/** Calls `fill` if the folder is missing or damaged. It appears only when it is complete, so several processes may do this at once. */
export function fillCacheFolder(folder: string, fill: (folder: string) => void): void {
  if (touchIfIntact(folder)) return;
  const isDamaged = lstatSync(folder, { throwIfNoEntry: false }) !== undefined;
  const partial = mkdtempSync(`${folder}.partial-`);
  try {
    fill(partial);
    writeManifest(partial);
    // Another process may have been faster, and be using its folder.
    if (isIntact(folder)) return;
    if (isDamaged) rmSync(folder, { recursive: true, force: true });
    renameSync(partial, folder);
  } catch (error) {
    if (!isIntact(folder)) throw error;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}

function writeManifest(folder: string): void {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const entries = names.map((name) => [name, describeFile(join(folder, name))]);
  writeFileSync(join(folder, MANIFEST), JSON.stringify(entries));
}

function isIntact(folder: string): boolean {
  try {
    const entries: [string, string][] = JSON.parse(readFileSync(join(folder, MANIFEST), 'utf8'));
    return entries.every(([name, description]) => describeFile(join(folder, name)) === description);
  } catch {
    return false;
  }
}

function describeFile(path: string): string {
  const stats = lstatSync(path);
  return stats.isFile() ? [stats.mode & constants.S_IRWXU, stats.size, crc32(readFileSync(path))].join(' ') : '';
}

/** Removes the folders of a kind, except the `kept` that were used last, or as many of those as fit into `maxBytes`. */
export function pruneCache(root: string, kind: string, kept: number, maxBytes?: number): void {
  const folders = readdirSync(root)
    .filter((name) => name.startsWith(`${kind}-`))
    .map((name) => join(root, name))
    .map((path) => ({ path, usedAt: lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.usedAt - a.usedAt);
  let bytes = 0;
  for (const [index, { path }] of folders.entries()) {
    if (maxBytes !== undefined) bytes += ignoreErrors(() => measureFolder(path)) ?? 0;
    if (index >= kept || bytes > (maxBytes ?? Infinity)) rmSync(path, { recursive: true, force: true });
  }
}

function measureFolder(folder: string): number {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return names.reduce((bytes, name) => bytes + lstatSync(join(folder, name)).size, 0);
}

/** Returns the user's cache, or undefined if no private folder can be created. */
export function findCacheRoot(): string | undefined {
  return (
    openOwnFolder(() => resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'touchstone')) ??
    openOwnFolder(() => join(tmpdir(), `touchstone-cache-${process.getuid!()}`))
  );
}

/** The cache holds programs, so no other user may be able to write to it. `locate` throws for a user without a home. */
function openOwnFolder(locate: () => string): string | undefined {
  try {
    const folder = locate();
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK);
    const { uid, mode } = lstatSync(folder);
    return uid === process.getuid!() && (mode & 0o022) === 0 ? folder : undefined;
  } catch {
    return undefined;
  }
}

/** The cache only saves time, so a full disk or a concurrent cleanup must not fail a command. */
export function ignoreErrors<Result>(useCache: () => Result): Result | undefined {
  try {
    return useCache();
  } catch {
    return undefined;
  }
}
