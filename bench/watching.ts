import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { quantile } from './compare-checkouts.js';
import { treeCpuSeconds } from './tree-cpu.js';

const CLI = join(PACKAGE_ROOT, 'dist/src/cli/main.js');
/** The line that the tutorial deletes. */
const QUEUE_CHECK = /^.*if \(!isFirstInQueue.*\n/m;
/** Nobody saves again in the instant of a verdict. */
const PAUSE_MS = 1000;

/** Breaks and repairs the TypeScript starter under `run --watch --sim`, and prints the time from each save to its verdict. */
export async function benchWatching(rounds = 10): Promise<void> {
  const cwd = createTutorialProject();
  const source = join(cwd, 'node.mts');
  const correct = readFileSync(source, 'utf8');
  const args = [CLI, 'run', 'my-scenario.yaml', '--node', 'node node.mts', '--sim', '--watch'];
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'ignore'] });
  const closed = once(child, 'close');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();

  async function expectVerdict(expected: string): Promise<void> {
    for (;;) {
      const { value, done } = await lines.next();
      const verdict = done ? 'no verdict' : /^(PASS|FAIL|UNKNOWN|BROKEN|NOT AS EXPECTED)\b/.exec(value)?.[1];
      if (verdict === expected) return;
      if (verdict !== undefined) throw new Error(`expected ${expected}, but got ${value ?? verdict}`);
    }
  }

  try {
    await expectVerdict('PASS');
    const samples: { verdict: string; elapsed: number; cpu: number }[] = [];
    for (let round = 0; round < 2 * rounds; round++) {
      await setTimeout(PAUSE_MS);
      const verdict = round % 2 === 0 ? 'FAIL' : 'PASS';
      const before = { cpu: treeCpuSeconds(), at: performance.now() };
      // No cache has seen this text.
      writeFileSync(source, `${verdict === 'FAIL' ? correct.replace(QUEUE_CHECK, '') : correct}// ${Date.now()}\n`);
      await expectVerdict(verdict);
      samples.push({ verdict, elapsed: (performance.now() - before.at) / 1000, cpu: treeCpuSeconds() - before.cpu });
    }
    for (const [verdict, own] of Map.groupBy(samples, ({ verdict }) => verdict)) {
      const times = own.map(({ elapsed }) => elapsed);
      const range = `${Math.min(...times).toFixed(2)} to ${Math.max(...times).toFixed(2)}`;
      const cpu = quantile(own.map(({ cpu }) => cpu)).toFixed(2);
      console.log(
        `  from a save to ${verdict}: ${quantile(times).toFixed(2)} s (${range}), ${cpu} CPU s; the aim is 1 s`,
      );
    }
  } finally {
    child.kill('SIGINT');
    await closed;
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Links this checkout into the project, in place of `npm install`. */
function createTutorialProject(): string {
  const folder = mkdtempSync(join(tmpdir(), 'watching-'));
  execFileSync(process.execPath, [CLI, 'init', folder, '--system', 'mutex-ledger', '--language', 'typescript']);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/touchstone'));
  const [, scenario] = /```yaml\n(.*?)```/s.exec(readFileSync(join(PACKAGE_ROOT, 'docs/tutorial.md'), 'utf8'))!;
  writeFileSync(join(folder, 'my-scenario.yaml'), scenario);
  return folder;
}
