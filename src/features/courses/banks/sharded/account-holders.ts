import type { NodeAvailability } from './availability.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { ClusterOutputLine } from './output-line.js';
import type { PossibleOwners } from './possible-owners.js';

export type ReplicasLine = Extract<ClusterOutputLine, { kind: 'replicas' }>;

interface ReplicaBalance {
  node: number;
  cluster: number;
  isStale: boolean;
  balance: number | undefined;
  line: number;
}

/**
 * Selects the entries of one PrintBalance that come from nodes that hold the account. Reports another node that shows
 * a real balance, and an output that lacks the balance on a connected node of the owner.
 */
export function selectHolderBalances(
  printed: readonly ReplicasLine[],
  account: string,
  { clusterOf, staleSpanOf, hasCurrentNode, findMissingNode }: NodeAvailability,
  owners: PossibleOwners,
  { reportError, reportUnreadable, accountName }: OutputHistoryBuilder,
  initialBalance: number,
): ReplicaBalance[] {
  /** Whether a program might print this for a node that does not hold the account. */
  const mayBePlaceholder = ({ balance }: ReplicaBalance) =>
    balance === undefined || balance <= 0 || balance === initialBalance;
  const entries = printed.flatMap(({ balances, line }) =>
    balances.map(([node, balance]) => {
      const isStale = staleSpanOf(node) !== undefined;
      return { node, cluster: clusterOf(node), isStale, balance, line };
    }),
  );
  const possible = owners.now(account);
  const names = possible.map((cluster) => `c${cluster + 1}`).join(' or ');
  // A node that is behind may have missed a move.
  const mayHold = ({ cluster, isStale }: ReplicaBalance) =>
    (isStale ? owners.ever(account) : possible).includes(cluster);
  const foreign = entries.find((entry) => !mayHold(entry) && !mayBePlaceholder(entry));
  // A program may number the nodes of every cluster from 1. Then the line does not show which cluster replied.
  const mayBeRenumbered = entries.every(({ cluster }) => cluster === 0) && !owners.ever(account).includes(0);
  if (foreign !== undefined && !mayBeRenumbered)
    reportError(
      `n${foreign.node} shows balance ${foreign.balance} for account ${accountName(account)}, which belongs to another cluster (${names})`,
      foreign.line,
    );

  const candidates = entries.filter(mayHold);
  const current = candidates.filter(({ isStale }) => !isStale);
  const holders = findHolders(current, possible);
  // The entries of a cluster that is entirely behind can be absent, and it may be the owner.
  if (holders.length === 0 && possible.every(hasCurrentNode))
    reportUnreadable(
      `cannot find the balance of account ${accountName(account)} on its owner (${names}) in the output for PrintBalance on line ${printed[0].line}`,
    );
  const answering = possible.length === 1 && !mayBeRenumbered ? possible : holders;
  const missing = findMissingNode(answering, new Set(entries.map(({ node }) => node)));
  if (missing !== undefined)
    reportUnreadable(
      `the balance of n${missing} is missing from the output for PrintBalance on line ${printed[0].line}`,
    );
  const hasMoved = owners.ever(account).length > 1;
  return candidates.filter((entry) =>
    entry.isStale ? !(hasMoved && mayBePlaceholder(entry)) : holders.includes(entry.cluster),
  );

  /** Returns the clusters whose entries are the account's balance, or none if the entries do not show that. */
  function findHolders(current: readonly ReplicaBalance[], possible: readonly number[]): number[] {
    const clustersOf = (some: readonly ReplicaBalance[]) => [...new Set(some.map(({ cluster }) => cluster))];
    const real = current.filter((entry) => !mayBePlaceholder(entry));
    if (real.length > 0) return clustersOf(real);
    if (possible.length === 1) return clustersOf(current);
    if (!possible.every(hasCurrentNode)) return [];
    const plausible = current.filter(({ balance }) => balance !== undefined && balance >= 0);
    // If one cluster shows 0 and another the initial balance, either may be the placeholder.
    const isAmbiguous = clustersOf(plausible).length > 1 && new Set(plausible.map(({ balance }) => balance)).size > 1;
    return isAmbiguous ? [] : clustersOf(plausible);
  }
}
