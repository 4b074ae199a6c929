import { createSeedTally } from '../../src/explore/tally.js';
import { runVault, type VaultKind } from '../support/run/vault.js';
import type { Campaign } from './campaign.js';

const LOST = 'vault/lost';
const SAFE: VaultKind = 'syncs-first';
const UNSAFE: readonly VaultKind[] = ['answers-first', 'keeps-torn-tail'];
/** An unsafe node must lose data within this many seeds. */
const MAX_SEEDS_TO_FIND = 1000;

/**
 * Repeatedly crashes a node on a simulated disk. A node that replies before syncing must lose acknowledged data, and so
 * must one that appends after a torn tail of its log. A node that does neither must never lose any.
 */
export const diskCampaign: Campaign = {
  description: `a missing sync loses data within ${MAX_SEEDS_TO_FIND} seeds, and a node that syncs first loses none in 100,000`,
  seeds: 100_000,
  cases: () => [SAFE, ...UNSAFE],
  runSeed: (name) => (seed) => {
    const { lost, acknowledged } = runVault(name as VaultKind, seed);
    const tally = createSeedTally();
    tally.runs = 1;
    if (lost.length === 0) tally.pass = 1;
    else {
      const summary = `${lost.length} of ${acknowledged} acknowledged writes were lost`;
      tally.rules[LOST] = { runs: 1, seeds: [seed], summary };
      tally.firstNonPass = { seed, because: summary };
    }
    return tally;
  },
  isDone: (name, { rules, runs }) => name !== SAFE && (rules[LOST] !== undefined || runs >= MAX_SEEDS_TO_FIND),
  findProblems(name, { rules, runs }) {
    const found = rules[LOST];
    if (name === SAFE) return found === undefined ? [] : [`${name}: seed ${found.seeds[0]}: ${found.summary}`];
    return found === undefined ? [`${name}: no data was lost in ${runs} seeds`] : [];
  },
};
