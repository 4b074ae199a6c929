import '../../src/features/index.js';
import { randomInt } from 'node:crypto';
import { Command, InvalidArgumentError } from 'commander';
import type { SeedTally } from '../../src/features/search/explore/tally.js';
import type { CampaignAnalysis } from './campaign.js';
import { parseIntegerOption } from './integer-option.js';
import { CAMPAIGNS } from './registry.js';
import { currentCommit, writeResults } from './results.js';
import { analyzeCampaignCases, runCampaignSeeds } from './run-parallel.js';

/**
 * `npm run campaign -- NAME` runs a campaign, starting at a random seed. It writes the seeds, counts, violated rules and
 * commit to bench/results/NAME.json. Exits with 0 if the campaign found no problems, and with 1 otherwise.
 */
const program = new Command('npm run campaign --')
  .argument('<name>', 'one of the campaigns below', resolveName)
  .option('--first-seed <n>', 'first seed (default: random)', parseIntegerOption)
  .option('--seeds <n>', 'number of seeds per case', parseIntegerOption)
  .option('--only <text>', 'run only the cases whose name contains this text; implies --dry')
  .option('--jobs <n>', 'number of worker processes (default: one per core)', parseIntegerOption)
  .option('--sim', 'run the simulated variant of the campaign, NAME-sim')
  .option('--dry', 'do not write a results file')
  .addHelpText('after', describeCampaigns)
  .action(run);
await program.parseAsync();

interface Options {
  firstSeed?: number;
  seeds?: number;
  only?: string;
  jobs?: number;
  sim?: boolean;
  dry?: boolean;
}

async function run(given: string, options: Options): Promise<void> {
  const name = options.sim === true ? `${given}-sim` : given;
  if (!Object.hasOwn(CAMPAIGNS, name)) program.error(`campaign ${given} has no --sim variant`);
  const campaign = CAMPAIGNS[name]!;
  const firstSeed = options.firstSeed ?? randomInt(2 ** 31);
  const seeds = options.seeds ?? campaign.seeds;
  const cases = campaign.cases().filter((name) => name.includes(options.only ?? ''));
  if (cases.length === 0) program.error(`campaign ${name} has no case whose name contains "${options.only}"`);
  const planned = cases.reduce((sum, one) => sum + (campaign.seedsFor?.(one, seeds) ?? seeds), 0);
  process.stderr.write(
    `${name}: ${campaign.description}\n${cases.length} cases, up to ${seeds} seeds each, starting at seed ${firstSeed}\n`,
  );
  const commit = currentCommit();
  const startedAt = performance.now();
  const jobs = options.jobs ?? campaign.defaultJobs;
  const tallies = await runCampaignSeeds(name, cases, firstSeed, seeds, jobs, (runs) => {
    if (process.stderr.isTTY) process.stderr.write(`\r${runs} of ${planned} runs `);
  });
  const seconds = (performance.now() - startedAt) / 1000;
  const analyses =
    campaign.analyze === undefined
      ? new Map<string, CampaignAnalysis>()
      : await analyzeCampaignCases(name, tallies, jobs);
  const summary = campaign.summarize?.(tallies);
  const problems = [...tallies].flatMap(([name, tally]) => [
    ...problemsOf(campaign, name, tally),
    ...(analyses.get(name)?.problems ?? []),
  ]);
  problems.push(...(summary?.problems ?? []));
  for (const [name, tally] of tallies) {
    const figures = Object.entries(analyses.get(name)?.figures ?? {}).map(([label, value]) => `${label} ${value}`);
    process.stdout.write(
      `${formatCase(name, tally, campaign.toleratedRules?.(name) ?? [])}\n${figures.length === 0 ? '' : `  ${figures.join(', ')}\n`}`,
    );
  }
  for (const [label, figure] of Object.entries(summary?.figures ?? {}))
    process.stdout.write(`\n${label}\n${formatTable(figure as Record<string, unknown>)}`);
  const runs = [...tallies.values()].reduce((sum, tally) => sum + tally.runs, 0);
  const rate = runs / seconds;
  process.stdout.write(`\n${runs} runs in ${seconds.toFixed(1)} s (${rate.toFixed(0)} per second)\n`);
  for (const problem of problems) process.stdout.write(`PROBLEM: ${problem}\n`);
  if (options.dry !== true && options.only === undefined) {
    const results = { campaign: name, commit, firstSeed, seeds, seconds, problems };
    const cases = [...tallies].map(([name, tally]) => [name, { ...tally, study: analyses.get(name)?.figures }]);
    writeResults(name, {
      ...results,
      ...(summary && { whole: summary.figures }),
      cases: Object.fromEntries(cases),
    });
  }
  process.exitCode = problems.length === 0 ? 0 : 1;
}

function problemsOf(campaign: (typeof CAMPAIGNS)[string], name: string, tally: SeedTally): string[] {
  return tally.runs === 0 ? [`${name}: no seeds were run`] : campaign.findProblems(name, tally);
}

function formatCase(name: string, tally: SeedTally, tolerated: readonly string[]): string {
  const { runs, pass, unknown } = tally;
  const violated = Object.entries(tally.rules).filter(([rule]) => !tolerated.includes(rule));
  const notes = tolerated.flatMap((rule) =>
    rule in tally.rules ? `, ${tally.rules[rule]!.runs} with ${rule} (expected in this case)` : [],
  );
  const rules = violated.map(([rule, finding]) => `${rule} ${finding.runs}`);
  const firstFail = violated.reduce((min, [, { seeds }]) => Math.min(min, seeds[0]!), Infinity);
  const unknowns = unknown === 0 ? '' : `, ${unknown} unknown`;
  const first = firstFail === Infinity ? '' : `, first violation at seed ${firstFail}`;
  return `${name}: ${pass} of ${runs} pass${unknowns}${notes.join('')}${first}${rules.length === 0 ? '' : `: ${rules.join(', ')}`}`;
}

function formatTable(figure: Record<string, unknown>): string {
  return Object.entries(figure)
    .map(([label, value]) => `  ${label.padEnd(58)} ${String(value).padStart(10)}\n`)
    .join('');
}

function describeCampaigns(): string {
  const lines = Object.entries(CAMPAIGNS).map(([name, { description }]) => `  ${name.padEnd(20)} ${description}`);
  return `\nCampaigns:\n${lines.join('\n')}`;
}

function resolveName(name: string): string {
  if (Object.hasOwn(CAMPAIGNS, name)) return name;
  throw new InvalidArgumentError(`Choose from: ${Object.keys(CAMPAIGNS).join(', ')}`);
}
