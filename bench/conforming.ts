import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { treeCpuSeconds } from './tree-cpu.js';

const BANKS = ['mutex-ledger', 'branch-bank', 'snapshot-bank', 'bank'];

/** Measures a whole `conform --sim` of each small bank's JavaScript example, and optionally that of another built checkout. */
export async function benchConforming(only: readonly string[] | undefined, beside: string | undefined): Promise<void> {
  for (const bank of BANKS.filter((name) => only?.includes(name) ?? true)) {
    const seconds = await measure(PACKAGE_ROOT, bank);
    const other = beside === undefined ? undefined : await measure(resolve(beside), bank);
    const ratio = other === undefined ? '' : `, ${(seconds / other).toFixed(2)} times the other's ${other.toFixed(1)}`;
    console.log(`${bank.padEnd(14)} ${seconds.toFixed(1)} CPU seconds${ratio}`);
  }
}

function measure(checkout: string, bank: string): Promise<number> {
  const node = `node ${join(checkout, 'examples', bank, 'javascript/node.mjs')}`;
  const program = ['--node', node, '--transport', bank === 'bank' ? 'stdio' : 'nats'];
  const args = [join(checkout, 'dist/src/cli/main.js'), 'conform', bank, ...program, '--sim', '--jobs', '1'];
  return inTempDir((cwd) => {
    const before = treeCpuSeconds();
    const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    if (status !== 0) throw new Error(`conform ${bank} exited with ${status} in ${checkout}\n${stdout}`);
    return treeCpuSeconds() - before;
  });
}
