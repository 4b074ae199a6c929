import { keyedRandom } from '../../hosts/node-api/random.js';
import { groupByOverlap } from '../../support/group-by-overlap.js';
import { type CommunityOptions, createCommunitySampler } from './community-sampler.js';

function samplePairs(count: number, options: CommunityOptions) {
  const accounts = Array.from({ length: count }, (_, i) => String(i));
  const sampler = createCommunitySampler(accounts, options);
  return Array.from({ length: 6000 }, (_, i) => sampler.pair((purpose) => keyedRandom(1, purpose, 'c1')(i)));
}

const communitiesOf = (pairs: readonly (readonly string[])[]) =>
  groupByOverlap(pairs, (pair) => pair).map(({ names }) => names);

test.each([
  [90, 30, [30, 30, 30]],
  [7, 2, [2, 2, 3]],
  [2, 30, [2]],
])('divides %d accounts into communities of at least %d', (count, size, sizes) => {
  const pairs = samplePairs(count, { size, locality: 1 });
  expect(pairs.filter(([from, to]) => from === to)).toEqual([]);
  const found = communitiesOf(pairs).map(({ length }) => length);
  expect(found.sort()).toEqual(sizes);
});

test('keeps most transfers in a community, while two thirds cross three shards', () => {
  const communities = communitiesOf(samplePairs(900, { size: 30, locality: 1 }));
  const communityOf = new Map(communities.flatMap((names, i) => names.map((name) => [name, i])));
  const pairs = samplePairs(900, { size: 30, locality: 0.8 });
  const shareAcross = (partOf: (account: string) => unknown) =>
    pairs.filter(([from, to]) => partOf(from) !== partOf(to)).length / pairs.length;
  expect(shareAcross((account) => communityOf.get(account))).toBeCloseTo(0.2, 1);
  expect(shareAcross((account) => Math.floor(Number(account) / 300))).toBeCloseTo(2 / 3, 1);
});
