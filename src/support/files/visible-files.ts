import { readdirSync } from 'node:fs';

/**
 * Returns the relative paths of the files and folders below a folder, sorted, without the hidden ones. Among those are the
 * files `._NAME` that macOS puts beside each file in an archive or on a foreign disk.
 */
export function listVisiblePaths(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => !/(?:^|\/)\./.test(path))
    .sort();
}
