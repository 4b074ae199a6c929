import { spawnSync } from 'node:child_process';
import { PACKAGE_ROOT } from '../src/support/package-root.js';

const TARGET_MS = 50;

/** `serve` loads `nats` only when it connects, so the last row imports both, as a node on NATS does. */
const ROWS = { nothing: [], 'touchstone/node': ['touchstone/node'], nats: ['nats'], both: ['touchstone/node', 'nats'] };

/** Compares the CPU time of processes that only import these packages. The rows take turns, so that noise affects all alike. */
export async function benchNodeLibrary(rounds = 21): Promise<void> {
  const samples = Object.fromEntries(Object.keys(ROWS).map((name) => [name, [] as number[]]));
  for (let round = 0; round < rounds; round++)
    for (const [name, packages] of Object.entries(ROWS)) samples[name]!.push(measureImports(packages));
  const median = (name: string) => samples[name]!.toSorted((a, b) => a - b)[Math.floor(rounds / 2)]!;
  for (const name of Object.keys(ROWS)) console.log(`import ${name.padEnd(16)} ${median(name).toFixed(0)} ms of CPU`);
  const added = median('both') - median('nats');
  console.log(`touchstone/node adds ${added.toFixed(0)} ms to nats (target: at most ${TARGET_MS})`);
  if (added > TARGET_MS) process.exitCode = 1;
}

function measureImports(packages: readonly string[]): number {
  const imports = packages.map((name) => `import '${name}';`).join('');
  const script = `${imports} const { user, system } = process.cpuUsage(); console.log((user + system) / 1000);`;
  const options = { cwd: PACKAGE_ROOT, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], options);
  if (status !== 0) throw new Error(`cannot import ${packages.join(' and ')}:\n${stderr}`);
  return Number(stdout);
}
