import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { FEATURE_LIST } from '../../../tools/build/entry-points.js';
import type { MutationSite } from '../../support/mutation-sites.js';

/** `file` is relative to the root of the project. */
export interface SourceMutant extends MutationSite {
  file: string;
}

/** The function that a bundle calls, with the index of a mutant, to learn whether to run the changed code. */
export const SWITCH = '__isMutantActive';

/**
 * Compiles test files and what they import into one CommonJS module in memory, which holds all mutants behind switches. The
 * module exports `loaders`, which has a function for each test file.
 */
export async function bundleWithMutants(
  root: string,
  testFiles: readonly string[],
  mutants: readonly SourceMutant[],
): Promise<string> {
  const loaders = testFiles.map((file) => `${JSON.stringify(file)}: () => require(${JSON.stringify(`./${file}`)})`);
  // The tests' own folder in try-mutants.slow.test.ts has no features.
  const setup = existsSync(join(root, FEATURE_LIST)) ? `require('./${FEATURE_LIST}');` : '';
  const load = ({ path }: { path: string }) => {
    const own = [...mutants.entries()].filter(([, { file }]) => file === relative(root, path));
    const source = insertSwitches(readFileSync(path, 'utf8'), own);
    const contents = source.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path)));
    return { contents, loader: 'ts' as const };
  };
  const { outputFiles } = await build({
    stdin: { contents: `${setup} exports.loaders = { ${loaders.join(', ')} };`, resolveDir: root },
    outfile: join(root, 'unwritten.cjs'),
    write: false,
    bundle: true,
    packages: 'external',
    // This package has no CommonJS form, and esbuild would take its whole namespace for the default export.
    alias: { tinyqueue: './node_modules/tinyqueue/index.js' },
    platform: 'node',
    format: 'cjs',
    target: 'node26',
    logLevel: 'error',
    plugins: [{ name: 'mutants', setup: (plugin) => plugin.onLoad({ filter: /\.ts$/ }, load) }],
  });
  return outputFiles[0].text;
}

/** Each site becomes a choice between its changed text and the original, which holds the switches of the sites within it. */
function insertSwitches(source: string, sites: [number, MutationSite][]): string {
  const isStatement = ({ operator }: MutationSite) => operator === 'delete';
  const insertions = sites
    .toSorted(([, a], [, b]) => a.start - b.start || b.end - a.end)
    .flatMap(([index, site], order) => {
      const isActive = `${SWITCH}(${index})`;
      const [before, after] = isStatement(site)
        ? [`{ if (!${isActive}) `, ' }']
        : [`(${isActive} ? (${site.to}) : (`, '))'];
      // At one position, inner sites close first, and then outer ones open first.
      return [
        { at: site.start, order: order + 1, text: before },
        { at: site.end, order: -order - 1, text: after },
      ];
    })
    .sort((a, b) => a.at - b.at || a.order - b.order);
  const pieces = insertions.map(({ at, text }, i) => source.slice(insertions[i - 1]?.at ?? 0, at) + text);
  return pieces.join('') + source.slice(insertions.at(-1)?.at ?? 0);
}
