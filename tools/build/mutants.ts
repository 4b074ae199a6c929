import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { mutantBundlePath } from '../../src/systems/mutant.js';
import { applyMutantDiff } from '../../src/systems/mutant-diff.js';
import { SYSTEMS } from '../../src/systems/registry.js';

/** Builds the program of every mutant, names those that cannot be built, and leaves none of an earlier build. */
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
// Tests need not build them again while no source is younger than this; one that changed meanwhile is.
if (process.exitCode === undefined) {
  writeFileSync(join(folder, 'built'), '');
  utimesSync(join(folder, 'built'), began, began);
}

/** The node program of a system and all that it imports as one file, with the diff applied. */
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

/** What is there already stays untouched: somebody may be running it. */
function write(file: string, text: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}
