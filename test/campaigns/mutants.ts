import { withSeed } from '../../src/scenario/overrides.js';
import type { Campaign } from './campaign.js';
import { allMutantNames, expectedRulesOf, openMutantScenario, withReferenceNodes } from './mutant-catalog.js';

/** The suffix of a case that runs the mutant's scenario with the reference implementation. */
const WITHOUT_BUG = ' without the bug';

/**
 * On every seed, a mutant's own scenario must violate exactly the mutant's expected rules. Without the bug it must violate
 * none. It need not pass, because many scenarios only request transfers that must be refused.
 */
export const mutantsCampaign: Campaign = {
  description: 'every mutant violates exactly its expected rules, and its scenario violates none without the bug',
  seeds: 100,
  shortCase: { name: 'snapshot-bank/credited-twice', seeds: 1 },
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
      ...missed.map((rule) => `${name}: ${rule} was violated in only ${rules[rule]?.runs ?? 0} of ${runs} runs`),
      ...unexpected.map(
        (rule) => `${name}: seed ${rules[rule]!.seeds[0]} violated ${rule}, which is not an expected rule`,
      ),
      ...Object.values({ ...unmet, ...broken }).map(({ seeds, summary }) => `${name}: seed ${seeds[0]}: ${summary}`),
    ];
  },
};
