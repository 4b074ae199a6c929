import { planResharding } from '../../src/banks/reshard/plan.js';
import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { bruteForceOptimum, findPlanFlaws } from '../support/reshard/brute-force.js';
import { randomPlannerCase } from '../support/reshard/problems.js';
import type { Campaign } from './campaign.js';

const FLAWED = 'planner/flawed';
const SUBOPTIMAL = 'planner/suboptimal';
const MAX_SUBOPTIMAL_SHARE = 0.05;
const MAX_BRUTE_FORCE_ACCOUNTS = 12;

const CASES: Readonly<Record<string, { accounts: number; isLimited: boolean }>> = {
  tiny: { accounts: MAX_BRUTE_FORCE_ACCOUNTS, isLimited: false },
  'tiny-with-limits': { accounts: MAX_BRUTE_FORCE_ACCOUNTS, isLimited: true },
  'large-with-limits': { accounts: 1000, isLimited: true },
};

/** Plans random problems. Every plan must keep its guarantees, and tiny ones are compared with a brute-force search. */
export const reshardPlannerCampaign: Campaign = {
  description: 'every resharding plan keeps its constraints, and 95% of those for up to 12 accounts are optimal',
  seeds: 10_000,
  seedsFor: (name, seeds) => (CASES[name].accounts > MAX_BRUTE_FORCE_ACCOUNTS ? Math.ceil(seeds / 20) : seeds),
  shortCase: { name: 'tiny-with-limits', seeds: 5 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => {
    const { accounts, isLimited } = CASES[name];
    const given = randomPlannerCase(seed, accounts, isLimited);
    const plan = planResharding(given.problem, given.options);
    const flaws = findPlanFlaws(given, plan);
    const cost = plan.cutAfter + (given.options.minGain ?? 0) * plan.moves.length;
    const optimum = accounts > MAX_BRUTE_FORCE_ACCOUNTS ? cost : bruteForceOptimum(given).cost;
    const tally = createSeedTally();
    tally.runs = 1;
    if (flaws.length > 0 || cost < optimum) {
      const summary = `not true: ${flaws.join('; ') || 'the brute-force optimum is a lower bound'}`;
      tally.rules[FLAWED] = { runs: 1, seeds: [seed], summary };
      tally.firstNonPass = { seed, because: summary };
    } else if (cost > optimum)
      tally.rules[SUBOPTIMAL] = { runs: 1, seeds: [seed], summary: `the cost is ${cost}, and the optimum ${optimum}` };
    else tally.pass = 1;
    return tally;
  },
  toleratedRules: () => [SUBOPTIMAL],
  findProblems(name, { rules, runs }) {
    const { [FLAWED]: flawed, [SUBOPTIMAL]: suboptimal } = rules;
    if (flawed !== undefined) return [`${name}: seed ${flawed.seeds[0]}: ${flawed.summary}`];
    if (suboptimal === undefined || suboptimal.runs <= MAX_SUBOPTIMAL_SHARE * runs) return [];
    return [`${name}: ${suboptimal.runs} of ${runs} plans are not optimal, such as seed ${suboptimal.seeds[0]}`];
  },
};
