import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * Makes a folder and those above it, where they are missing; gives those that it made, the outermost first. `mkdirSync`
 * with `recursive` never comes back from a file system that takes no new folders, such as /proc.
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

/** Whether it was made here: another run may have been quicker. */
function tryMkdir(directory: string): boolean {
  try {
    mkdirSync(directory);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && isDirectory(directory)) return false;
    throw code === 'ENOENT' ? new Error('no folder can be made there') : error;
  }
}

const isDirectory = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
