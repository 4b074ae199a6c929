import { type BuildOptions, build } from 'esbuild';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { BUNDLE_ENTRIES, isPresent } from './entry-points.js';
import type { BuiltFile } from './update-dist.js';

/** The time and memory that esbuild needs grow with the square of the number of entry points. */
const MODULES_PER_BUILD = 200;

export async function runEsbuild(options: BuildOptions): Promise<BuiltFile[]> {
  const { outputFiles } = await build({
    absWorkingDir: PACKAGE_ROOT,
    outbase: '.',
    outdir: 'dist',
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    sourcesContent: false,
    logLevel: 'warning',
    ...options,
    write: false,
  });
  return outputFiles;
}

/** Compiles each module by itself, for the benchmarks, campaigns and tools. The package has none of these files. */
export async function compileModules(): Promise<BuiltFile[]> {
  const ignore = ['**/*.test.ts', '**/{node_modules,testdata}/**', ...BUNDLE_ENTRIES];
  const entryPoints = globSync('{src,checkers,bench,test,tools}/**/*.ts', { cwd: PACKAGE_ROOT, ignore });
  const files: BuiltFile[] = [];
  for (let first = 0; first < entryPoints.length; first += MODULES_PER_BUILD)
    files.push(
      ...(await runEsbuild({ entryPoints: entryPoints.slice(first, first + MODULES_PER_BUILD), bundle: false })),
    );
  return files;
}

/** Bundles the Node.js and WASI links. Each entry is one file, because the Node.js link recognizes its own stack frames by their URL. */
export function bundleLinks(): Promise<BuiltFile[]> {
  return runEsbuild({
    entryPoints: [
      'links/node/preload.ts',
      'links/node/host.ts',
      'links/node/adapter/main.ts',
      'links/wasi/main.ts',
      'links/wasi/go/builder.ts',
    ].filter(isPresent),
    outExtension: { '.js': '.mjs' },
  });
}

/** Bundles the timeline script that is embedded in every HTML report, followed by the scripts of the features. */
export function bundleTimeline(): Promise<BuiltFile[]> {
  const ofFeatures = globSync('src/features/*/report/timeline/main.ts', { cwd: PACKAGE_ROOT }).sort();
  const imports = ['src/report/html/timeline/main.ts', ...ofFeatures].map((script) => `import './${script}';`);
  return runEsbuild({
    stdin: { contents: imports.join('\n'), resolveDir: PACKAGE_ROOT },
    entryNames: 'timeline',
    minify: true,
    platform: 'browser',
    target: ['chrome123', 'firefox120', 'safari17.5'],
  });
}
