import { existsSync, readdirSync, realpathSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { locateExecutable, readFileStart, searchPathFolders } from '../../../support/processes/executable-check.js';
import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import { kindOfPath } from '../../../support/user-code/source-files.js';
import { findCachedFolder } from './cache.js';
import type { NativeProgram } from './program.js';

/**
 * Each folder in PATH costs a lookup and moves the program's stack, which changes the schedule. A machine's PATH therefore
 * has only /run/bin, the folders of the programs that the command names, and the standard folders. /run/bin forwards every
 * name that these would miss or find elsewhere, so a name starts the same program as in the user's shell.
 */

interface SearchPath {
  PATH: string;
  /** The host's folder that the link shows as /run/bin. */
  forwarders: string;
}

const STANDARD_FOLDERS = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** By the folders and their modification times, because listing them is slow. */
const searchPaths = new Map<string, SearchPath>();

export function normalizeSearchPath(PATH: string | undefined, { argv, cwd }: NativeProgram): SearchPath {
  const folders = listDistinctFolders(searchPathFolders({ PATH }).map((folder) => resolve(cwd, folder)));
  const standard = listDistinctFolders(STANDARD_FOLDERS).map((folder) => realpathSync.native(folder));
  const words = new Set(
    argv.flatMap((text) => text.split(/[\s;&|()`'"]+/)).filter((word) => /^\w[\w.+-]*$/.test(word)),
  );
  const homes = [...words].map((word) => folders.find((folder) => existsSync(join(folder, word))));
  const named = folders.filter(
    (folder) => homes.includes(folder) && !holdsShims(folder) && !standard.includes(realpathSync.native(folder)),
  );
  const key = JSON.stringify([named, folders, folders.map((folder) => statSync(folder).mtimeMs)]);
  const known = searchPaths.get(key);
  if (known && existsSync(known.forwarders)) return known;
  const kept = [...named, ...STANDARD_FOLDERS];
  const result = { PATH: ['/run/bin', ...kept].join(delimiter), forwarders: createForwarders(folders, kept) };
  searchPaths.set(key, result);
  return result;
}

/** Leaves out missing folders and second names, such as /bin after /usr/bin. */
function listDistinctFolders(paths: readonly string[]): string[] {
  const folders = paths.filter((path) => kindOfPath(path) === 'folder');
  const real = folders.map((folder) => realpathSync.native(folder));
  return folders.filter((_, i) => real.indexOf(real[i]!) === i);
}

/** Returns the real path of the first folder that has each name. */
function indexFolders(folders: readonly string[]): Map<string, string> {
  const index = new Map<string, string>();
  for (const folder of folders.toReversed()) {
    try {
      const real = realpathSync.native(folder);
      for (const name of readdirSync(real)) index.set(name, real);
    } catch {
      // A shell skips a folder that it may not read, too.
    }
  }
  return index;
}

function createForwarders(folders: readonly string[], kept: readonly string[]): string {
  const PATH = folders.join(delimiter);
  const found = indexFolders(listDistinctFolders(kept));
  const names = [...indexFolders(folders)].filter(([name, folder]) => found.get(name) !== folder);
  return findCachedFolder('path', [PATH, names], (forwarders) => {
    for (const [name] of names) {
      const target = locateExecutable(name, { PATH });
      if (target !== undefined) writeForwarder(join(forwarders, name), target, PATH);
    }
  });
}

function writeForwarder(path: string, target: string, PATH: string): void {
  const folder = dirname(target);
  // A version manager may search PATH for the same name, and must not find the forwarder again.
  const prefix = holdsShims(folder) ? `export PATH=${quoteForSh(PATH)}\n` : '';
  // Scripts and the Python of a virtual environment find their files beside the path by which they were started.
  if (prefix || readFileStart(target).startsWith('#!') || existsSync(join(folder, '../pyvenv.cfg')))
    writeFileSync(path, `#!/bin/sh\n${prefix}exec ${quoteForSh(target)} "$@"\n`, { mode: 0o755 });
  else symlinkSync(target, path);
}

function holdsShims(folder: string): boolean {
  return basename(folder) === 'shims';
}
