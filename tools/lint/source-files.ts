import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Top-level entries that are not under version control. */
const UNTRACKED = ['node_modules', 'dist', 'runs', 'coverage', '.git'];

/** Lists all files of the repository as paths relative to its root. */
export function repositoryFiles(): string[] {
  const found: string[] = [];
  const folders = [''];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    for (const entry of readdirSync(join(PACKAGE_ROOT, folder), { withFileTypes: true })) {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
      if (folder === '' && UNTRACKED.includes(entry.name)) continue;
      if (entry.isDirectory()) folders.push(path);
      else found.push(path);
    }
  }
  return found.sort();
}

export function topLevel(): string[] {
  return readdirSync(PACKAGE_ROOT).filter((name) => !UNTRACKED.includes(name));
}

export function readRepositoryFile(path: string): string {
  return readFileSync(join(PACKAGE_ROOT, path), 'utf8');
}

export function isTest(path: string): boolean {
  return /\.test\.ts$|^test\/support\//.test(path);
}
