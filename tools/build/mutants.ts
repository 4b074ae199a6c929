import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { SYSTEMS } from '../../src/engine/catalog/registry.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { mutantBundlePath } from '../../src/systems/mutant.js';
import { applyMutantDiff } from '../../src/systems/mutant-diff.js';

/** This script builds every mutant, reports those that fail to build, and removes stale files of earlier builds. */
const began = new Date();
const folder = join(PACKAGE_ROOT, 'dist', 'mutants');
mkdirSync(folder, { recursive: true });
const built = await Promise.all(
  Object.entries(SYSTEMS).flatMap(([system, { mutants }]) =>
    Object.entries(mutants).map(async ([name, { diff }]) => {
      if (diff === undefined) return '';
      const file = mutantBundlePath(system, name);
      try {
        write(file, await programOf(system, diff));
        return file;
      } catch (error) {
        process.exitCode = 1;
        console.error(`The mutant ${name} of ${system} cannot be built: ${(error as Error).message}\n`);
        return '';
      }
    }),
  ),
);
for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
  if (file.endsWith('.cjs') && !built.includes(join(folder, file))) rmSync(join(folder, file));
}
// Tests skip this build if no source is newer than the marker. It has the start time, so edits made meanwhile count.
if (process.exitCode === undefined) {
  writeFileSync(join(folder, 'built'), '');
  utimesSync(join(folder, 'built'), began, began);
}

/** Bundles a system's node program, with the diff applied, into one file. */
async function programOf(system: string, diff: string): Promise<string> {
  const changed = applyMutantDiff(diff, (file) => readFileSync(join(PACKAGE_ROOT, file), 'utf8'));
  const { outputFiles } = await build({
    entryPoints: [join(PACKAGE_ROOT, 'src', 'systems', system, 'node.ts')],
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node20',
    logLevel: 'silent',
    plugins: [
      {
        name: 'mutant',
        setup({ onLoad }) {
          onLoad({ filter: /\.ts$/ }, ({ path }) => {
            const contents = changed.get(relative(PACKAGE_ROOT, path));
            return contents === undefined ? undefined : { contents, loader: 'ts' };
          });
        },
      },
    ],
  });
  return outputFiles[0]!.text;
}

/** Leaves an unchanged file untouched, because another process may be loading it. */
function write(file: string, text: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}
