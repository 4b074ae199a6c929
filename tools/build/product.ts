import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runEsbuild } from './bundle.js';
import {
  CHILD_ENTRY,
  COMMAND_ENTRY,
  FEATURE_LIST,
  LIBRARY_ENTRIES,
  NODE_ENTRY,
  STANDALONE_ENTRIES,
  WORKER_ENTRIES,
} from './entry-points.js';
import type { BuiltFile } from './update-dist.js';

const require = createRequire(import.meta.url);

/**
 * The command line, its workers and the library share dist/bundle.cjs, in which a module runs when it is first imported. Their
 * files in dist/src only call it. It is CommonJS, because Jest and V8's code cache need that, and it is not minified, so that
 * stack traces name our functions.
 */
export async function bundleProduct(): Promise<BuiltFile[]> {
  const loaders = [COMMAND_ENTRY, ...WORKER_ENTRIES, ...LIBRARY_ENTRIES].map((entry) => {
    const features = entry === CHILD_ENTRY ? '' : `require('./${FEATURE_LIST}');`;
    return `'${entry}'() { ${features} return require('./${entry}'); }`;
  });
  const files = await Promise.all([
    runEsbuild({
      ...COMMONJS_BUNDLE,
      stdin: { contents: `module.exports = { ${loaders.join(', ')} };`, resolveDir: PACKAGE_ROOT },
      entryNames: 'bundle',
      sourcemap: 'external',
      // Its ES module loads a second copy of picomatch from disk.
      alias: { tinyglobby: require.resolve('tinyglobby') },
      plugins: [EXTERNAL_IMPORT_FILE, FIXED_BUILTINS],
    }).then((built) => built.map(escapeNonAscii)),
    runEsbuild({
      ...COMMONJS,
      entryPoints: ['src/support/start-bundle.ts', 'src/support/import-file.ts'],
      entryNames: '[name]',
    }),
    runEsbuild({
      entryPoints: STANDALONE_ENTRIES,
      chunkNames: 'chunks/[name]-[hash]',
      splitting: true,
      packages: 'external',
    }),
    // The portable simulator replaces the package `nats`, so it must stay outside. It also caches compiled CommonJS.
    runEsbuild({ ...COMMONJS_BUNDLE, entryPoints: { node: NODE_ENTRY }, packages: 'external' }),
    ...[...LIBRARY_ENTRIES, NODE_ENTRY].map(createModuleFile),
  ]);
  const programs = [COMMAND_ENTRY, ...WORKER_ENTRIES].map(createProgramFile);
  return [...files.flat(), ...programs, ...LIBRARY_ENTRIES.map(createLibraryFile), createNodeLibraryFile()];
}

const COMMONJS: BuildOptions = { format: 'cjs', outExtension: { '.js': '.cjs' } };

const COMMONJS_BUNDLE: BuildOptions = {
  ...COMMONJS,
  supported: { 'dynamic-import': false },
  // A computed import must use `importNatively`.
  logOverride: { 'unsupported-dynamic-import': 'error' },
  define: { 'import.meta.url': 'bundleUrl' },
  banner: { js: "'use strict'; const bundleUrl = require('node:url').pathToFileURL(__filename).href;" },
};

const EXTERNAL_IMPORT_FILE: Plugin = {
  name: 'external import-file',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/import-file\.js$/ }, () => ({ path: './import-file.cjs', external: true })),
};

/**
 * Reads the exports of a built-in module once, as an ES module does. The hosted link replaces many of them while a node runs, and
 * the simulator's code that the node calls must keep the originals.
 */
const FIXED_BUILTINS: Plugin = {
  name: 'fixed built-ins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => {
      const names = Object.keys(require(path)).sort();
      const exports = names.map((name) => `export const ${name} = /* @__PURE__ */ Reflect.get(builtin, '${name}');`);
      return { contents: `const builtin = require('${path}'); export default builtin; ${exports.join('')}` };
    });
  },
};

/**
 * One wide character doubles the source in memory, and the time to load it. esbuild leaves them only in comments, regular expressions
 * and `String.raw`, which may therefore have them only in a pattern, where the escape means the same.
 */
function escapeNonAscii({ path, contents }: BuiltFile): BuiltFile {
  const escapeUnit = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return {
    path,
    contents: Buffer.from(contents)
      .toString()
      .replace(/[\u0080-\uffff]/g, escapeUnit),
  };
}

const pathToDist = (entry: string) => relative(dirname(compiledEntry(entry)), join(PACKAGE_ROOT, 'dist'));

function createProgramFile(entry: string): BuiltFile {
  const start = entry === COMMAND_ENTRY ? 'startCommand' : 'startWorker';
  const dist = pathToDist(entry);
  const contents = `#!/usr/bin/env node
import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
require('${dist}/start-bundle.cjs').${start}(require.resolve('${dist}/bundle.cjs'), '${entry}');
`;
  return { path: compiledEntry(entry), contents };
}

const commonJsPath = (entry: string) => compiledEntry(entry).replace(/js$/, 'cjs');

/** The library uses a plain `require`, so that Jest runs it in the test's own realm. */
function createLibraryFile(entry: string): BuiltFile {
  // Without the variable, Node.js would scan the whole bundle for exported names.
  const contents = `const bundle = require('${pathToDist(entry)}/bundle.cjs');\nmodule.exports = bundle['${entry}']();\n`;
  return { path: commonJsPath(entry), contents };
}

/** An `import` scans only this file for exported names. A scan of the bundle would slow the start of every node. */
function createNodeLibraryFile(): BuiltFile {
  const contents = `const bundle = require('${pathToDist(NODE_ENTRY)}/node.cjs');\nmodule.exports = bundle;\n`;
  return { path: commonJsPath(NODE_ENTRY), contents };
}

/** Returns the ES module that exports what an entry's CommonJS file does. */
async function createModuleFile(entry: string): Promise<BuiltFile> {
  const entryPoints = [join(PACKAGE_ROOT, entry)];
  const { metafile } = await build({
    entryPoints,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    metafile: true,
    write: false,
  });
  const names = Object.values(metafile.outputs)[0]!.exports.join(', ');
  const contents = `import library from './${basename(commonJsPath(entry))}';\nexport const { ${names} } = library;\n`;
  return { path: compiledEntry(entry), contents };
}
