import { readFileSync, writeFileSync } from 'node:fs';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { type Program, runTouchstone } from './program.js';

/** A line that count-runs.cjs writes. */
interface CountedRun {
  title: string;
  seed: number;
  operations: number;
  successes: number;
  faults: number;
}

interface SearchOutput {
  /** The title of the pilot runs. */
  scenario: string;
  runs: number;
  starved: number;
  covered: { operations: number };
  violated: { rule: string }[];
}

/** Measures what a search achieves per CPU second, including its pilots and repetitions. */
export function compareSearches(program: Program, seeds: readonly number[], beside: string | undefined): void {
  const own = measureSearch(PACKAGE_ROOT, program, seeds);
  console.log(`       search: ${own.text}`);
  if (beside === undefined) return;
  const other = measureSearch(beside, program, seeds);
  console.log(`       beside: ${other.text}`);
  const ratios = Object.entries(own.rates).map(([name, rate]) =>
    other.rates[name] === 0 ? `no ratio of ${name}` : `${(rate / other.rates[name]).toFixed(2)} times the ${name}`,
  );
  console.log(`               ${ratios.join(', ')}`);
}

function measureSearch(checkout: string, program: Program, seeds: readonly number[]) {
  writeFileSync(program.runsFile, '');
  const flags = ['--first-seed', `${seeds[0]}`, '--seeds', `${seeds.length}`, '--no-fail-fast', '--no-shrink'];
  const { output, seconds } = runTouchstone<SearchOutput>(checkout, ['explore', program.system, ...flags], program);
  const lines = readFileSync(program.runsFile, 'utf8').split('\n').slice(0, -1);
  const counted = lines.map((line): CountedRun => JSON.parse(line)).filter(({ title }) => title !== output.scenario);
  // Later runs of a seed only confirm or explain the first.
  const runs = seeds.flatMap((seed) => counted.find((run) => run.seed === seed) ?? []);
  const sum = (key: 'operations' | 'successes' | 'faults') => runs.reduce((total, run) => total + run[key], 0);
  const counts = { faults: sum('faults'), successes: sum('successes'), failures: output.violated.length };
  const rates: Record<string, number> = Object.fromEntries(
    Object.entries(counts).map(([name, count]) => [name, count / seconds]),
  );
  const parts = [
    `${seconds.toFixed(0)} CPU s`,
    ...Object.entries(counts).map(([name, count]) => `${count} ${name} (${rates[name].toPrecision(3)} per CPU s)`),
    `${output.starved} of ${output.runs} seeds starved`,
  ];
  if (sum('operations') !== output.covered.operations)
    parts.push(`MISCOUNTED: ${sum('operations')} operations, but the search reports ${output.covered.operations}`);
  return { rates, text: parts.join(', ') };
}
