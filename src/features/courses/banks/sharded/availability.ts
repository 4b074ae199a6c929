import type { BankLayout } from './bank-layout.js';

/** How far behind a node may be, if it need not be up to date. */
export type AllowedLag =
  /** It is disconnected, or has had no occasion to catch up. */
  | { is: 'any' }
  /** It has recovered, and its cluster has committed enough transfers since for it to notice the gap. */
  | { is: 'overdue'; commits: number }
  /** It may be behind only if it is one of this many failed leaders. */
  | { is: 'if-leader'; leaders: number };

/** The first commit after a recovery shows the node its gap. It may fill the gap after that commit is acknowledged. */
const COMMITS_TO_CATCH_UP = 2;

/** Tracks which nodes are connected, according to the assignment input. Times are logical: only their order matters. */
export interface NodeAvailability {
  clusterOf(node: number): number;
  hasMajority(cluster: number): boolean;
  /** Whether any node of the cluster must be up to date. */
  hasCurrentNode(cluster: number): boolean;
  /** Records that a batch of transfers starts at time `from`. */
  startBatch(from: number): void;
  /** Records that the cluster has committed a transfer, as far as the output shows. */
  addCommit(cluster: number): void;
  /** Whether the node is disconnected, or may be a leader that is. */
  mayBeDown(node: number): boolean;
  /** Whether the node may have been disconnected at any time so far. */
  mayHaveBeenDown(node: number): boolean;
  /** Returns a node of these clusters that is connected but not in `printed`. */
  findMissingNode(clusters: readonly number[], printed: ReadonlySet<number>): number | undefined;
  /** Returns undefined if the node must be up to date. */
  lagOf(node: number): AllowedLag | undefined;
  /** Starts a set in which the `live` nodes are connected (all nodes if undefined). */
  startSet(live: readonly number[] | undefined, now: number, resetsBetweenSets: boolean): void;
  fail(node: number | 'leader', now: number): void;
  recover(node: number | 'leader', now: number): void;
  /**
   * Returns the time span that a node's state may date from, or undefined if the node must be up to date. A
   * disconnected node may have missed the last transfers before it failed. A reconnected node may not have caught up
   * (`to` is undefined).
   */
  staleSpanOf(node: number): readonly [from: number, to: number | undefined] | undefined;
}

export function createNodeAvailability({ nodes, config: { clusters } }: BankLayout): NodeAvailability {
  const size = nodes.length / clusters;
  const numbers = nodes.map((_, i) => i + 1);
  const downSince = new Map<number, number>();
  const everFailed = new Set<number | 'leader'>();
  const spans = new Map<number, readonly [number, number | undefined]>();
  /** Leaders of the first cluster that have failed. The input does not say which nodes they are. */
  let failedLeaders = 0;
  let lastBatchStart = 0;
  /** The nodes that are stale only because they may be a failed leader, and how many leaders that concerns. */
  const suspects = new Set<number>();
  let suspectedLeaders = 0;
  /** For each node that has reconnected, the number of transfers that its cluster has committed since. */
  const commitsSinceRecovery = new Map<number, number>();
  const connectedNodesOf = (cluster: number) =>
    numbers.filter((node) => availability.clusterOf(node) === cluster && !downSince.has(node));

  function recoverLeaders(count: number): void {
    if (failedLeaders === 0) return;
    failedLeaders -= count;
    if (failedLeaders === 0) for (const node of connectedNodesOf(0)) commitsSinceRecovery.set(node, 0);
  }

  const availability: NodeAvailability = {
    clusterOf: (node) => Math.floor((node - 1) / size),
    hasMajority(cluster) {
      const members = numbers.filter((node) => availability.clusterOf(node) === cluster);
      const failed = cluster === 0 ? failedLeaders : 0;
      return members.filter((node) => !downSince.has(node)).length - failed > members.length / 2;
    },
    hasCurrentNode: (cluster) => numbers.some((node) => availability.clusterOf(node) === cluster && !spans.has(node)),
    startBatch(from) {
      lastBatchStart = from;
    },
    addCommit(cluster) {
      for (const [node, commits] of commitsSinceRecovery)
        if (availability.clusterOf(node) === cluster) commitsSinceRecovery.set(node, commits + 1);
    },
    mayBeDown: (node) => downSince.has(node) || (failedLeaders > 0 && availability.clusterOf(node) === 0),
    mayHaveBeenDown: (node) => everFailed.has(node) || (everFailed.has('leader') && availability.clusterOf(node) === 0),
    findMissingNode: (clusters, printed) =>
      clusters.flatMap((cluster) =>
        connectedNodesOf(cluster)
          .filter((node) => !printed.has(node))
          .slice(cluster === 0 ? failedLeaders : 0),
      )[0],
    lagOf(node) {
      if (!spans.has(node)) return undefined;
      const commits = commitsSinceRecovery.get(node) ?? 0;
      if (commits >= COMMITS_TO_CATCH_UP) return { is: 'overdue', commits };
      return suspects.has(node) ? { is: 'if-leader', leaders: suspectedLeaders } : { is: 'any' };
    },
    startSet(live, now, resetsBetweenSets) {
      if (resetsBetweenSets) lastBatchStart = now;
      recoverLeaders(failedLeaders);
      // A node that saw a commit after it reconnected catches up in the pause between the sets. A reset leaves no node behind.
      for (const node of numbers) {
        if (!resetsBetweenSets && !commitsSinceRecovery.get(node)) continue;
        for (const state of [spans, suspects, commitsSinceRecovery, downSince]) state.delete(node);
      }
      if (suspects.size === 0) suspectedLeaders = 0;
      for (const node of numbers) {
        const isUp = live === undefined || live.includes(node);
        if (isUp && downSince.has(node)) availability.recover(node, now);
        else if (!isUp) availability.fail(node, now);
      }
    },
    fail(node, now) {
      everFailed.add(node);
      if (node === 'leader') {
        failedLeaders++;
        suspectedLeaders++;
        for (const member of connectedNodesOf(0)) {
          commitsSinceRecovery.delete(member);
          if (spans.has(member)) continue;
          spans.set(member, [lastBatchStart, undefined]);
          suspects.add(member);
        }
      } else if (!downSince.has(node)) {
        downSince.set(node, now);
        suspects.delete(node);
        commitsSinceRecovery.delete(node);
        spans.set(node, [spans.get(node)?.[0] ?? lastBatchStart, now]);
      }
    },
    recover(node) {
      if (node === 'leader' || !downSince.has(node)) recoverLeaders(1);
      else {
        downSince.delete(node);
        commitsSinceRecovery.set(node, 0);
        spans.set(node, [spans.get(node)?.[0] ?? lastBatchStart, undefined]);
      }
    },
    staleSpanOf: (node) => spans.get(node),
  };
  return availability;
}
