import { createSeedTally } from '../../src/explore/tally.js';
import { runVault, type VaultKind } from '../support/run/vault.js';
import type { Campaign } from './campaign.js';

const LOST = 'vault/lost';
const SAFE: VaultKind = 'syncs-first';
const UNSAFE: readonly VaultKind[] = ['answers-first', 'keeps-torn-tail'];
/** A bad one must be found within so many seeds. */
const MAX_SEEDS_TO_FIND = 1000;

/**
 * A node on a simulated disk, killed again and again: one that answers before it syncs loses what it has answered for,
 * and so does one that writes behind the torn end of its log; one that does neither never does.
 */
export const diskCampaign: Campaign = {
  description: `a missing sync loses data within ${MAX_SEEDS_TO_FIND} seeds, and a node that syncs first loses none in 100,000`,
  seeds: 100_000,
  cases: () => [SAFE, ...UNSAFE],
  runSeed: (name) => (seed) => {
    const { lost, acknowledged: answered } = runVault(name as VaultKind, seed);
    const tally = createSeedTally();
    tally.runs = 1;
    if (lost.length === 0) tally.pass = 1;
    else {
      const summary = `${lost.length} of ${answered} things that were answered for were gone`;
      tally.rules[LOST] = { runs: 1, seeds: [seed], summary };
      tally.firstNonPass = { seed, because: summary };
    }
    return tally;
  },
  isDone: (name, { rules, runs }) => name !== SAFE && (rules[LOST] !== undefined || runs >= MAX_SEEDS_TO_FIND),
  findProblems(name, { rules, runs }) {
    const found = rules[LOST];
    if (name === SAFE) return found === undefined ? [] : [`${name}: seed ${found.seeds[0]}: ${found.summary}`];
    return found === undefined ? [`${name}: nothing was lost in ${runs} seeds`] : [];
  },
};
