import { withSeed } from '../../src/scenario/overrides.js';
import type { Campaign } from './campaign.js';
import { allMutantNames, expectedRulesOf, openMutantScenario, withReferenceNodes } from './mutant-catalog.js';

/** A case in which the reference takes the mutant's place. */
const WITHOUT_BUG = ' put right';

/**
 * Each mutant's own scenario violates exactly the rules that its table names, whatever the seed; without the bug it
 * violates none. It need not pass then: many a scenario asks only for what must be refused.
 */
export const mutantsCampaign: Campaign = {
  description: 'every mutant breaks exactly its rules, and its scenario breaks none without the bug',
  seeds: 100,
  cases: () => allMutantNames().flatMap((mutant) => [mutant, mutant + WITHOUT_BUG]),
  scenario(name) {
    const withBug = openMutantScenario(name.replace(WITHOUT_BUG, ''));
    const scenario = name.endsWith(WITHOUT_BUG) ? withReferenceNodes(withBug) : withBug;
    return (seed) => withSeed(scenario, seed);
  },
  findProblems(name, tally) {
    const { runs, rules, unmet, broken } = tally;
    const expected = name.endsWith(WITHOUT_BUG) ? [] : expectedRulesOf(name);
    const missed = expected.filter((rule) => rules[rule]?.runs !== runs);
    const unexpected = Object.keys(rules).filter((rule) => !expected.includes(rule));
    return [
      ...missed.map((rule) => `${name}: ${rule} was violated in ${rules[rule]?.runs ?? 0} of ${runs} runs only`),
      ...unexpected.map(
        (rule) => `${name}: seed ${rules[rule]!.seeds[0]} violated ${rule}, which its table does not name`,
      ),
      ...Object.values({ ...unmet, ...broken }).map(({ seeds, summary }) => `${name}: seed ${seeds[0]}: ${summary}`),
    ];
  },
};
