import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { checkCorruptedHistory } from '../support/checkers/corrupted-histories.js';
import type { Campaign } from './campaign.js';

const CASE_NAME = 'corrupted histories';

/** Fuzzes the checkers by corrupting one body field of a test history for each seed. */
export const corruptedHistoriesCampaign: Campaign = {
  description: 'every checker returns a verdict with valid witnesses, whatever the message bodies contain',
  seeds: 1000,
  shortCase: { name: 'corrupted histories', seeds: 1 },
  cases: () => [CASE_NAME],
  runSeed: () => (seed) => {
    const { invalidWitnesses } = checkCorruptedHistory(seed);
    const tally = { ...createSeedTally(), runs: 1, pass: invalidWitnesses.length === 0 ? 1 : 0 };
    for (const rule of invalidWitnesses) {
      tally.rules[rule] = {
        runs: 1,
        seeds: [seed],
        summary: 'the witness is empty or names an event that does not exist',
      };
    }
    return tally;
  },
  findProblems: (_, { rules }) =>
    Object.entries(rules).map(([rule, { seeds, summary }]) => `${rule}: seed ${seeds[0]}: ${summary}`),
};
