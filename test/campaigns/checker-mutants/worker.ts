import { createRequire } from 'node:module';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { Worker } from 'node:worker_threads';
import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { SWITCH } from './bundle.js';
import { type CollectedTest, collectTests } from './collect-tests.js';

/** A test, and what it does without any mutant. */
export interface MeasuredTest {
  file: string;
  /** The position within its file. */
  index: number;
  title: string;
  /** This includes the loading of its file. */
  ms: number;
  /** How often the test, with the loading of its file, reaches each mutant's site. */
  visits: Uint32Array;
}

export type WorkerRequest =
  | { kind: 'load'; code: string; mutants: number }
  | { kind: 'measure'; file: string; titles: RegExp }
  | { kind: 'try'; mutant: number; tests: Omit<MeasuredTest, 'visits'>[]; maxVisits: number };

/** `failure` names the test that failed. */
export interface WorkerReply {
  tests?: MeasuredTest[];
  failure?: string;
}

/** A mutant loops if a test takes this many times as long as it did without, after an allowance for loading. */
const MAX_SLOWDOWN = 4;
const ALLOWED_MS = 3000;

const require = createRequire(join(PACKAGE_ROOT, 'package.json'));
// A counterexample need not be shrunk, because nobody reads it.
require('fast-check').configureGlobal({ endOnFailure: true });

const watchdog = new Worker(compiledEntry('test/campaigns/checker-mutants/watchdog.ts'));
watchdog.unref();

let evaluate: ReturnType<typeof compileFunction>;
let mutantCount = 0;

// Child process: runs tests on a bundle with mutants.
process.on('message', async (request: WorkerRequest) => process.send!(await handle(request)));

async function handle(request: WorkerRequest): Promise<WorkerReply> {
  if (request.kind === 'measure') return measure(request.file, request.titles);
  if (request.kind === 'try') return tryMutant(request);
  evaluate = compileFunction(request.code, ['exports', 'require', SWITCH]);
  mutantCount = request.mutants;
  return {};
}

/** Evaluates the bundle anew, so that no constant or cache of an earlier mutant remains. Returns a loader of test files. */
function instantiate(isActive: (mutant: number) => boolean): (file: string) => CollectedTest[] {
  const exports = { loaders: {} as Record<string, () => void> };
  evaluate(exports, require, isActive);
  const loaded: Record<string, CollectedTest[]> = {};
  return (file) => (loaded[file] ??= collectTests(exports.loaders[file]));
}

async function measure(file: string, titles: RegExp): Promise<WorkerReply> {
  let visits = new Uint32Array(mutantCount);
  const startOfFile = performance.now();
  const collected = instantiate((mutant) => {
    visits[mutant]++;
    return false;
  })(file);
  const loadingMs = performance.now() - startOfFile;
  const whileLoading = visits;
  const tests: MeasuredTest[] = [];
  for (const [index, { title, run }] of collected.entries()) {
    if (!titles.test(title)) continue;
    visits = whileLoading.slice();
    const start = performance.now();
    try {
      await run();
    } catch (error) {
      return { failure: `${file}: ${title}: ${error}` };
    }
    tests.push({ file, index, title, ms: loadingMs + performance.now() - start, visits });
  }
  return { tests };
}

async function tryMutant({ mutant, tests, maxVisits }: WorkerRequest & { kind: 'try' }): Promise<WorkerReply> {
  let visits = 0;
  const testsOf = instantiate((site) => {
    if (site !== mutant) return false;
    // This ends most endless loops long before the watchdog does.
    if (++visits > maxVisits) throw new Error('the mutant loops');
    return true;
  });
  for (const { file, index, title, ms } of tests) {
    watchdog.postMessage(ALLOWED_MS + MAX_SLOWDOWN * ms);
    try {
      await testsOf(file)[index].run();
    } catch {
      return { failure: `${file}: ${title}` };
    }
  }
  return {};
}
