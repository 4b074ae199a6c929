import { listViolatedRules, type SeedTally, tallyRun } from '../../../src/features/search/explore/tally.js';
import { chooseRuleToShrink } from '../../../src/features/search/session/shrink-failures.js';
import { shrinkToFile } from '../../../src/features/search/shrink/scenario-file.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand, withSeed } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import type { Campaign, CampaignAnalysis } from '../campaign.js';
import { requireAllPass } from '../require-all-pass.js';
import { inTempDir } from '../temp-dir.js';
import { type PlantedBugCase, readPlantedBugCases } from './tables.js';

/**
 * Measures `conform` on nodes other than the reference implementations: the Python examples, each with one planted bug.
 * Requires python3 with nats-py.
 */
export const plantedBugsCampaign: Campaign = {
  description: 'each bug planted in a Python example fails its scenario of conform, and the correct example passes it',
  seeds: 3,
  shortCase: { name: 'snapshot-bank/bug/collect-returns-live-balance in reference-money-in-flight', seeds: 1 },
  cases: () => [...readPlantedBugCases().keys()],
  runSeed: (name) => (seed) => inTempDir((out) => run(readPlantedBugCases().get(name)!, seed, out)),
  findProblems(name, tally) {
    if (readPlantedBugCases().get(name)!.bug === undefined) return requireAllPass(name, tally);
    const failed = tally.counts?.failed ?? 0;
    return failed === tally.runs ? [] : [`${name}: only ${failed} of ${tally.runs} runs caught the bug`];
  },
};

/** The same bugs in the simulator, on as many seeds as `conform --sim` tries. Each violation is also shrunk. */
export const simulatedPlantedBugsCampaign: Campaign = {
  description: 'each planted bug fails its scenario of conform --sim and is shrunk, and the correct example passes',
  // The time limit decides how far a failure is shrunk.
  seeds: 5,
  shortCase: { name: 'snapshot-bank/correct in reference-money-in-flight', seeds: 1 },
  cases: plantedBugsCampaign.cases,
  scenario: (name) => (seed) => scenarioOf(readPlantedBugCases().get(name)!, seed),
  findProblems(name, tally) {
    if (readPlantedBugCases().get(name)!.bug === undefined) return requireAllPass(name, tally);
    const isCaught = Object.keys({ ...tally.rules, ...tally.unmet }).length > 0;
    const broken = Object.keys(tally.broken).map((why) => `${name}: a run broke: ${why}`);
    return isCaught ? broken : [`${name}: none of ${tally.runs} runs caught the bug`, ...broken];
  },
  analyze: shrinkFirstViolation,
};

/** Shorter than the command's default, because there are many cases. */
const SHRINK_TIMEOUT_MS = 30_000;

/** A bug that only fails a step's expectation has no violation to shrink. */
async function shrinkFirstViolation(name: string, { rules }: SeedTally): Promise<CampaignAnalysis> {
  const plantedCase = readPlantedBugCases().get(name)!;
  const rule = chooseRuleToShrink(scenarioOf(plantedCase, 1), listViolatedRules({ rules }));
  if (plantedCase.bug === undefined || rule === undefined) return { problems: [], figures: {} };
  const failures = rules[rule]!.seeds.map((seed) => scenarioOf(plantedCase, seed));
  return inTempDir(async (folder) => {
    const file = await shrinkToFile(failures, rule, folder, { timeoutMs: SHRINK_TIMEOUT_MS });
    if ('problem' in file) return { problems: [`${name}: ${rule} was not shrunk: ${file.problem}`], figures: { rule } };
    const { originalOperations: from, operations, faults, runs, timedOut } = file.shrunk;
    const correctNode = commandOf({ ...plantedCase, bug: '' });
    const { verdict, because } = checkInSimulation(withNodeCommand(openScenario(file.path), correctNode)).verdict;
    return {
      problems: verdict === 'pass' ? [] : [`${name}: the correct node does not pass the shrunk scenario: ${because}`],
      figures: { rule, from, operations, faults, runs, timedOut },
    };
  });
}

async function run(plantedCase: PlantedBugCase, seed: number, out: string): Promise<SeedTally> {
  const result = await runScenario(scenarioOf(plantedCase, seed), { host: { kind: 'nats', broker: 'embedded' }, out });
  // An undecided or broken run does not pass either, but it does not show the bug.
  const hasFailed = result.broken === undefined && (result.verdict.verdict === 'fail' || result.unmet.length > 0);
  const tally = tallyRun(result);
  // As in `conform`, an unmet expectation fails the scenario even if the checkers are undecided.
  for (const finding of Object.values(tally.unmet).slice(0, 1)) tally.rules['unmet expectation'] = finding;
  return { ...tally, ...(hasFailed && { unknown: 0, undecided: {} }), counts: { failed: Number(hasFailed) } };
}

function scenarioOf(plantedCase: PlantedBugCase, seed: number): Scenario {
  return withNodeCommand(withSeed(openScenario(plantedCase.scenarioFile), seed), commandOf(plantedCase));
}

function commandOf({ system, nodeFile, bug = '' }: PlantedBugCase): string[] {
  return ['env', `BUG=${bug}`, 'python3', nodeFile, system];
}
