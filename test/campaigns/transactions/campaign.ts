import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import {
  DATABASE_PROFILES,
  type DatabaseProfile,
  type DatabaseProfileName,
  levelViolatedBy,
} from '../../generators/transactions/databases/profiles.js';
import { DEFAULT_GENERATOR_PLAN } from '../../generators/transactions/generate.js';
import type { DataModel } from '../../generators/transactions/log.js';
import type { Campaign } from '../campaign.js';
import { compareWithBruteForce, TINY_HISTORIES_PER_SEED } from './against-brute-force.js';
import { compareDataModels, compareWithHiddenVersions } from './compare-models.js';
import { summarizeTransactionCoverage } from './coverage.js';
import { checkFormatRoundTrip } from './formats.js';
import { checkSearchPuzzles } from './search-puzzles.js';
import { checkSimulatedDatabase } from './simulated-databases.js';

const MODELS: readonly DataModel[] = ['append', 'register', 'versioned'];
const PROFILE_NAMES = Object.keys(DATABASE_PROFILES) as DatabaseProfileName[];
/** With at least this many seeds, each database must have violated the level that it does not guarantee. */
const MIN_SEEDS_FOR_COVERAGE = 200;

const CASES: Readonly<Record<string, (seed: number) => SeedTally>> = {
  ...Object.fromEntries(
    MODELS.map((model) => [`brute-force ${model}`, (seed: number) => compareWithBruteForce(seed, model)]),
  ),
  ...Object.fromEntries(
    PROFILE_NAMES.flatMap((name) =>
      ((DATABASE_PROFILES[name] as DatabaseProfile).models ?? MODELS).map((model) => [
        `${name} ${model}`,
        (seed: number) => checkSimulatedDatabase(seed, name, model),
      ]),
    ),
  ),
  'data models': compareDataModels,
  'versions hidden': compareWithHiddenVersions,
  'puzzles append': (seed) => checkSearchPuzzles(seed, 'append'),
  'puzzles register': (seed) => checkSearchPuzzles(seed, 'register'),
  formats: (seed) =>
    checkFormatRoundTrip({
      ...DEFAULT_GENERATOR_PLAN,
      profile: PROFILE_NAMES[seed % PROFILE_NAMES.length]!,
      model: MODELS[seed % MODELS.length]!,
      seed,
    }),
};

/**
 * Tests the serializability checker against brute force and against simulated databases with known guarantees, and
 * compares its algorithms with each other. The verifier must accept every certificate and reject tampered copies of it.
 */
export const transactionsCampaign: Campaign = {
  description: `every level matches brute force on ${TINY_HISTORIES_PER_SEED * MODELS.length} tiny histories per seed, accepts correct databases, and proves its verdicts`,
  seeds: 1000,
  shortCase: { name: 'long-fork append', seeds: 1 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => CASES[name]!,
  findProblems(name, { runs, rules, broken: problems, undecided }) {
    const [profile, model] = name.split(' ') as [DatabaseProfileName, DataModel];
    const failures = Object.entries(problems).map(
      ([category, { runs, seeds, summary }]) => `${name}: ${category} in ${runs} seeds, first ${seeds[0]}: ${summary}`,
    );
    const mustViolate = Object.hasOwn(DATABASE_PROFILES, profile) && levelViolatedBy(profile, model) !== null;
    if (mustViolate && runs >= MIN_SEEDS_FOR_COVERAGE && Object.keys(rules).length === 0)
      failures.push(`${name}: none of ${runs} seeds produced the expected violation`);
    const undecidedRuns = Object.values(undecided).reduce((sum, { runs }) => sum + runs, 0);
    // A brute-force seed has many histories, so one undecided level per seed is tolerated.
    if (undecidedRuns > runs / (name.startsWith('brute-force') ? 1 : 4))
      failures.push(`${name}: undecided in ${undecidedRuns} of ${runs} seeds`);
    return failures;
  },
  summarize: (tallies) => summarizeTransactionCoverage(tallies, MIN_SEEDS_FOR_COVERAGE),
};
