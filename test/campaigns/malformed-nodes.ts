import { createSeedTally } from '../../src/features/search/explore/tally.js';
import {
  findMalformationProblems,
  formatMalformation,
  listMalformations,
  MALFORMED_SCENARIOS,
} from '../support/run/malformed-nodes.js';
import type { Campaign } from './campaign.js';

/** Each seed tries one malformation, so that consecutive seeds cover all of them. */
export const malformedNodesCampaign: Campaign = {
  description: 'a correct bank with one malformed field causes no internal error, and violates only protocol rules',
  seeds: 2000,
  shortCase: { name: 'snapshot-bank', seeds: 2 },
  cases: () => Object.keys(MALFORMED_SCENARIOS),
  runSeed: (system) => (seed) => {
    const schedule = Math.floor(seed / SEEDS_PER_SCHEDULE);
    const all = listMalformations(system, schedule);
    const malformation = all[seed % all.length];
    const problems = findMalformationProblems(system, schedule, malformation);
    const found = { runs: 1, seeds: [seed], summary: formatMalformation(malformation) };
    const rules = Object.fromEntries(problems.map((problem) => [problem, found]));
    return { ...createSeedTally(), runs: 1, pass: problems.length === 0 ? 1 : 0, rules };
  },
  findProblems: (_, { rules }) =>
    Object.entries(rules).map(([problem, { seeds, summary }]) => `${problem}: seed ${seeds[0]}: ${summary}`),
};

/** More than the number of malformations of any system. */
const SEEDS_PER_SCHEDULE = 1000;
