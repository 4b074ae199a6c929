import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { build, type Metafile, type Plugin } from 'esbuild';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { mutantCompiles } from './compile.js';
import type { SourceMutation } from './sample.js';

/** Several times what all tests need: whoever takes more is in a loop that does not end. */
const CPU_SECONDS = 120;
const MEGABYTES = 2000;

/** What a test came to, as the stand-in for Jest reports it. */
interface TestReport {
  name: string;
  outcome: 'passed' | 'failed';
  ms: number;
}

/** Who notices that the checkers are broken so. Throws if he objects to them as they are, too: that would make every break noticed. */
export async function detectMutation(mutation: SourceMutation): Promise<'tests' | 'compiler' | 'nobody'> {
  const { file } = mutation;
  const tests = await testsImporting(file);
  const name =
    (await firstFailure(await bundleText(tests, mutation))) ?? (mutantCompiles(mutation) ? undefined : COMPILER);
  if (name === undefined) return 'nobody';
  const passesUnmutated =
    knownToPass.has(name) ||
    (name === COMPILER
      ? mutantCompiles({ file, text: readFileSync(join(PACKAGE_ROOT, file), 'utf8') })
      : (await firstFailure(await bundleText(tests), name === ABNORMAL_EXIT ? undefined : name)) === undefined);
  if (!passesUnmutated) throw new Error(`"${name}" fails although nothing is broken`);
  knownToPass.add(name);
  return name === COMPILER ? 'compiler' : 'tests';
}

const COMPILER = 'the compiler';
const ABNORMAL_EXIT = 'the tests come to their end';

/** Tests that are known to pass when nothing is broken. */
const knownToPass = new Set<string>();
/** Tests that took long when they last ran: they come last. */
const slow = new Set<string>();
const SLOW_MS = 300;

let graph: Metafile['inputs'] | undefined;

/** Only a test that imports a file, be it by way of others, can notice that it is broken. The nearest come first. */
async function testsImporting(file: string): Promise<string[]> {
  const tests = readdirSync(join(PACKAGE_ROOT, 'checkers'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `checkers/${name}`);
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

/** All in one text, which is never written down: whoever works on the checkers meanwhile finds them as they were. */
function bundle(tests: readonly string[], mutation?: SourceMutation) {
  const imports = tests.map((test) => `import './${test}';`).join('\n');
  // The folder of what a checker stands on bears its name.
  const subject = mutation?.file.split(/[/.]/)[1] ?? '';
  const order = `${JSON.stringify(subject)}, ${JSON.stringify([...slow])}`;
  const contents = `import { runTests } from './bench/breaks/stand-in.ts';\n${imports}\nawait runTests(${order}, process.argv[2]);`;
  return build({
    stdin: { contents, resolveDir: PACKAGE_ROOT, loader: 'ts' },
    absWorkingDir: PACKAGE_ROOT,
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    // By its own place a file finds the folder of the package.
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(join(PACKAGE_ROOT, 'checkers', 'all.js')).href) },
    plugins: mutation === undefined ? [] : [mutationPlugin(mutation)],
  });
}

function mutationPlugin({ file, text }: SourceMutation): Plugin {
  const filter = new RegExp(`/${file.replaceAll('.', '\\.')}$`);
  return { name: 'break', setup: ({ onLoad }) => onLoad({ filter }, () => ({ contents: text, loader: 'ts' })) };
}

/** The name of the first test that fails, or what ended the tests before their end. */
async function firstFailure(code: string, only?: string): Promise<string | undefined> {
  // Processor time does not pass faster on a busy machine, as a clock's does.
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
