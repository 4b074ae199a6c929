import { accessSync, constants, existsSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';

/**
 * Returns the command that starts Touchstone from `cwd`, for use in suggested command lines: `npx touchstone` in a clone
 * or in a project that installed the package, `touchstone` if it is on the PATH, and otherwise `node` with the entry file.
 */
export function detectInvocation(cwd: string, path: string | undefined, entry: string): string[] {
  for (let folder = cwd; ; folder = dirname(folder)) {
    if (folder === PACKAGE_ROOT || existsSync(join(folder, 'node_modules', '.bin', 'touchstone')))
      return ['npx', 'touchstone'];
    if (folder === dirname(folder)) break;
  }
  const hasThisProgram = (folder: string): boolean => folder !== '' && resolvesTo(join(folder, 'touchstone'), entry);
  if ((path ?? '').split(delimiter).some(hasThisProgram)) return ['touchstone'];
  const relativePath = relative(cwd, entry);
  return ['node', relativePath.startsWith('..') ? entry : relativePath];
}

function resolvesTo(link: string, entry: string): boolean {
  try {
    accessSync(link, constants.X_OK);
    return realpathSync(link) === realpathSync(entry);
  } catch {
    return false;
  }
}
