import { pickWeighted } from '../../hosts/node-api/random.js';
import { type CommunityOptions, createCommunitySampler } from './community-sampler.js';
import type { AccountSampler, GenerationContext } from './operation.js';
import type { PlacementMap } from './placement.js';

/** How often each account of a cluster is chosen. Zipf with exponent 0 is uniform. Shares are fractions of 1. */
type RankDistribution = { zipf: number } | { hotspot: { accounts: number; accesses: number } };

export type KeyDistribution = RankDistribution | { clustered: CommunityOptions };

type Draw = GenerationContext['draw'];

/**
 * Creates a sampler that first chooses a cluster, in proportion to its size, and then an account of that cluster from
 * `keys`. Skew therefore changes neither the load on a cluster nor the share of cross-shard transfers.
 *
 * `crossShard` is the probability that the accounts of a pair are in different clusters. If it is undefined, the
 * receiver's cluster is chosen in the same way as the sender's.
 *
 * The `clustered` distribution ignores both the clusters and `crossShard`.
 */
export function createAccountSampler(
  clusters: readonly (readonly string[])[],
  keys: KeyDistribution,
  crossShard?: number,
): AccountSampler {
  if ('clustered' in keys) return createCommunitySampler(clusters.flat(), keys.clustered);
  const sizes = clusters.map(({ length }) => length);
  const ranks = sizes.map((size) => createRankSampler(rankWeights(keys, size)));
  const pickCluster = (sample: number, weights: readonly number[]) =>
    Number(pickWeighted(sample, Object.fromEntries(weights.entries())));

  function pickClusters(draw: Draw): [from: number, to: number] {
    if (crossShard !== undefined && draw('cross-shard') >= crossShard) {
      const eligible = sizes.map((size) => (size > 1 ? size : 0));
      const cluster = pickCluster(draw('cluster'), eligible);
      return [cluster, cluster];
    }
    const from = pickCluster(draw('cluster'), sizes);
    const receivers = sizes.with(from, crossShard === undefined ? sizes[from]! - 1 : 0);
    return [from, pickCluster(draw('to-cluster'), receivers)];
  }

  return {
    one(draw) {
      const cluster = pickCluster(draw('cluster'), sizes);
      return clusters[cluster]![ranks[cluster]!(draw('account'))]!;
    },
    pair(draw) {
      const [from, to] = pickClusters(draw);
      const sender = ranks[from]!(draw('from'));
      const receiver = ranks[to]!(draw('to'), from === to ? sender : undefined);
      return [clusters[from]![sender]!, clusters[to]![receiver]!];
    },
  };
}

/** Groups the accounts by the cluster that holds them. */
export function accountsByCluster(accounts: readonly string[], holders: PlacementMap['holders']): string[][] {
  const clusters = new Map<string, string[]>();
  for (const account of accounts) {
    const firstNode = holders(account)[0]!;
    if (!clusters.has(firstNode)) clusters.set(firstNode, []);
    clusters.get(firstNode)!.push(account);
  }
  return [...clusters.values()];
}

/** Returns whether every account belongs to the node of the same name. Choosing an account then means choosing a node. */
export function areNodeAccounts(accounts: readonly string[], nodes: readonly string[]): boolean {
  return accounts.every((account) => nodes.includes(account));
}

/** Returns the relative weight of each of `size` accounts. The first accounts are the most popular. */
function rankWeights(keys: RankDistribution, size: number): number[] {
  if ('zipf' in keys) return Array.from({ length: size }, (_, rank) => (rank + 1) ** -keys.zipf);
  const { accounts, accesses } = keys.hotspot;
  const hot = Math.max(1, Math.min(size - 1, Math.round(accounts * size)));
  return Array.from({ length: size }, (_, rank) => (rank < hot ? accesses / hot : (1 - accesses) / (size - hot)));
}

/**
 * Returns a function that maps a sample from [0, 1) to a rank, in proportion to the weights, by binary search. It leaves
 * out an `excluded` rank by removing its weight, because drawing again might never end under a heavy skew.
 */
function createRankSampler(weights: readonly number[]): (sample: number, excluded?: number) => number {
  const size = weights.length;
  // tail[rank] is the weight of all ranks from `rank` on. Summing from the end keeps small weights from being rounded away.
  const tail = new Float64Array(size + 1);
  for (let rank = size - 1; rank >= 0; rank--) tail[rank] = tail[rank + 1]! + weights[rank]!;

  /** Returns the last rank from `low` to `high` whose tail exceeds `weight`, or `low` if there is none. */
  function search(weight: number, low: number, high: number): number {
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (tail[middle]! > weight) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  return (sample, excluded) => {
    if (excluded === undefined || size === 1) return search(sample * tail[0]!, 0, size - 1);
    const after = tail[excluded + 1]!;
    const weight = sample * (tail[0]! - tail[excluded]! + after);
    if (excluded === 0 || weight < after) return search(weight, excluded + 1, size - 1);
    return search(weight - after + tail[excluded]!, 0, excluded - 1);
  };
}
