import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type BuildOptions, build } from 'esbuild';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** What others import; `exports` in package.json names it. */
const LIBRARY = ['src/api/exports.ts', 'src/api/jest.ts'];

/** That, and what runs as a process or a thread of its own: it has to be there at once. */
const ENTRIES = [
  ...LIBRARY,
  'src/cli/main.ts',
  'src/cli/execution/run-worker.ts',
  'src/explore/shrink/confirm-worker.ts',
  'src/explore/worker.ts',
  'src/hosts/process/child.ts',
  'src/nats/embedded-broker/worker.ts',
];

const OPTIONS = {
  absWorkingDir: PACKAGE_ROOT,
  outbase: '.',
  outdir: 'dist',
  bundle: true,
  platform: 'node',
  target: 'node20',
  // TOUCHSTONE_DEBUG shows places in the sources.
  sourcemap: true,
  sourcesContent: false,
  logLevel: 'warning',
} satisfies BuildOptions;

/**
 * Joins our own modules, some hundreds, into the few files that an entry begins with and those that it reads later: to find
 * and open each of them takes longer than most of what a user asks for.
 */
const { metafile } = await build({
  ...OPTIONS,
  entryPoints: ENTRIES,
  chunkNames: 'chunks/[name]-[hash]',
  allowOverwrite: true,
  splitting: true,
  packages: 'external',
  format: 'esm',
  metafile: true,
});
for (const file of readdirSync(join(PACKAGE_ROOT, 'dist', 'chunks'))) {
  if (metafile.outputs[`dist/chunks/${file}`] === undefined) rmSync(join(PACKAGE_ROOT, 'dist', 'chunks', file));
}

/**
 * Jest, and programs that call require(), take the library as CommonJS: one file, which the matcher shares, and with the
 * packages in it, as Jest takes its time over each of their many files.
 */
await build({
  ...OPTIONS,
  entryPoints: LIBRARY,
  outExtension: { '.js': '.cjs' },
  sourcemap: false,
  format: 'cjs',
  // There is no import() within Jest.
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': 'here' },
  banner: { js: "const here = require('node:url').pathToFileURL(__filename).href;" },
  plugins: [
    {
      name: 'the matcher shares the library',
      setup: ({ onResolve }) =>
        onResolve({ filter: /^\.\/exports\.js$/ }, () => ({ path: './exports.cjs', external: true })),
    },
  ],
});
