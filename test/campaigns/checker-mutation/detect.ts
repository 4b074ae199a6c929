import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { build, type Metafile, type Plugin } from 'esbuild';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { mutantCompiles } from './compile.js';
import type { SourceMutation } from './sample.js';

/** Several times what all the tests need. A run that exceeds it is assumed to be in an infinite loop. */
const CPU_SECONDS = 120;
const MEGABYTES = 2000;

/** One test result, as reported by mini-jest.ts. */
interface TestReport {
  name: string;
  outcome: 'passed' | 'failed';
  ms: number;
}

/**
 * Returns what detects a mutation, or undefined if it survives. Throws if the same test or compilation also fails without
 * the mutation, because every mutation would then count as detected.
 */
export async function detectMutation(mutation: SourceMutation): Promise<'tests' | 'compiler' | undefined> {
  const { file } = mutation;
  const tests = await testsImporting(file);
  const name =
    (await firstFailure(await bundleText(tests, mutation))) ?? (mutantCompiles(mutation) ? undefined : COMPILER);
  if (name === undefined) return undefined;
  const passesUnmutated =
    knownToPass.has(name) ||
    (name === COMPILER
      ? mutantCompiles({ file, text: readFileSync(join(PACKAGE_ROOT, file), 'utf8') })
      : (await firstFailure(await bundleText(tests), name === ABNORMAL_EXIT ? undefined : name)) === undefined);
  if (!passesUnmutated) throw new Error(`"${name}" fails even without a mutation`);
  knownToPass.add(name);
  return name === COMPILER ? 'compiler' : 'tests';
}

/** Pseudo test names for a compile error, and for a test process that crashes or is killed. */
const COMPILER = 'compilation';
const ABNORMAL_EXIT = 'the test process';

/** Tests that are known to pass without a mutation. */
const knownToPass = new Set<string>();
/** Tests that were slow in an earlier run. They run last. */
const slow = new Set<string>();
const SLOW_MS = 300;

let graph: Metafile['inputs'] | undefined;
const TEST_FOLDERS = ['checkers', 'test/contracts/checkers'];

/**
 * Returns the tests that import a file directly or indirectly, nearest first. No other test can detect a mutation in
 * it.
 */
async function testsImporting(file: string): Promise<string[]> {
  const tests = TEST_FOLDERS.flatMap((folder) =>
    readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `${folder}/${name}`),
  );
  graph ??= (await bundle(tests)).metafile.inputs;
  const proximity = (test: string): number => (file.startsWith(`${dirname(test)}/`) ? dirname(test).length : 0);
  return tests.filter((test) => reachedFrom(test, graph!).has(file)).sort((a, b) => proximity(b) - proximity(a));
}

function reachedFrom(start: string, inputs: Metafile['inputs']): Set<string> {
  const reached = new Set([start]);
  for (const file of reached) for (const { path } of inputs[file]?.imports ?? []) reached.add(path);
  return reached;
}

async function bundleText(tests: readonly string[], mutation?: SourceMutation): Promise<string> {
  return (await bundle(tests, mutation)).outputFiles[0]!.text;
}

/** Bundles the tests and the mutation in memory, so that the source files on disk are never modified. */
function bundle(tests: readonly string[], mutation?: SourceMutation) {
  const imports = tests.map((test) => `import './${test}';`).join('\n');
  // The folder below checkers/ is named after its checker. Tests that mention that name run first.
  const subject = mutation?.file.split(/[/.]/)[1] ?? '';
  const order = `${JSON.stringify(subject)}, ${JSON.stringify([...slow])}`;
  const contents = `import { runDeclaredTests } from './test/campaigns/checker-mutation/mini-jest.ts';\n${imports}\nawait runDeclaredTests(${order}, process.argv[2]);`;
  return build({
    stdin: { contents, resolveDir: PACKAGE_ROOT, loader: 'ts' },
    absWorkingDir: PACKAGE_ROOT,
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    // The bundled code finds the package root from its own URL.
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(join(PACKAGE_ROOT, 'checkers', 'all.js')).href) },
    plugins: mutation === undefined ? [] : [mutationPlugin(mutation)],
  });
}

function mutationPlugin({ file, text }: SourceMutation): Plugin {
  const filter = new RegExp(`/${file.replaceAll('.', '\\.')}$`);
  return { name: 'mutation', setup: ({ onLoad }) => onLoad({ filter }, () => ({ contents: text, loader: 'ts' })) };
}

/** Returns the name of the first failing test, `ABNORMAL_EXIT` if the process dies, or undefined if all tests pass. */
async function firstFailure(code: string, only?: string): Promise<string | undefined> {
  // The limit is on CPU time, so a busy machine does not cause false timeouts.
  const command = `ulimit -t ${CPU_SECONDS}; exec "$0" --input-type=module --max-old-space-size=${MEGABYTES} - "$@"`;
  const child = spawn('sh', ['-c', command, process.execPath, ...(only === undefined ? [] : [only])], {
    cwd: PACKAGE_ROOT,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  child.stdin.end(code);
  const exitCode = new Promise<number | null>((resolve) => child.on('close', resolve));
  let failed: string | undefined;
  for await (const line of createInterface({ input: child.stdout })) {
    const { name, outcome, ms } = JSON.parse(line) as TestReport;
    if (ms > SLOW_MS) slow.add(name);
    if (outcome === 'failed') failed = name;
  }
  return failed ?? ((await exitCode) === 0 ? undefined : ABNORMAL_EXIT);
}
