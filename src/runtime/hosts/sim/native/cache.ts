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
import { NotSimulableError } from '../not-simulable-error.js';

/** Describes the files that `fill` has written. */
const MANIFEST = '.manifest.json';

/**
 * Returns the folder that the user's cache has for `key`, after calling `fill` if it is missing or damaged. A folder appears
 * only when it is complete, so several processes may ask at once.
 */
export function findCachedFolder(kind: string, key: unknown, fill: (folder: string) => void): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([MANIFEST, key]))
    .digest('hex')
    .slice(0, 24);
  const folder = join(findCacheRoot(), `${kind}-${digest}`);
  if (isIntact(folder)) {
    utimesSync(folder, new Date(), new Date());
    return folder;
  }
  const isDamaged = lstatSync(folder, { throwIfNoEntry: false }) !== undefined;
  const partial = mkdtempSync(`${folder}.partial-`);
  try {
    fill(partial);
    writeManifest(partial);
    // Another process may have been faster, and be using its folder.
    if (isIntact(folder)) return folder;
    if (isDamaged) rmSync(folder, { recursive: true, force: true });
    renameSync(partial, folder);
  } catch (error) {
    if (!isIntact(folder)) throw error;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return folder;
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

/** Removes the folders of a kind, except the `kept` that were used last. */
export function pruneCachedFolders(kind: string, kept: number): void {
  const root = findCacheRoot();
  const folders = readdirSync(root)
    .filter((name) => name.startsWith(`${kind}-`))
    .map((name) => ({ name, usedAt: lstatSync(join(root, name), { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.usedAt - a.usedAt);
  for (const { name } of folders.slice(kept)) rmSync(join(root, name), { recursive: true, force: true });
}

function findCacheRoot(): string {
  const root =
    openOwnFolder(() => resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'touchstone')) ??
    openOwnFolder(() => join(tmpdir(), `touchstone-cache-${process.getuid!()}`));
  if (root !== undefined) return root;
  throw new NotSimulableError(
    'the native simulator cannot create its cache. Set XDG_CACHE_HOME to a folder that you own.',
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
