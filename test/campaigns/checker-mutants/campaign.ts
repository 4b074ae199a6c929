import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { createSeedTally } from '../../../src/features/search/explore/tally.js';
import { sum } from '../../../src/support/numbers.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import {
  listPropertyCheckers,
  listPropertyTests,
  PROPERTY_FOLDERS,
  SHARED_CHECKER_TESTS,
} from '../../support/checkers/named-properties.js';
import { findMutationSites } from '../../support/mutation-sites.js';
import type { Campaign } from '../campaign.js';
import type { SourceMutant } from './bundle.js';
import { type MutantOutcome, type TestSelection, tryMutants } from './try-mutants.js';

const SURVIVED = 'a surviving mutant';
/** Some mutants change no behavior, or only the speed of a search, so survivors are a problem only if there are many. */
const MAX_SURVIVING_SHARE = 1 / 3;
const MIN_SAMPLE = 30;
const COSTLIEST_TESTS = 'test/contracts/checkers/variants.slow.test.ts';
const PROPERTIES = Object.keys(PROPERTY_FOLDERS);

/** A run is one mutant, and it passes if a test fails. The first seed chooses the sample, which more seeds extend. */
export const checkerMutantsCampaign: Campaign = {
  description: 'the tests notice small changes to the checkers of the six named properties',
  seeds: 60,
  defaultJobs: 1,
  shortCase: { test: 'test/campaigns/checker-mutants/try-mutants.slow.test.ts' },
  cases: () => PROPERTIES,
  /** Each property gets its share of the sites. Rounding the running total keeps the sum exact. */
  seedsFor(name, seeds) {
    const counts = PROPERTIES.map((property) => listSourceMutants(property).length);
    const seedsBefore = (position: number) => Math.round((seeds * sum(counts.slice(0, position))) / sum(counts));
    return Math.max(1, seedsBefore(PROPERTIES.indexOf(name) + 1) - seedsBefore(PROPERTIES.indexOf(name)));
  },
  async runRange(property, seed, count) {
    const mutants = shuffleMutants(listSourceMutants(property), seed).slice(0, count);
    const survivors = (await findSurvivors(mutants, selectPropertyTests(property))).map(formatSurvivor);
    // A sample takes minutes.
    process.stderr.write(survivors.map((survivor) => `survives: ${survivor}\n`).join(''));
    const tally = { ...createSeedTally(), runs: mutants.length, pass: mutants.length - survivors.length };
    if (survivors.length > 0)
      tally.rules[SURVIVED] = { runs: survivors.length, seeds: [seed], summary: survivors.join('\n') };
    return tally;
  },
  toleratedRules: () => [SURVIVED],
  findProblems: () => [],
  summarize(tallies) {
    const counted = PROPERTIES.flatMap((property) => tallies.get(property) ?? []);
    const runs = sum(counted.map((tally) => tally.runs));
    const survivors = counted.flatMap(({ rules }) => rules[SURVIVED]?.summary.split('\n') ?? []);
    const heading = `${survivors.length} of ${runs} mutants survive`;
    return {
      figures: { [heading]: Object.fromEntries(survivors.map((survivor) => [survivor, ''])) },
      problems: runs >= MIN_SAMPLE && survivors.length > MAX_SURVIVING_SHARE * runs ? [heading] : [],
    };
  },
};

/** The costliest file need not run at all if the others kill every mutant. */
async function findSurvivors(mutants: readonly SourceMutant[], selections: readonly TestSelection[]) {
  let survivors: MutantOutcome[] = mutants.map((mutant) => ({ mutant, tests: 0, killedBy: undefined }));
  for (const isLast of [false, true]) {
    if (survivors.length === 0) break;
    const round = selections.filter(({ file }) => (file === COSTLIEST_TESTS) === isLast);
    if (round.length === 0) continue;
    const outcomes: MutantOutcome[] = [];
    for await (const outcome of tryMutants(
      PACKAGE_ROOT,
      survivors.map(({ mutant }) => mutant),
      round,
    ))
      outcomes.push({ ...outcome, tests: outcome.tests + survivors[outcomes.length].tests });
    survivors = outcomes.filter(({ killedBy }) => killedBy === undefined);
  }
  return survivors;
}

const mutantsByProperty: Record<string, SourceMutant[]> = {};

function listSourceMutants(property: string): SourceMutant[] {
  const patterns = PROPERTY_FOLDERS[property].map((folder) => `checkers/${folder}/**/*.ts`);
  mutantsByProperty[property] ??= globSync(patterns, { cwd: PACKAGE_ROOT, ignore: '**/*.test.ts' }).flatMap((file) =>
    findMutationSites(readFileSync(join(PACKAGE_ROOT, file), 'utf8'), 'typescript').map((site) => ({ file, ...site })),
  );
  return mutantsByProperty[property];
}

/** A mutant's rank does not depend on other files, so a sample stays the same while tests are added. */
function shuffleMutants(mutants: readonly SourceMutant[], seed: number): SourceMutant[] {
  const rankOf = ({ file, start, to }: SourceMutant) =>
    createHash('sha256').update(`${seed} ${file} ${start} ${to}`).digest().readUIntBE(0, 6);
  return mutants
    .map((mutant) => ({ mutant, rank: rankOf(mutant) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ mutant }) => mutant);
}

function selectPropertyTests(property: string): TestSelection[] {
  const ownTitles = new RegExp(listPropertyCheckers(property).join('|'));
  return listPropertyTests(PACKAGE_ROOT, property).map((file) => ({
    file,
    titles: SHARED_CHECKER_TESTS.includes(file) ? ownTitles : /^/,
  }));
}

function formatSurvivor({ mutant: { file, line, from, to }, tests }: MutantOutcome): string {
  const oneLine = (code: string) => code.replace(/\s+/g, ' ');
  return `${file}:${line}  ${oneLine(from)}  →  ${oneLine(to)}${tests === 0 ? '  (no test reaches it)' : ''}`;
}
