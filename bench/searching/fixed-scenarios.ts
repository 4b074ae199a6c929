import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { SIMULATION_V8_FLAGS } from '../../src/support/processes/v8-flags.js';
import { measureNode, type Program } from './program.js';

interface SimulatedFile {
  verdict: string;
  digest: string;
  /** Whether a member started from a snapshot. */
  isRestored: boolean;
}

/** Measures the scenarios that the other checkout generates for the seeds. */
export function compareFixedScenarios(program: Program, seeds: readonly number[], beside: string | undefined): void {
  const writer = compiledEntry('bench/searching/write-scenarios.ts');
  const args = [beside ?? PACKAGE_ROOT, program.system, program.folder, ...seeds.map(String)];
  execFileSync(process.execPath, [writer, ...args], { env: program.env });
  compareScenarioFiles(program, seeds, beside);
}

/** Measures runs as short as the shrinker's last candidates, in which start-ups cost the most. */
export function compareShortScenarios(program: Program, seeds: readonly number[], beside: string | undefined): void {
  const scenario = { system: program.system, stalls: 'off', workload: { clients: 2, operations: 10 } };
  for (const seed of seeds) writeFileSync(join(program.folder, `${seed}.yaml`), JSON.stringify({ ...scenario, seed }));
  console.log('    with 10 operations and no faults');
  compareScenarioFiles(program, seeds, beside);
}

/**
 * Simulates each seed's file: here as a search does, then in the other checkout, and then here without snapshots, as `run`
 * does. That also shows whether the histories repeat.
 */
function compareScenarioFiles(program: Program, seeds: readonly number[], beside: string | undefined): void {
  const files = seeds.map((seed) => join(program.folder, `${seed}.yaml`));

  function simulate(checkout: string, mode: 'snapshots' | 'plain') {
    const script = compiledEntry('bench/searching/simulate-files.ts');
    const command = [...SIMULATION_V8_FLAGS, script, checkout, mode, ...files];
    const { output: runs, seconds } = measureNode<SimulatedFile[]>(command, program);
    const verdicts = [...Map.groupBy(runs, ({ verdict }) => verdict)].map(([name, { length }]) => `${length} ${name}`);
    return { runs, seconds, text: `${(seconds / files.length).toFixed(2)} CPU s each (${verdicts.join(', ')})` };
  }

  const own = simulate(PACKAGE_ROOT, 'snapshots');
  const other = beside === undefined ? undefined : simulate(beside, 'plain');
  const plain = simulate(PACKAGE_ROOT, 'plain');
  const differing = seeds.filter((_, i) => own.runs[i].digest !== plain.runs[i].digest);
  const repeats = differing.length === 0 ? 'all repeated exactly' : `seeds ${differing.join(', ')} DID NOT REPEAT`;
  console.log(`    scenarios: ${own.text}\n        plain: ${plain.text}, ${repeats}`);
  const restored = own.runs.filter(({ isRestored }) => isRestored).length;
  const gain = (plain.seconds / own.seconds).toFixed(2);
  console.log(`    snapshots: used in ${restored} of ${files.length} runs, ${gain} times the runs per CPU second`);
  if (other === undefined) return;
  const [ratio, plainRatio] = [own, plain].map(({ seconds }) => (other.seconds / seconds).toFixed(2));
  console.log(`       beside: ${other.text}, ${ratio} times as much, and ${plainRatio} times as much as plain`);
}
