import { randomInt } from 'node:crypto';
import { Command, InvalidArgumentError } from 'commander';
import type { SeedTally } from '../../src/explore/tally.js';
import type { CampaignAnalysis } from './campaign.js';
import { parseIntegerOption } from './integer-option.js';
import { CAMPAIGNS } from './registry.js';
import { currentCommit, writeResults } from './results.js';
import { analyzeCampaignCases, runCampaignSeeds } from './run-parallel.js';

/** Cases of a campaign that takes a sample when a share of it is run. */
const SAMPLED_CASES = 12;

/**
 * `npm run campaign -- NAME`: the full counts from a random first seed, written with seeds, counts, violated rules
 * and commit to bench/results/NAME.json. Exit 0: everything as it should be; 1: something was not.
 */
const program = new Command('npm run campaign --')
  .argument('<name>', `one of: ${Object.keys(CAMPAIGNS).join(', ')}`, checkName)
  .option('--first-seed <n>', 'first seed (random unless given)', parseIntegerOption)
  .option('--seeds <n>', 'seeds for each case', parseIntegerOption)
  .option('--percent <n>', 'that share of the full counts, for CI', Number)
  .option('--only <text>', 'only cases with this in their names; writes no file')
  .option('--dry', 'write no file')
  .action(run);
await program.parseAsync();

interface Options {
  firstSeed?: number;
  seeds?: number;
  percent?: number;
  only?: string;
  dry?: boolean;
}

async function run(name: string, options: Options): Promise<void> {
  const campaign = CAMPAIGNS[name]!;
  const firstSeed = options.firstSeed ?? randomInt(2 ** 31);
  const scaledSeeds = Math.ceil((campaign.seeds * (options.percent ?? 100)) / 100);
  const seeds = options.seeds ?? Math.max(scaledSeeds, campaign.minSeeds ?? 1);
  const isPartial = (options.percent ?? 100) < 100;
  const all = campaign.cases().filter((name) => name.includes(options.only ?? ''));
  if (all.length === 0) program.error(`no case of ${name} has ${options.only} in its name`);
  const step = isPartial && campaign.isSampled ? Math.ceil(all.length / SAMPLED_CASES) : 1;
  const cases = all.filter((_, i) => i % step === 0);
  process.stderr.write(
    `${name}: ${campaign.description}\n${cases.length} cases, ${seeds} seeds each from ${firstSeed} on\n`,
  );
  const commit = currentCommit();
  const startedAt = performance.now();
  const tallies = await runCampaignSeeds(name, cases, firstSeed, seeds, (runs) => {
    if (process.stderr.isTTY) process.stderr.write(`\r${runs} of ${cases.length * seeds} runs `);
  });
  const seconds = (performance.now() - startedAt) / 1000;
  const analyses =
    campaign.analyze === undefined ? new Map<string, CampaignAnalysis>() : await analyzeCampaignCases(name, tallies);
  const summary = campaign.summarize?.(tallies);
  const problems = [...tallies].flatMap(([name, tally]) => [
    ...problemsOf(campaign, name, tally),
    ...(analyses.get(name)?.problems ?? []),
  ]);
  problems.push(...(summary?.problems ?? []));
  for (const [name, tally] of tallies) {
    const figures = Object.entries(analyses.get(name)?.figures ?? {}).map(([label, value]) => `${label} ${value}`);
    process.stdout.write(`${formatCase(name, tally)}\n${figures.length === 0 ? '' : `  ${figures.join(', ')}\n`}`);
  }
  for (const [label, figure] of Object.entries(summary?.figures ?? {}))
    process.stdout.write(`\n${label}\n${formatTable(figure as Record<string, unknown>)}`);
  const runs = [...tallies.values()].reduce((sum, tally) => sum + tally.runs, 0);
  const rate = runs / seconds;
  process.stdout.write(`\n${runs} runs in ${seconds.toFixed(1)} s, ${rate.toFixed(0)} a second\n`);
  for (const problem of problems) process.stdout.write(`NOT AS IT SHOULD BE: ${problem}\n`);
  if (options.dry !== true && options.only === undefined) {
    const results = { campaign: name, commit: commit, firstSeed, seeds, seconds, problems };
    const cases = [...tallies].map(([name, tally]) => [name, { ...tally, analyze: analyses.get(name)?.figures }]);
    writeResults(name, {
      ...results,
      ...(summary && { summarize: summary.figures }),
      cases: Object.fromEntries(cases),
    });
  }
  process.exitCode = problems.length === 0 ? 0 : 1;
}

function problemsOf(campaign: (typeof CAMPAIGNS)[string], name: string, tally: SeedTally): string[] {
  return tally.runs === 0 ? [`${name}: not a single run`] : campaign.findProblems(name, tally);
}

function formatCase(name: string, tally: SeedTally): string {
  const { runs, pass, unknown } = tally;
  const rules = Object.entries(tally.rules).map(([rule, finding]) => `${rule} ${finding.runs}`);
  const firstFail = Object.values(tally.rules).reduce((min, { seeds }) => Math.min(min, seeds[0]!), Infinity);
  const unknowns = unknown === 0 ? '' : `, ${unknown} unknown`;
  const first = firstFail === Infinity ? '' : `, first at seed ${firstFail}`;
  return `${name}: ${pass} of ${runs} pass${unknowns}${first}${rules.length === 0 ? '' : `: ${rules.join(', ')}`}`;
}

function formatTable(figure: Record<string, unknown>): string {
  return Object.entries(figure)
    .map(([label, value]) => `  ${label.padEnd(58)} ${String(value).padStart(10)}\n`)
    .join('');
}

function checkName(name: string): string {
  if (Object.hasOwn(CAMPAIGNS, name)) return name;
  throw new InvalidArgumentError(`campaigns are ${Object.keys(CAMPAIGNS).join(', ')}`);
}
