import { createSplitMixRandom } from '../../../../../test/support/transactions/random-transactions.js';
import { createRankSet } from './rank-set.js';

test.each([1, 31, 32, 33, 1024, 1025, 40_000])('finds the next member of a set with bound %d', (bound) => {
  const random = createSplitMixRandom(bound);
  const ranks = createRankSet(bound);
  const set = new Set<number>();
  for (let i = 0; i < 300; i++) {
    const rank = random(bound);
    if (set.delete(rank)) ranks.remove(rank);
    else {
      set.add(rank);
      ranks.add(rank);
    }
    const from = random(bound + 2);
    const expected = [...set].filter((other) => other >= from).sort((a, b) => a - b)[0] ?? -1;
    expect({ i, next: ranks.next(from) }).toEqual({ i, next: expected });
  }
});
