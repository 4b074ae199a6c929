import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { keyedRandom, randomSequence } from '../../src/hosts/node-api/random.js';
import { type RandomBelow, REGISTER_KINDS } from '../generators/linearizability/register-histories.js';
import {
  compareRegisterSearch,
  type RegisterTrial,
  tryToRefuteRegister,
} from '../support/linearizability/register-twin.js';
import type { Campaign } from './campaign.js';

const WRONG = 'search/wrong';
const UNKNOWN = 'search/unknown';
const MAX_UNKNOWN_SHARE = 0.01;

type Trial = (below: RandomBelow) => RegisterTrial;

const CASES = new Map(
  REGISTER_KINDS.flatMap((kind): [string, Trial][] => [
    [`tiny-${kind}`, (below) => compareRegisterSearch(kind, 10, below)],
    [`valid-${kind}`, (below) => tryToRefuteRegister(kind, 60, below)],
  ]),
);

/** Tests the register search directly, with its shortcuts turned off at random so that every step is reached. */
export const registerSearchCampaign: Campaign = {
  description: 'the search for registers, locks and texts agrees with brute force, and refutes no valid history',
  seeds: 100_000,
  seedsFor: (name, seeds) => (name.startsWith('valid') ? Math.ceil(seeds / 10) : seeds),
  shortCase: { name: 'tiny-register', seeds: 200 },
  cases: () => [...CASES.keys()],
  runSeed: (name) => (seed) => {
    const random = randomSequence(keyedRandom(seed, name, 'register-search'));
    const { outcome, history } = CASES.get(name)!((bound) => Math.floor(random() * bound));
    const tally = createSeedTally();
    tally.runs = 1;
    if (outcome === 'wrong') {
      const summary = `wrong result for ${JSON.stringify(history)}`;
      tally.rules[WRONG] = { runs: 1, seeds: [seed], summary };
      tally.firstNonPass = { seed, because: summary };
    } else if (outcome === 'unknown') tally.rules[UNKNOWN] = { runs: 1, seeds: [seed], summary: 'the search gave up' };
    else tally.pass = 1;
    return tally;
  },
  toleratedRules: () => [UNKNOWN],
  findProblems(name, { rules, runs }) {
    const { [WRONG]: wrong, [UNKNOWN]: unknown } = rules;
    if (wrong !== undefined) return [`${name}: seed ${wrong.seeds[0]}: ${wrong.summary}`];
    if (unknown === undefined || unknown.runs <= Math.ceil(MAX_UNKNOWN_SHARE * runs)) return [];
    return [`${name}: ${unknown.runs} of ${runs} histories stay undecided, such as seed ${unknown.seeds[0]}`];
  },
};
