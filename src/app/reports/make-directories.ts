import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * Creates a directory and its missing parents, and returns the ones it created, outermost first. They are private, because
 * results hold the data of the system under test. `mkdirSync` with `recursive` is avoided because it hangs on file systems
 * that allow no new directories, such as /proc.
 */
export function makeDirectories(path: string): string[] {
  const missing: string[] = [];
  let directory = resolve(path);
  while (statSync(directory, { throwIfNoEntry: false }) === undefined) {
    missing.unshift(directory);
    directory = dirname(directory);
  }
  if (missing.length === 0 && !isDirectory(directory)) missing.push(directory);
  const created = missing.filter(tryMkdir);
  accessSync(resolve(path), constants.W_OK | constants.X_OK);
  return created;
}

/** Returns false if a concurrent run created the directory first. */
function tryMkdir(directory: string): boolean {
  try {
    mkdirSync(directory, { mode: 0o700 });
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && isDirectory(directory)) return false;
    throw code === 'ENOENT' ? new Error('a directory cannot be created there') : error;
  }
}

const isDirectory = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
