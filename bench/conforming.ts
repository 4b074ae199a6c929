import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { treeCpuSeconds } from './tree-cpu.js';

const BANKS = ['mutex-ledger', 'branch-bank', 'snapshot-bank', 'bank', 'paxos-bank', 'shard-bank'];
const LANGUAGES = ['typescript', 'python', 'go'];

/**
 * Measures a whole `conform --sim` of each bank's starters, and optionally that of another built checkout. `only` may name banks
 * and languages.
 */
export async function benchConforming(only: readonly string[] = [], beside: string | undefined): Promise<void> {
  const unknown = only.find((name) => ![...BANKS, ...LANGUAGES].includes(name));
  if (unknown !== undefined)
    throw new Error(`--only ${unknown}: expected one of ${[...BANKS, ...LANGUAGES].join(', ')}`);
  const select = (names: string[]) =>
    names.some((name) => only.includes(name)) ? names.filter((name) => only.includes(name)) : names;
  for (const language of select(LANGUAGES))
    for (const bank of select(BANKS)) {
      const seconds = await measure(PACKAGE_ROOT, bank, language);
      const other = beside === undefined ? undefined : await measure(resolve(beside), bank, language);
      const ratio =
        other === undefined ? '' : `, ${(seconds / other).toFixed(2)} times the other's ${other.toFixed(1)}`;
      console.log(`${language.padEnd(11)} ${bank.padEnd(14)} ${seconds.toFixed(1).padStart(6)} CPU seconds${ratio}`);
    }
}

/** Runs the checkout's own starter, with the command that its `init` suggests. */
function measure(checkout: string, bank: string, language: string): Promise<number> {
  return inTempDir((cwd) => {
    function touchstone(args: string): string {
      const main = join(checkout, 'dist/src/cli/main.js');
      const shell = ['-c', `"$0" "$1" ${args}`, process.execPath, main];
      const { status, stdout, stderr } = spawnSync('sh', shell, { cwd, encoding: 'utf8', maxBuffer: Infinity });
      if (status !== 0) throw new Error(`${args} exited with ${status} in ${checkout}\n${stdout}${stderr}`);
      return stdout;
    }
    const [conform] = / conform .* --sim$/m.exec(touchstone(`init . --system ${bank} --language ${language}`))!;
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(checkout, join(cwd, 'node_modules/touchstone'));
    // One scenario fills the caches of the compilers.
    touchstone(`${conform} --first 1`);
    const before = treeCpuSeconds();
    touchstone(conform);
    return treeCpuSeconds() - before;
  });
}
