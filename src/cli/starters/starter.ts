import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { EXAMPLE_LEFTOVERS, TARBALL_NAME } from './pack-package.js';

/** What `init` writes and prints. */
export interface Starter {
  /** The contents, by relative path. */
  files: Record<string, string | Buffer>;
  listSteps(invocation: string): string[];
  notes: string[];
}

/** Texts, by relative path. */
export type StarterTexts = Record<string, string>;

export const WORKFLOW_PATH = '.github/workflows/touchstone.yml';

/** The package named touchstone on the npm registry is not ours, so a project carries its own copy, also for its CI. */
export const TARBALL_PATH = `vendor/${TARBALL_NAME}`;

/** `path` is relative to examples/. */
export function readExample(path: string): string {
  return readFileSync(join(PACKAGE_ROOT, 'examples', path), 'utf8');
}

export function readExampleFolder(folder: string, excluded: readonly string[] = []): StarterTexts {
  const paths = globSync('**', {
    cwd: join(PACKAGE_ROOT, 'examples', folder),
    ignore: [...EXAMPLE_LEFTOVERS, ...excluded],
  });
  return Object.fromEntries(paths.sort().map((path) => [path, readExample(join(folder, path))]));
}

export function readIfPresent(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** Makes git ignore `runs/` in a folder. The user's own lines stay. Returns what has happened to `.gitignore`, if anything. */
export function ignoreRunsFolder(folder: string): 'created' | 'updated' | undefined {
  const path = join(folder, '.gitignore');
  const text = readIfPresent(path);
  if (/^(?:\/|\*\*\/)?runs\/?\s*$/m.test(text)) return undefined;
  const change = existsSync(path) ? 'updated' : 'created';
  appendFileSync(path, `${text === '' || text.endsWith('\n') ? '' : '\n'}runs/\n`);
  return change;
}

/** Returns the name in the text of a system file. */
export function findSystemName(text: string): string | undefined {
  return /^name: *([\w-]+)/m.exec(text)?.[1];
}
