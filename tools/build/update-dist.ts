import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';

/**
 * A complete build ends by writing a stamp: a digest of the names and contents of its inputs and outputs. The next build is
 * skipped only if both still match, so a deleted file, a damaged output or an interrupted build causes a new one.
 */

export interface BuiltFile {
  path: string;
  contents: string | Uint8Array;
}

export type BuildStep = () => Promise<BuiltFile[]>;

const INPUTS = [
  '{src,checkers,links,bench,test,tools}/**/*.ts',
  '{scenarios,examples,bench}/**/*.yaml',
  '{specs,tools}/**/*.json',
  'specs/**/README.md',
  '{package,package-lock,tsconfig}.json',
  // npm's record of what is installed.
  'node_modules/.package-lock.json',
];
/** What installing and running the examples and benchmarks leaves among their files. */
export const GENERATED_FILES = ['{scenarios,examples,bench}/**/{node_modules,runs,target}/**', 'bench/results/**'];
const NOT_INPUTS = ['**/*.test.ts', ...GENERATED_FILES];

const STAMP = 'dist/build.stamp';
/** The build script itself, and what the tests and `npm run tarball` write. */
const NOT_OUTPUTS = ['dist/build.*', 'dist/{tests,mutant-types}/**', 'dist/*.tgz'];

/** Runs the steps in order, unless dist/ is up to date, and removes the files that they no longer produce. */
export async function updateDist(root: string, steps: readonly BuildStep[]): Promise<void> {
  const listOutputs = () => globSync('dist/**', { cwd: root, ignore: NOT_OUTPUTS });
  // The inputs are read first, so that an edit during the build causes another one.
  const inputs = digestContents(root, globSync(INPUTS, { cwd: root, ignore: NOT_INPUTS }));
  const createStamp = () => `${inputs} ${digestContents(root, listOutputs())}\n`;
  const stamp = join(root, STAMP);
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === createStamp()) return;

  const stale = new Set(listOutputs().map((file) => join(root, file)));
  for (const step of steps) {
    for (const { path, contents } of await step()) {
      replaceFile(path, Buffer.from(contents));
      stale.delete(path);
    }
  }
  for (const path of stale) rmSync(path, { force: true });
  writeFileSync(stamp, createStamp());
}

function digestContents(root: string, files: string[]): string {
  const hash = createHash('sha1');
  for (const file of files.sort()) hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex');
}

/** Never leaves a partial file, because a running command may be about to load it. */
function replaceFile(path: string, contents: Buffer): void {
  if (existsSync(path) && readFileSync(path).equals(contents)) return;
  mkdirSync(dirname(path), { recursive: true });
  const partial = `${path}.${process.pid}`;
  writeFileSync(partial, contents, { mode: contents.toString('latin1', 0, 2) === '#!' ? 0o755 : 0o644 });
  renameSync(partial, path);
}
