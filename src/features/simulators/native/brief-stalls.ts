import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { LinkStalls } from '../../../hosts/node-api/stalls.js';

/**
 * Chooses stalls for a program whose processes share one machine. No network delays their messages, so a process that is
 * about to send or print is the only thing that another can overtake. Ordinary stalls are too rare for that, and use up
 * their budget at the start of a program that never waits.
 */

/** Returns the length in ns of the stall at the nth pass through a site, or 0. */
export type BriefStalls = (at: string, nth: number) => number;

/** The calls that pass something to another process. */
export const SENDING_CALLS = ['write', 'writev', 'sendto', 'sendmsg', 'connect'];

const SHARES_OF_PASSES = [0.1, 0.3, 0.6];
/**
 * A system call takes 1 µs, and the sleeps on which programs rely are far longer than this. Lengths are log-uniform, so that
 * one stall often outlasts several of the processes that overtake it.
 */
const MICROSECONDS = { shortest: 20, longest: 2000 };

/** Returns undefined if the scenario lists its stalls. */
export function createBriefStalls(seed: number, { listed, longest: limit }: LinkStalls): BriefStalls | undefined {
  if (listed !== undefined) return undefined;
  const chance = SHARES_OF_PASSES[Math.floor(keyedRandom(seed, 'brief stalls', '')(0) * SHARES_OF_PASSES.length)]!;
  return (at, nth) => {
    const sample = keyedRandom(seed, 'brief stall', at)(nth) / chance;
    const { shortest, longest } = MICROSECONDS;
    return sample < 1 ? Math.min(limit, Math.ceil(shortest * (longest / shortest) ** sample) * 1000) : 0;
  };
}
