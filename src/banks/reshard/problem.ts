/** The current placement of the accounts, and the transactions that a plan should keep within one cluster. */
export interface ReshardProblem {
  /** The names of the clusters, in order. */
  clusters: readonly string[];
  /** Returns the cluster that owns an account, or undefined if there is no such account. */
  ownerOf(account: string): string | undefined;
  /** The number of accounts in each cluster, including those that no transaction touches. */
  sizes: Readonly<Record<string, number>>;
  /** The accounts of each transaction. Every account must have an owner. It is iterated once per call. */
  transactions: Iterable<readonly string[]>;
  /**
   * Lists a cluster's accounts. It lets the planner move untouched accounts out of a full cluster, if the room lowers
   * the cut. It is read only as far as necessary. Without it, untouched accounts never move.
   */
  accountsOf?(cluster: string): Iterable<string>;
}

export interface PlannedMove {
  account: string;
  from: string;
  to: string;
}

/** A list of moves and its effect. The cut is the number of transactions that span more than one cluster. */
export interface ReshardPlan {
  transactions: number;
  cutBefore: number;
  cutAfter: number;
  sizesBefore: Record<string, number>;
  sizesAfter: Record<string, number>;
  moves: PlannedMove[];
}

/**
 * Returns the balance bound: the maximum number of accounts in a cluster. It is never below the average rounded up,
 * because no placement could satisfy it then.
 */
export function maxClusterSize({ clusters, sizes }: Pick<ReshardProblem, 'clusters' | 'sizes'>, imbalance: number) {
  const total = clusters.reduce((sum, cluster) => sum + sizes[cluster]!, 0);
  const average = total / clusters.length;
  // In floating point, 1.15 × 100 is just below 115.
  const bound = Math.floor((1 + imbalance) * average * (1 + 4 * Number.EPSILON));
  return Math.min(total, Math.max(bound, Math.ceil(average)));
}
