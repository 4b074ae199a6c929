import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** The folders that have one folder for each built-in checker. */
export const CHECKER_PARENTS = ['checkers', 'checkers/more', 'src/features/services'].map((parent) =>
  join(PACKAGE_ROOT, parent),
);

/** A folder has the name of its checker, except that `causal-delivery` is a part of the property `causal-order`. */
export const folderNameOf = (checker: string): string => (checker === 'causal-delivery' ? 'causal-order' : checker);

/** Returns the folder with the histories and golden files of a built-in checker. */
export function testdataOf(checker: string): string {
  const folder = CHECKER_PARENTS.map((parent) => join(parent, folderNameOf(checker), 'testdata')).find(existsSync);
  if (folder === undefined) throw new Error(`the checker ${checker} has no folder testdata`);
  return folder;
}
