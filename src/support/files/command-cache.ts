import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { guardFolder, removeGuardedFolder } from '../processes/process-groups.js';
import { replaceFile } from './replace-file.js';

/**
 * Files that the processes of one command share, such as the results of `install`. They end with the command, because the user
 * may then edit what they were made from. They only save work, so one that cannot be written or has vanished is no error.
 */

const FOLDER_VARIABLE = 'TOUCHSTONE_COMMAND_CACHE';
const LOCK_POLL_MS = 20;

let ownFolder: string | undefined;
let activeCommands = 0;
let endedCommands = 0;

/** Runs a command. Calls of the library that overlap share a cache, which ends with the last. */
export async function withCommandCache<Result>(command: () => Promise<Result>): Promise<Result> {
  activeCommands++;
  try {
    return await command();
  } finally {
    if (--activeCommands === 0) discardCommandCache();
  }
}

/** Returns the variables with which a worker process shares this process's cache. */
export function shareCommandCache(): Record<string, string> {
  const folder = findFolder();
  return folder === undefined ? {} : { [FOLDER_VARIABLE]: folder };
}

export function discardCommandCache(): void {
  if (ownFolder !== undefined) removeGuardedFolder(ownFolder);
  ownFolder = undefined;
  endedCommands++;
}

/**
 * Returns a function that gives the current command's map for this process's own copies of what the cache holds. The map is weak,
 * because a worker is one command that loads many system files.
 */
export function createCommandMemo<Key extends object, Value>(): () => WeakMap<Key, Value> {
  let memo = { command: endedCommands, map: new WeakMap<Key, Value>() };
  return () => {
    if (memo.command !== endedCommands) memo = { command: endedCommands, map: new WeakMap() };
    return memo.map;
  };
}

function findFolder(): string | undefined {
  const inherited = process.env[FOLDER_VARIABLE];
  if (inherited !== undefined || ownFolder !== undefined) return inherited ?? ownFolder;
  ownFolder = attempt(() => mkdtempSync(join(tmpdir(), 'touchstone-command-')));
  if (ownFolder !== undefined) guardFolder(ownFolder);
  return ownFolder;
}

/** One file of the cache. Its first contents stay. */
export interface CacheEntry {
  /** Returns its path, if it has been written. */
  locate(): string | undefined;
  read(): Buffer | undefined;
  /** Returns whether this call has created it. */
  write(contents: Uint8Array | string): boolean;
  remove(): void;
}

/** `key` must be JSON. */
export function openCacheEntry(...key: unknown[]): CacheEntry {
  const folder = findFolder();
  if (folder === undefined) return { locate: () => undefined, read: () => undefined, write: () => false, remove() {} };
  const path = join(folder, createHash('sha256').update(JSON.stringify(key)).digest('hex'));
  return {
    locate: () => (existsSync(path) ? path : undefined),
    read: () => attempt(() => readFileSync(path)),
    write(contents) {
      if (existsSync(path)) return false;
      const isCreated = attempt(() => {
        replaceFile(path, contents, { isNew: true });
        return true;
      });
      return isCreated ?? false;
    },
    remove: () => rmSync(path, { force: true }),
  };
}

/** Runs `work` once no other process of the command is running it for the same key. Only Linux waits. */
export function withCacheLock<Result>(key: unknown, work: () => Result): Result {
  const lock = openCacheEntry('lock', key);
  // A process that has ended has no executable, even before it is reaped.
  const isHeldByOther = () => existsSync(`/proc/${lock.read()}/exe`);
  while (!lock.write(String(process.pid)) && isHeldByOther())
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_POLL_MS);
  try {
    return work();
  } finally {
    lock.remove();
  }
}

function attempt<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
