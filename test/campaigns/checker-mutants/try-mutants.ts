import { type ChildProcess, fork } from 'node:child_process';
import { sum } from '../../../src/support/numbers.js';
import { compiledEntry } from '../../../src/support/package-root.js';
import { bundleWithMutants, type SourceMutant } from './bundle.js';
import type { MeasuredTest, WorkerReply, WorkerRequest } from './worker.js';

/**
 * All mutants are compiled into one bundle, each behind a switch, so no file is written. One run with every switch off measures
 * each test and records the sites that it reaches. A mutant then gets only the tests that reach it, the cheapest first, until
 * one fails.
 */

export interface TestSelection {
  file: string;
  /** Only the tests with such a title run. */
  titles: RegExp;
}

export interface MutantOutcome {
  mutant: SourceMutant;
  /** The number of tests that reach the mutant. */
  tests: number;
  /** The test that failed, or `a crash or an endless loop`. It is undefined if the mutant survived. */
  killedBy: string | undefined;
}

/** A mutant loops if its site runs this many times as often as it did without, after an allowance for short tests. */
const MAX_VISIT_RATIO = 100;
const ALLOWED_VISITS = 100_000;

/** Yields the outcome of each mutant, using one core. Throws if a test fails without a mutant. */
export async function* tryMutants(
  root: string,
  mutants: readonly SourceMutant[],
  selections: readonly TestSelection[],
): AsyncGenerator<MutantOutcome> {
  const files = selections.map(({ file }) => file);
  const worker = createWorker(await bundleWithMutants(root, files, mutants), mutants.length);
  try {
    const measured: MeasuredTest[] = [];
    for (const selection of selections) {
      const { tests, failure } = await worker.ask({ kind: 'measure', ...selection });
      if (tests === undefined) throw new Error(`${selection.file} fails without a mutant: ${failure}`);
      measured.push(...tests);
    }
    measured.sort((a, b) => a.ms - b.ms);
    for (const [index, mutant] of mutants.entries()) {
      const reaching = measured.filter(({ visits }) => visits[index] > 0);
      const tests = reaching.map(({ visits: _, ...test }) => test);
      const maxVisits = ALLOWED_VISITS + MAX_VISIT_RATIO * sum(reaching.map(({ visits }) => visits[index]));
      const { failure } = await worker.ask({ kind: 'try', mutant: index, tests, maxVisits });
      yield { mutant, tests: tests.length, killedBy: failure };
    }
  } finally {
    worker.stop();
  }
}

/** A child process that is replaced after it crashes or its watchdog kills it. */
function createWorker(code: string, mutants: number) {
  let child: ChildProcess | undefined;
  function stop(): void {
    child?.kill('SIGKILL');
    child = undefined;
  }
  async function ask(request: WorkerRequest): Promise<WorkerReply> {
    if (child === undefined) {
      child = fork(compiledEntry('test/campaigns/checker-mutants/worker.ts'), {
        // A mutant must never rewrite a golden file.
        env: { ...process.env, UPDATE_GOLDEN: undefined },
        execArgv: ['--single-threaded-gc'],
        serialization: 'advanced',
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      });
      const { failure } = await ask({ kind: 'load', code, mutants });
      if (failure !== undefined) throw new Error(`cannot load the tests: ${failure}`);
    }
    const asked = child;
    return new Promise((resolve) => {
      function finish(reply: WorkerReply): void {
        asked.removeAllListeners('message').removeAllListeners('exit');
        resolve(reply);
      }
      asked.on('message', finish).on('exit', () => {
        child = undefined;
        finish({ failure: 'a crash or an endless loop' });
      });
      asked.send(request);
    });
  }
  return { ask, stop };
}
