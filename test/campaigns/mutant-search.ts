import type { SeedTally } from '../../src/features/search/explore/tally.js';
import { withSeed } from '../../src/scenario/overrides.js';
import type { Campaign } from './campaign.js';
import { allMutantNames, expectedRulesOf, referenceScenariosFor, withMutantNodes } from './mutant-catalog.js';

/**
 * Checks that each mutant violates at least one of its expected rules in the reference scenarios, which do not target any
 * bug. Consecutive seeds cycle through the scenarios. The number of seeds needed is the first failing seed minus the
 * campaign's first seed.
 */
export const mutantSearchCampaign: Campaign = {
  description: 'every mutant is found in the reference scenarios within 1,000 seeds',
  seeds: 1_000,
  shortCase: { name: 'snapshot-bank/credited-twice', seeds: 10 },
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
