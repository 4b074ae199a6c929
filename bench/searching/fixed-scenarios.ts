import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { digestRun } from '../../src/engine/explore/determinism.js';
import { groupByKey } from '../../src/support/collections.js';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { type Program, runTouchstone } from './program.js';

/** The checkouts take turns after this many scenarios. A smaller number would give more weight to the start of a command. */
const BATCH_SIZE = 10;

interface MeasuredRun {
  seconds: number;
  verdict: string;
  digest: string | undefined;
}

/**
 * Runs the scenarios that the other checkout generates for the seeds. Each batch runs here, there and here again, which
 * evens out a drift in the machine's speed, and shows whether the histories repeat.
 */
export function compareFixedScenarios(program: Program, seeds: readonly number[], beside: string | undefined): void {
  const writer = compiledEntry('bench/searching/write-scenarios.ts');
  const args = [beside ?? PACKAGE_ROOT, program.system, program.folder, ...seeds.map(String)];
  execFileSync(process.execPath, [writer, ...args], { env: program.env });
  const [first, other, second]: MeasuredRun[][] = [[], [], []];
  for (let start = 0; start < seeds.length; start += BATCH_SIZE) {
    const files = seeds.slice(start, start + BATCH_SIZE).map((seed) => join(program.folder, `${seed}.yaml`));
    first.push(...runFiles(PACKAGE_ROOT, files, program));
    if (beside !== undefined) other.push(...runFiles(beside, files, program));
    second.push(...runFiles(PACKAGE_ROOT, files, program));
  }
  const differing = seeds.filter((_, i) => first[i].digest === undefined || first[i].digest !== second[i].digest);
  const repeats = differing.length === 0 ? 'all repeated exactly' : `seeds ${differing.join(', ')} DID NOT REPEAT`;
  const own = meanSeconds([...first, ...second]);
  console.log(`    scenarios: ${own.toFixed(2)} CPU s each (${countVerdicts(first)}), ${repeats}`);
  if (beside === undefined) return;
  const ratio = `${(meanSeconds(other) / own).toFixed(2)} times as much`;
  console.log(`       beside: ${meanSeconds(other).toFixed(2)} CPU s each (${countVerdicts(other)}), ${ratio}`);
}

function runFiles(checkout: string, files: readonly string[], program: Program): MeasuredRun[] {
  type Output = { runs: { verdict: string; history?: string }[] };
  const { output, seconds } = runTouchstone<Output>(checkout, ['run', ...files], program);
  return output.runs.map(({ verdict, history }) => ({
    seconds: seconds / files.length,
    verdict,
    digest: history && digestRun(readFileSync(resolve(program.folder, history))),
  }));
}

function meanSeconds(runs: readonly MeasuredRun[]): number {
  return runs.reduce((sum, { seconds }) => sum + seconds, 0) / runs.length;
}

function countVerdicts(runs: readonly MeasuredRun[]): string {
  return [...groupByKey(runs, ({ verdict }) => verdict)]
    .map(([verdict, { length }]) => `${length} ${verdict}`)
    .join(', ');
}
