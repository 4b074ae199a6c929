import { accessSync, constants, realpathSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { findFolderContaining, PACKAGE_ROOT } from '../support/package-root.js';

/**
 * Returns the command that starts Touchstone from `cwd`, for use in suggested command lines: `npx touchstone` in a clone
 * or in a project that installed the package, `touchstone` if it is on the PATH, and otherwise `node` with the entry file.
 */
export function detectInvocation(cwd: string, path: string | undefined, entry: string): string[] {
  const isInClone = `${cwd}/`.startsWith(`${PACKAGE_ROOT}/`);
  if (isInClone || findFolderContaining('node_modules/.bin/touchstone', cwd)) return ['npx', 'touchstone'];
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
