import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder that holds package.json and specs/, whether this file runs from src/ or from dist/src/. */
export const PACKAGE_ROOT = findPackageRoot(dirname(fileURLToPath(import.meta.url)));

/** Version of the tool. */
export const VERSION: string = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')).version;

/**
 * The compiled file of a source file, for what runs outside Jest's transform: worker threads and child processes.
 * `source` is relative to the package root: `src/nats/embedded-broker/worker.ts`.
 */
export function compiledEntry(source: string): string {
  return join(PACKAGE_ROOT, 'dist', source.replace(/\.ts$/, '.js'));
}

function findPackageRoot(folder: string): string {
  const found = findFolderContaining('package.json', folder);
  if (found === undefined)
    throw new Error('touchstone: no package.json above its own files; the installation is damaged');
  return found;
}

/** The folder, or the nearest above it, that has an entry of this name. */
export function findFolderContaining(entry: string, folder: string): string | undefined {
  if (existsSync(join(folder, entry))) return folder;
  const parent = dirname(folder);
  return parent === folder ? undefined : findFolderContaining(entry, parent);
}
