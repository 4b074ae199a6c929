import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { installRelease, type Release } from './real-bugs/releases.js';

/** The arguments of `explore`, relative to this checkout, and the release that they need. */
const SEARCHES: Record<string, { args: string[]; release?: Release }> = {
  etcd: { args: ['examples/databases/etcd/system.yaml', '--sim'] },
  pysyncobj: {
    args: ['examples/libraries/pysyncobj/system.yaml', '--sim'],
    release: { registry: 'pypi', name: 'pysyncobj', version: '0.3.17' },
  },
  sqlite: { args: ['g-set', '--generate', '--node', 'python3 bench/searching/set.py'] },
};

interface SearchingOptions {
  only?: readonly string[];
  beside?: string;
  seed?: number;
  seeds?: number;
}

/** Measures what whole searches of real programs achieve per CPU second, including their pilots and repetitions. */
export async function benchSearching({ only = [], beside, seed = 1, seeds = 20 }: SearchingOptions): Promise<void> {
  const out = mkdtempSync(join(tmpdir(), 'touchstone-bench-'));
  const flags = ['--first-seed', `${seed}`, '--seeds', `${seeds}`, '--no-fail-fast', '--no-shrink', '--jobs', '1'];
  try {
    for (const [name, { args, release }] of Object.entries(SEARCHES)) {
      if (only.length > 0 && !only.includes(name)) continue;
      const env = { ...process.env, ...(release && installRelease(release)) };
      const measure = (checkout: string) => measureSearch(checkout, [...args, ...flags, '--out', out], env);
      const own = measure(PACKAGE_ROOT);
      console.log(`  ${name}: ${own.text}`);
      if (beside === undefined) continue;
      const other = measure(resolve(beside));
      console.log(`    beside: ${other.text}\n    ${(other.seconds / own.seconds).toFixed(2)} times less CPU`);
    }
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

function measureSearch(checkout: string, args: string[], env: NodeJS.ProcessEnv): { seconds: number; text: string } {
  const before = readMachineCpuSeconds();
  const command = [join(checkout, 'dist/src/cli/main.js'), 'explore', ...args, '--json'];
  const { stdout, stderr } = spawnSync(process.execPath, command, { cwd: PACKAGE_ROOT, env, encoding: 'utf8' });
  const seconds = readMachineCpuSeconds() - before;
  const { covered, violated, starved } = JSON.parse(stdout || '{}');
  if (covered === undefined) throw new Error(`the search of ${args[0]} did not run\n${stderr}`);
  const rates = `${(covered.faults / seconds).toFixed(2)} faults and ${(covered.operations / seconds).toFixed(1)} operations`;
  return {
    seconds,
    text: `${seconds.toFixed(0)} CPU s, ${rates} per CPU s, ${violated.length} distinct failures, ${starved} starved seeds`,
  };
}

/**
 * Returns the time for which all cores have been busy, so the machine must be idle otherwise. A search may kill processes
 * without waiting for them, and no parent's account then has their time. See proc_stat(5).
 */
function readMachineCpuSeconds(): number {
  const [user, nice, system] = readFileSync('/proc/stat', 'latin1').split(/\s+/, 4).slice(1).map(Number);
  return (user! + nice! + system!) / 100;
}
