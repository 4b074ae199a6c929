import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSeedTally, type SeedTally } from '../../../src/features/search/explore/tally.js';
import { planRanges } from '../../../src/features/workers/seeds/range-plan.js';
import { startCliProcess } from '../../support/cli/cli-process.js';
import type { Campaign } from '../campaign.js';
import { inTempDir } from '../temp-dir.js';
import { exploreWithFaults } from './explore-with-faults.js';

const REFERENCE = 'mutex-ledger/reference-contention';
const PLANTED_BUG = 'planted bug';

/** Only some seeds make two requests tie, so the tally depends on every range being counted exactly once. */
const PLANTED_SCENARIO = {
  scenario: 'occasional ties between requests',
  system: 'mutex-ledger',
  nodes: { count: 3, run: { mutant: 'tie-by-arrival' } },
  workload: { clients: 3, operations: 24, mix: { transfer: 1 }, amount: [1, 2], think: { exponential: '2s' } },
  network: { delay: { exponential: '3ms' } },
};
const MAX_PLANTED_SEEDS = 2000;
const MAX_SHRUNK_OPERATIONS = 10;

/** A job can outrun its faults if the machine stalls this process. It is then repeated, and must be correct each time. */
const MAX_ATTEMPTS = 4;
/** With fewer seeds, a range takes less time than a fault, so the job would end before the later faults. It gets only the first. */
const MIN_SEEDS_FOR_EVERY_FAULT = 1000;

/** The parts of `explore --json` that the campaign reads. */
interface ExploreDocument {
  runs: number;
  passed: number;
  covered: { events: number };
  shrunk: { path: string; rule: string; operations: number }[];
}

export const distributedCampaign: Campaign = {
  description:
    'explore --workers prints the document of one process while workers, a clustered server and the coordinator are killed',
  seeds: 20_000,
  seedsFor: (name, seeds) => (name === PLANTED_BUG ? Math.min(seeds, MAX_PLANTED_SEEDS) : seeds),
  shortCase: { name: 'mutex-ledger/reference-contention', seeds: 100 },
  cases: () => [REFERENCE, PLANTED_BUG],
  runRange: (name, first, count) => inTempDir((folder) => runCase(name, first, count, folder)),
  findProblems: (name, { broken }) => Object.keys(broken).map((problem) => `${name}: ${problem}`),
  summarize: (tallies) => ({
    problems: [],
    figures: Object.fromEntries([...tallies].map(([name, { counts = {} }]) => [name, counts])),
  }),
};

async function runCase(name: string, first: number, count: number, folder: string): Promise<SeedTally> {
  const out = join(folder, 'runs');
  const args = ['explore', name, '--first-seed', String(first), '--seeds', String(count), '--out', out, '--json'];
  if (name === PLANTED_BUG) {
    args[1] = join(folder, 'planted.yaml');
    writeFileSync(args[1], JSON.stringify(PLANTED_SCENARIO));
    args.push('--shrink', '--shrink-timeout', '5m');
  }
  const local = await startCliProcess([...args, '--jobs', '1']).ended;
  if (local.out === '') throw new Error(`touchstone explore exited with code ${local.code}:\n${local.err}`);
  const document = JSON.parse(local.out) as ExploreDocument;
  const tally = { ...createSeedTally(), runs: document.runs, pass: document.passed };
  const problems = document.runs === count ? [] : [`only ${document.runs} of ${count} seeds ran`];
  const plan = planRanges({ firstSeed: first, seeds: count }, 'builtIn', document.covered.events / count);

  const hasEveryFault = count >= MIN_SEEDS_FOR_EVERY_FAULT;
  for (let attempts = 1; problems.length === 0; attempts++) {
    // Both commands write to the same folder, so that their documents name the same files.
    rmSync(out, { recursive: true, force: true });
    const { ended, faults, ...run } = await exploreWithFaults(args, plan, hasEveryFault);
    tally.counts = { ...faults, attempts };
    problems.push(...run.problems);
    const difference = findDifference(ended.out, local.out);
    if (ended.code !== local.code) problems.push(`the exit code is ${ended.code}, not ${local.code}:\n${ended.err}`);
    if (difference !== undefined) problems.push(difference);
    const missed = Object.entries(faults).flatMap(([fault, times]) => (times === 0 ? fault : []));
    if (hasEveryFault ? missed.length === 0 : faults['worker kills'] > 0) break;
    if (attempts === MAX_ATTEMPTS) problems.push(`there were no ${missed.join(' or ')} during the job`);
  }

  if (name === PLANTED_BUG) problems.push(...(await checkShrunkBug(document)));
  else if (document.passed < document.runs) problems.push(`only ${document.passed} of ${document.runs} seeds passed`);
  for (const summary of problems) tally.broken[summary] = { runs: 1, seeds: [first], summary };
  return tally;
}

/** Compares the text of two documents, except for the elapsed time. */
function findDifference(actual: string, expected: string): string | undefined {
  const toLines = (text: string) => text.replace(/^ {2}"seconds": .*$/m, '').split('\n');
  const ours = toLines(actual);
  const theirs = toLines(expected);
  for (let i = 0; i < Math.max(ours.length, theirs.length); i++)
    if (ours[i] !== theirs[i]) return `line ${i + 1} of --json is "${ours[i]}", but "${theirs[i]}" in one process`;
  return undefined;
}

/** Runs the scenario that the last coordinator wrote. */
async function checkShrunkBug({ shrunk: [shrunk] }: ExploreDocument): Promise<string[]> {
  if (shrunk === undefined) return ['the bug was not found and shrunk'];
  const { path, rule, operations } = shrunk;
  if (operations > MAX_SHRUNK_OPERATIONS) return [`the shrunk scenario still has ${operations} operations`];
  const { code, out, err } = await startCliProcess(['run', path, '--out', join(path, '../again')]).ended;
  return code === 0 && out.includes(rule) ? [] : [`the shrunk scenario does not violate ${rule}:\n${out}${err}`];
}
