import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { BANK_PROFILES, GROWTH_AXES, writeGrowthScenario } from './growth/axes.js';
import { benchLimits } from './growth/limits.js';
import { measureCommand } from './measure-command.js';

const FACTOR = 10;
const MAX_RATIO = 13;
const COMMANDS = ['run', 'check', 'report'] as const;
const OUTCOMES = ['passing', 'failing'];

interface Cost {
  seconds: number;
  megabytes: number;
}

/** Two measurements of one command differ by up to this share of its start-up, so a smaller cost counts as that. */
const RESOLUTION: Cost = { seconds: 0.25, megabytes: 0.1 };

interface Measurement {
  /** In the order of `COMMANDS`. A scenario that is refused has only the first. */
  costs: Cost[];
  /** The size of the history, or of a scenario that is refused. */
  bytes: number;
}

export interface GrowthOptions {
  only?: string[];
  scale?: number;
}

/** Compares the cost of each bank at two sizes along each axis, and that of exceeding each limit. */
export async function benchGrowth({ only = [], scale = 1 }: GrowthOptions): Promise<void> {
  const choices = [Object.keys(BANK_PROFILES), [...Object.keys(GROWTH_AXES), 'limits'], OUTCOMES];
  const unknown = only.find((word) => !choices.flat().includes(word));
  if (unknown !== undefined) throw new Error(`there is no row "${unknown}". Choose from: ${choices.flat().join(', ')}`);
  const [banks, axes, outcomes] = choices.map((all) => {
    const named = all.filter((word) => only.includes(word));
    return named.length > 0 ? named : all;
  }) as [string[], string[], string[]];
  const measured = axes.filter((axis) => axis !== 'limits');
  let marked = 0;
  if (measured.length > 0) {
    console.log(
      formatRow(['bank', 'axis', 'outcome', 'size', 'history', ...COMMANDS.flatMap((one) => [`${one} CPU`, 'memory'])]),
    );
    for (const bank of banks) marked += await inTempDir((folder) => benchBank(folder, bank, outcomes, measured, scale));
  }
  if (only.length === 0 || only.includes('limits')) marked += await inTempDir(benchLimits);
  console.log(`  rows marked with !: ${marked}`);
  if (marked > 0) process.exitCode = 1;
}

/** Prints a row for each axis, and returns how many exceed the bound. */
function benchBank(
  folder: string,
  bank: string,
  outcomes: readonly string[],
  axes: readonly string[],
  scale: number,
): number {
  const measureStartUp = () => measure(folder, writeGrowthScenario(bank, 'operations', 1, false), 'any');
  // The first command may have to fill the cache of bytecode.
  const startUp = lowerOf(measureStartUp(), measureStartUp());
  let marked = 0;
  for (const axis of axes) {
    const { size: sizeOf, maxSize, isRefused } = GROWTH_AXES[axis]!;
    const size = Math.min(sizeOf(BANK_PROFILES[bank]!) * scale, maxSize / FACTOR);
    for (const outcome of isRefused ? ['refused'] : outcomes) {
      const isFailing = outcome === 'failing';
      const measureAt = (one: number) =>
        measure(folder, writeGrowthScenario(bank, axis, one, isFailing), isRefused ? 2 : Number(isFailing));
      const small = measureAt(size);
      const large = measureAt(size * FACTOR);
      const isMarked = (cells: string[]) => cells.some((cell) => cell.includes('!'));
      let cells = formatRatios(startUp, small, large);
      // Other load on the machine inflates CPU time too, so a mark must show twice.
      if (isMarked(cells))
        cells = formatRatios(startUp, lowerOf(small, measureAt(size)), lowerOf(large, measureAt(size * FACTOR)));
      marked += Number(isMarked(cells));
      const growth = isRefused ? '-' : (large.bytes / small.bytes).toFixed(1);
      console.log(formatRow([bank, axis, outcome, String(size), growth, ...cells]));
    }
  }
  return marked;
}

function lowerOf(one: Measurement, other: Measurement): Measurement {
  const costs = one.costs.map(({ seconds, megabytes }, i) => ({
    seconds: Math.min(seconds, other.costs[i]!.seconds),
    megabytes: Math.min(megabytes, other.costs[i]!.megabytes),
  }));
  return { ...one, costs };
}

/** Returns two cells for each command, each with a ratio and the cost at the larger size. */
function formatRatios(startUp: Measurement, small: Measurement, large: Measurement): string[] {
  const bound = Math.max(MAX_RATIO, large.bytes / small.bytes);
  return large.costs.flatMap((cost, i) =>
    (['seconds', 'megabytes'] as const).map((unit) => {
      const base = startUp.costs[i]![unit];
      const net = (one: Cost) => Math.max(RESOLUTION[unit] * base, one[unit] - base);
      const ratio = net(cost) / net(small.costs[i]!);
      const amount = unit === 'seconds' ? `${cost.seconds.toFixed(1)} s` : `${cost.megabytes.toFixed(0)} MB`;
      return `${ratio.toFixed(1)}${ratio > bound ? '!' : ''} (${amount})`;
    }),
  );
}

/** Takes a scenario through all commands. Throws if the run does not end with `exitCode`, because it then measured something else. */
function measure(folder: string, scenario: string, exitCode: number | 'any'): Measurement {
  const file = join(folder, 'scenario.yaml');
  const out = join(folder, 'runs');
  writeFileSync(file, scenario);
  rmSync(out, { recursive: true, force: true });
  const run = measureCommand(['run', file, '--sim', '--out', out]);
  if (exitCode !== 'any' && run.status !== exitCode)
    throw new Error(
      `${scenario.slice(0, 400)} exited with ${run.status}, not ${exitCode}:\n${run.stdout}${run.stderr}`,
    );
  if (exitCode === 2) return { costs: [run], bytes: scenario.length };
  const history = join(out, readdirSync(out)[0]!, 'history.jsonl');
  const check = measureCommand(['check', history]);
  const report = measureCommand(['report', history, '-o', join(out, 'report.html')]);
  if (check.status !== run.status || report.status !== 0)
    throw new Error(
      `${scenario.slice(0, 400)}: check exited with ${check.status}, and report with ${report.status}:\n${check.stderr}${report.stderr}`,
    );
  return { costs: [run, check, report], bytes: statSync(history).size };
}

const WIDTHS = [14, 11, 8, 5, 8];

function formatRow(cells: readonly string[]): string {
  return `  ${cells.map((cell, i) => cell.padEnd(WIDTHS[i] ?? 14)).join(' ')}`.trimEnd();
}
