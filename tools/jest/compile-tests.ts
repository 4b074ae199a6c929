import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

const SOURCE_FOLDERS = ['src', 'links', 'checkers', 'bench', 'test', 'tools'];
const TESTS = join('dist', 'tests');
/** The time and memory that esbuild needs grow with the square of the number of entry points. */
const FILES_PER_BUILD = 200;

/**
 * Compiles changed source files one by one into dist/tests, where Jest finds the tests. They then run directly in
 * Node.js, which is nearly twice as fast as Jest's sandbox.
 */
export function compileTests(root: string): void {
  const compiled = (file: string) => join(root, TESTS, file.replace(/\.ts$/, '.js'));
  const timeOf = (file: string) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const sources = SOURCE_FOLDERS.flatMap((folder) => filesIn(root, folder)).filter((file) => file.endsWith('.ts'));
  const entryPoints = sources.filter((file) => timeOf(compiled(file)) <= timeOf(join(root, file)));
  for (let first = 0; first < entryPoints.length; first += FILES_PER_BUILD)
    buildSync({
      absWorkingDir: root,
      entryPoints: entryPoints.slice(first, first + FILES_PER_BUILD),
      outdir: TESTS,
      outbase: '.',
      format: 'esm',
      platform: 'node',
      target: 'node26',
      sourcemap: 'inline',
      sourcesContent: false,
    });
  const kept = new Set(sources.map(compiled));
  for (const file of filesIn(root, TESTS).map((file) => join(root, file))) if (!kept.has(file)) rmSync(file);
}

/** Lists the files below `folder` as paths relative to `root`. */
function filesIn(root: string, folder: string): string[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name).slice(root.length + 1));
}
