import { integerIn, keyedRandom } from '../../hosts/node-api/random.js';
import type { AccountSampler } from './operation.js';

export interface CommunityOptions {
  /** The number of accounts in a community. Some get more if it does not divide the number of accounts. */
  size: number;
  /** The probability that the receiver is chosen from the sender's community, and not from all accounts. */
  locality: number;
}

/**
 * Creates a sampler that divides the accounts into communities at random, without regard to their clusters. With k
 * clusters of equal size, (k - 1) / k of the transfers therefore cross shards. The communities are the same for every
 * seed.
 */
export function createCommunitySampler(
  accounts: readonly string[],
  { size, locality }: CommunityOptions,
): AccountSampler {
  const random = keyedRandom(0, 'communities', '');
  const shuffled = accounts
    .map((account, i) => ({ account, key: random(i) }))
    .sort((a, b) => a.key - b.key)
    .map(({ account }) => account);
  const total = shuffled.length;
  const count = Math.max(1, Math.floor(total / size));

  /** Returns the range of `shuffled` that is the community of an index. */
  function communityOf(index: number): [start: number, end: number] {
    const nth = Math.floor((index * count) / total);
    return [Math.ceil((nth * total) / count), Math.ceil(((nth + 1) * total) / count)];
  }

  return {
    one: (draw) => shuffled[integerIn(draw('account'), 0, total - 1)],
    pair(draw) {
      const sender = integerIn(draw('from'), 0, total - 1);
      const [start, end] = draw('locality') < locality ? communityOf(sender) : [0, total];
      const offset = integerIn(draw('to'), 1, end - start - 1);
      return [shuffled[sender], shuffled[start + ((sender - start + offset) % (end - start))]];
    },
  };
}
