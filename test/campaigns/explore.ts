import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import type { SeedTally } from '../../src/features/search/explore/tally.js';
import { isReproducible, writeShrunkScenario } from '../../src/features/search/shrink/scenario-file.js';
import { type ShrunkScenario, shrink } from '../../src/features/search/shrink/shrink.js';
import { countPlannedOperations } from '../../src/run/drivers/scenario-driver.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { withSeed } from '../../src/scenario/overrides.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import type { Campaign, CampaignAnalysis } from './campaign.js';
import { expectedRulesOf, referenceScenariosFor, withMutantNodes, withReferenceNodes } from './mutant-catalog.js';
import { mutantSearchCampaign } from './mutant-search.js';
import { inTempDir } from './temp-dir.js';

const MAX_OPERATIONS = 10;
const MAX_FAULTS = 3;
/** These bugs need several elections with a given outcome, and therefore more faults than that. */
const NEEDS_MORE_FAULTS = ['bank/vote-not-persisted', 'bank/earlier-term-committed'];

/**
 * Searches for each mutant in the reference scenarios, like `mutant-search`, and then shrinks a failing run. The shrunk
 * scenario must violate the same rule when run twice in fresh processes, and must not violate it without the bug.
 */
export const exploreCampaign: Campaign = {
  ...mutantSearchCampaign,
  shortCase: { name: 'snapshot-bank/credited-twice', seeds: 2 },
  cases: () => mutantSearchCampaign.cases().filter((name) => !NEEDS_MORE_FAULTS.includes(name)),
  description: `every mutant is found within 1,000 seeds and shrunk to at most ${MAX_OPERATIONS} operations and ${MAX_FAULTS} faults or delays`,
  scenario(name) {
    const all = referenceScenariosFor(name).map((scenario) => withMutantNodes(scenario, name));
    const small = all.filter(isSmall);
    const large = all.filter((scenario) => !isSmall(scenario));
    return (seed) => {
      if (small.length === 0 || large.length === 0) return withSeed(all[seed % all.length]!, seed);
      const round = Math.floor(seed / LARGE_EVERY);
      if (seed % LARGE_EVERY === 0) return withSeed(large[round % large.length]!, seed);
      return withSeed(small[(seed - round) % small.length]!, seed);
    };
  },
  analyze: shrinkFailures,
};

/**
 * One seed in this many goes to a large scenario. Large ones are slow, and a failure in a small one needs little
 * shrinking.
 */
const LARGE_EVERY = 5;

interface Failure {
  rule: string;
  scenario: Scenario;
}

async function shrinkFailures(name: string, tally: SeedTally): Promise<CampaignAnalysis> {
  const startedAt = performance.now();
  let best: (Failure & { shrunk: ShrunkScenario }) | undefined;
  const tried: string[] = [];
  for (const failure of failures(name, tally)) {
    const { rule, scenario } = failure;
    tried.push(`seed ${scenario.seed} of "${scenario.name}" for ${rule}`);
    const shrunk = await shrink(scenario, rule);
    if (shrunk !== undefined && (best === undefined || excessOf(shrunk) < excessOf(best.shrunk)))
      best = { ...failure, shrunk };
    if ((best !== undefined && excessOf(best.shrunk) === 0) || tried.length === MAX_SHRINK_ATTEMPTS) break;
  }
  if (tried.length === 0) return { problems: [], figures: {} };
  if (best === undefined) return { problems: [`${name}: could not be shrunk: ${tried.join(', ')}`], figures: {} };
  const { rule, scenario, shrunk } = best;
  const seconds = (performance.now() - startedAt) / 1000;
  return inTempDir(async (folder) => {
    const file = writeShrunkScenario(shrunk, scenario, folder);
    const confirmed = await isReproducible(file, rule);
    const { operations, faults, originalOperations, runs, summary } = shrunk;
    const referenceAlsoFails = violatedRules(checkInSimulation(withReferenceNodes(openScenario(file))).checks).includes(
      rule,
    );
    return {
      problems: [
        ...(operations > MAX_OPERATIONS ? [`${name}: the shrunk scenario still has ${operations} operations`] : []),
        ...(faults > MAX_FAULTS ? [`${name}: the shrunk scenario still has ${faults} faults and delays`] : []),
        ...(confirmed ? [] : [`${name}: the shrunk scenario does not violate ${rule} in a fresh process`]),
        ...(referenceAlsoFails
          ? [`${name}: the reference implementation also violates ${rule} in the shrunk scenario`]
          : []),
      ],
      figures: {
        scenario: scenario.name,
        seed: scenario.seed,
        rule,
        from: originalOperations,
        operations,
        faults,
        runs,
        seconds,
        confirmed,
        summary,
      },
    };
  });
}

/** Returns by how many operations and faults a shrunk scenario exceeds the limits. */
function excessOf({ operations, faults }: ShrunkScenario): number {
  return Math.max(0, operations - MAX_OPERATIONS) + Math.max(0, faults - MAX_FAULTS);
}

/**
 * Yields runs that violate one of the mutant's rules, best candidates for shrinking first: the small failures that the
 * search recorded, then failures from extra seeds of the small scenarios, then the large recorded failures.
 */
function* failures(name: string, { rules }: SeedTally): Generator<Failure> {
  const recorded = rulesOf(name)
    .flatMap((rule) =>
      (rules[rule]?.seeds ?? []).map((seed) => ({ rule, scenario: exploreCampaign.scenario!(name)(seed) })),
    )
    .sort((a, b) => sizeOf(a.scenario) - sizeOf(b.scenario));
  const small = referenceScenariosFor(name).filter(isSmall);
  if (recorded.length === 0) return;
  yield* recorded.filter(({ scenario }) => isSmall(scenario)).slice(0, MAX_FAILURES_PER_SCENARIO);
  for (const scenario of small.sort((a, b) => sizeOf(a) - sizeOf(b)))
    yield* failuresIn(scenario, name, recorded[0]!.scenario.seed + 1);
  yield* recorded.filter(({ scenario }) => !isSmall(scenario));
}

/**
 * Returns the mutant's expected rules. `progress` rules come last, because a timeout says the least about its cause.
 */
function rulesOf(name: string): string[] {
  const isLiveness = (rule: string): number => Number(rule.startsWith('progress/'));
  return [...expectedRulesOf(name)].sort((a, b) => isLiveness(a) - isLiveness(b));
}

function* failuresIn(scenario: Scenario, name: string, first: number): Generator<Failure> {
  // A random workload varies much more between seeds than fixed steps do, so it gets more seeds.
  const seeds = scenario.workload === undefined ? SEEDS_FOR_STEPS : SEEDS_FOR_WORKLOAD;
  let found = 0;
  for (let seed = first; seed < first + seeds && found < MAX_FAILURES_PER_SCENARIO; seed++) {
    const run = withSeed(withMutantNodes(scenario, name), seed);
    const violated = violatedRules(checkInSimulation(run).checks);
    const rule = rulesOf(name).find((one) => violated.includes(one));
    if (rule === undefined) continue;
    found++;
    yield { rule, scenario: run };
  }
}

function isSmall(scenario: Scenario): boolean {
  return (countPlannedOperations(scenario) ?? Infinity) <= MAX_OPERATIONS;
}

function sizeOf(scenario: Scenario): number {
  return (countPlannedOperations(scenario) ?? Infinity) * scenario.nodes.length;
}

const SEEDS_FOR_STEPS = 4;
const SEEDS_FOR_WORKLOAD = 100;
/** The number of failing runs to try before reporting that a mutant cannot be shrunk enough. */
const MAX_SHRINK_ATTEMPTS = 8;
const MAX_FAILURES_PER_SCENARIO = 5;
