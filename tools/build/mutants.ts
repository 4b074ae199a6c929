import '../../src/features/index.js';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import { context } from 'esbuild';
import { SYSTEMS } from '../../src/banks/registry.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { mutantArchivePath } from '../../src/system/mutant.js';
import { applyMutantDiff } from '../../src/system/mutant-diff.js';
import type { BuiltFile } from './update-dist.js';

const readSource = (file: string) => readFileSync(join(PACKAGE_ROOT, file), 'utf8');

/** Returns an archive for each system that has mutants. Throws an error that names all mutants that cannot be built. */
export async function bundleMutants(): Promise<BuiltFile[]> {
  const failures: string[] = [];
  const archives = await Promise.all(Object.keys(SYSTEMS).map((system) => bundleSystem(system, failures)));
  if (failures.length > 0) throw new Error(failures.join('\n\n'));
  return archives.flat();
}

async function bundleSystem(system: string, failures: string[]): Promise<BuiltFile[]> {
  const mutants = Object.entries(SYSTEMS[system]!.mutants).filter(([, { diff }]) => diff !== undefined);
  if (mutants.length === 0) return [];
  let changed = new Map<string, string>();
  // A context parses only the files that differ from its previous build.
  const bundler = await context({
    absWorkingDir: PACKAGE_ROOT,
    entryPoints: [`src/banks/${system}/node.ts`],
    bundle: true,
    write: false,
    platform: 'node',
    target: 'node26',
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
  const programs: Record<string, string> = {};
  for (const [name, { diff }] of mutants) {
    try {
      changed = applyMutantDiff(diff!, readSource);
      programs[name] = (await bundler.rebuild()).outputFiles[0]!.text;
    } catch (error) {
      failures.push(`The mutant ${name} of ${system} cannot be built: ${(error as Error).message}`);
    }
  }
  await bundler.dispose();
  const params = { [constants.BROTLI_PARAM_QUALITY]: 5 };
  return [{ path: mutantArchivePath(system), contents: brotliCompressSync(JSON.stringify(programs), { params }) }];
}
