import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The directory that holds package.json and specs/, whether this file runs from src/ or from dist/. */
export const PACKAGE_ROOT = findPackageRoot(dirname(fileURLToPath(import.meta.url)));

/** The version of Touchstone. */
export const VERSION: string = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')).version;

/**
 * Returns the path of the compiled version of a source file. Worker threads and child processes need it, because they
 * run outside Jest's transform. `source` is relative to the package root, such as `src/nats/embedded-broker/worker.ts`.
 */
export function compiledEntry(source: string): string {
  return join(PACKAGE_ROOT, 'dist', source.replace(/\.ts$/, '.js'));
}

function findPackageRoot(folder: string): string {
  const found = findFolderContaining('package.json', folder);
  if (found === undefined)
    throw new Error('touchstone: cannot find its package.json; the installation is broken, so reinstall it');
  return found;
}

/** Returns the closest directory, from `folder` upward, that contains a file or directory named `entry`. */
export function findFolderContaining(entry: string, folder: string): string | undefined {
  if (existsSync(join(folder, entry))) return folder;
  const parent = dirname(folder);
  return parent === folder ? undefined : findFolderContaining(entry, parent);
}

/** As in `engines` of package.json, which npm does not enforce. */
export const OLDEST_NODE_RELEASE = 26;

/** Returns the closest path that ends in `entry`, from the folder `start` upward. */
export function findUpward(entry: string, start = '.'): string | undefined {
  const folder = findFolderContaining(entry, resolve(start));
  return folder && join(folder, entry);
}
