import type { SeedTally } from '../../src/explore/tally.js';
import { withSeed } from '../../src/scenario/overrides.js';
import type { Campaign } from './campaign.js';
import { allMutantNames, expectedRulesOf, referenceScenariosFor, withMutantNodes } from './mutant-catalog.js';

/**
 * Each mutant is found by at least one of its rules in the reference's own scenarios, which aim at nothing: the seeds
 * go through them in turn. How many seeds it took is the first seed found less the first of all.
 */
export const mutantSearchCampaign: Campaign = {
  description: 'every mutant is found in the scenarios of the reference, within 1,000 seeds',
  seeds: 1_000,
  // Each of a system's scenarios gets its turn.
  minSeeds: 30,
  isSampled: true,
  cases: allMutantNames,
  scenario(name) {
    const scenarios = referenceScenariosFor(name).map((scenario) => withMutantNodes(scenario, name));
    return (seed) => withSeed(scenarios[seed % scenarios.length]!, seed);
  },
  isDone: isFound,
  findProblems: (name, tally) => (isFound(name, tally) ? [] : [`${name}: not found in ${tally.runs} seeds`]),
};

function isFound(name: string, { rules }: SeedTally): boolean {
  return expectedRulesOf(name).some((rule) => rules[rule] !== undefined);
}
