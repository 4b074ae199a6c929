import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { compareBankWithTwin, compareQueueWithTwin } from '../support/linearizability/compare-with-twins.js';
import type { Campaign } from './campaign.js';

const CASES = { bank: compareBankWithTwin, queue: compareQueueWithTwin };

/** Covers what no imported log has, such as refused transfers, and runs each of the bank's methods on its own. */
export const banksAndQueuesCampaign: Campaign = {
  description: 'the bank and queue searches agree with a brute-force search on tiny histories',
  seeds: 100_000,
  shortCase: { name: 'bank', seeds: 200 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => {
    const { methods } = CASES[name as keyof typeof CASES](seed);
    const wrong = Object.keys(methods).filter((method) => methods[method] === 'wrong');
    const tally = createSeedTally();
    tally.runs = 1;
    if (wrong.length > 0) tally.firstNonPass = { seed, because: `contradicted by brute force: ${wrong.join(', ')}` };
    else if (!Object.values(methods).includes('agrees')) tally.firstNonPass = { seed, because: 'undecided' };
    else tally.pass = 1;
    return tally;
  },
  findProblems: (name, { firstNonPass }) =>
    firstNonPass ? [`${name}: seed ${firstNonPass.seed}: ${firstNonPass.because}`] : [],
};
