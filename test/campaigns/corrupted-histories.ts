import { createSeedTally } from '../../src/explore/tally.js';
import { checkCorruptedHistory } from '../support/checkers/corrupted-histories.js';
import type { Campaign } from './campaign.js';

const CASE_NAME = 'damaged logs';

/** Whatever nodes and clients say, every checker answers, and with evidence that exists. */
export const corruptedHistoriesCampaign: Campaign = {
  description: 'every checker answers whatever a log holds, with evidence that stands in it',
  seeds: 1000,
  cases: () => [CASE_NAME],
  runSeed: () => (seed) => {
    const { invalidWitnesses: groundless } = checkCorruptedHistory(seed);
    const tally = { ...createSeedTally(), runs: 1, pass: groundless.length === 0 ? 1 : 0 };
    for (const rule of groundless) {
      tally.rules[rule] = { runs: 1, seeds: [seed], summary: 'its evidence is not in the log' };
    }
    return tally;
  },
  findProblems: (_, { rules }) =>
    Object.entries(rules).map(([rule, { seeds, summary }]) => `${rule}: seed ${seeds[0]}: ${summary}`),
};
