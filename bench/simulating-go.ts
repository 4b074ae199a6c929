import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { SIMULATION_V8_FLAGS } from '../src/support/processes/v8-flags.js';
import { measureProgramRuns } from './simulating-programs.js';

/** `baseline` is a Node.js node for the same scenario. It sends other messages, so the ratio is not that of the languages. */
const CASES = [
  {
    name: 'broadcast',
    scenario: 'maelstrom/3c-broadcast',
    command: goRunCommand('maelstrom/go', '.', 'broadcast'),
    baseline: 'examples/maelstrom/broadcast.mjs',
    runs: 16,
  },
  {
    name: 'hashicorp-bank',
    scenario: 'bank/reference-random-faults',
    command: goRunCommand('go-raft', './hashicorp-bank'),
    baseline: 'bench/finding/raft-bank.mjs',
    runs: 10,
  },
  {
    name: 'etcd-kv',
    scenario: 'lin-kv/reference-lin-kv-partitions',
    command: goRunCommand('go-raft', './etcd-kv'),
    baseline: 'examples/maelstrom/lin-kv.mjs',
    runs: 10,
  },
];

const ROUNDS = 3;

/**
 * Compares unchanged Go programs under WASI with Node.js nodes and with the native link.
 * The unit is runs per CPU second, counting all
 * processes. Warm-up runs are excluded, and with them the build and the start of pooled processes.
 */
export async function benchSimulatingGo({ only = [] }: { only?: readonly string[] }): Promise<void> {
  if (process.platform !== 'linux') return console.log('  skipped: it reads the CPU time of processes from /proc');
  if (!isGoInstalled()) return console.log('  skipped: go is not on PATH');
  for (const { name, scenario, command, baseline, runs } of CASES) {
    if (only.length > 0 && !only.includes(name)) continue;
    const file = join(PACKAGE_ROOT, 'scenarios', `${scenario}.yaml`);
    const measure = (command: string[], simulator?: 'native') =>
      measureProgramRuns({ file, command, transport: 'stdio', host: 'sim', simulator, runs }, SIMULATION_V8_FLAGS);
    const go = await measure(command);
    const node = await measure([process.execPath, join(PACKAGE_ROOT, baseline)]);
    console.log(
      `  ${scenario}, ${name}: ${go.runsPerCpuSecond.toFixed(2)} runs per CPU second ` +
        `(${Math.round(100 * go.ownShare)}% in Touchstone), ${node.runsPerCpuSecond.toFixed(1)} with ${baseline}: ` +
        `${(go.runsPerCpuSecond / node.runsPerCpuSecond).toFixed(2)} times as many`,
    );
    if (process.arch !== 'x64') continue;
    // Alternating rounds keep a change in the machine's speed out of the ratio.
    const ratios: number[] = [];
    for (let round = 0; round < ROUNDS; round++)
      ratios.push((await measure(command, 'native')).runsPerCpuSecond / (await measure(command)).runsPerCpuSecond);
    console.log(
      `    under the native link: ${ratios.map((ratio) => ratio.toFixed(2)).join(', ')} times as many as under WASI`,
    );
  }
}

export function isGoInstalled(): boolean {
  return spawnSync('go', ['version']).status === 0;
}

/** Returns the command that runs a package of a module under examples/. */
export function goRunCommand(module: string, ...words: string[]): string[] {
  return ['go', 'run', '-C', join(PACKAGE_ROOT, 'examples', module), ...words];
}
