import type { ClusterAccounts } from '../../common/cluster/accounts.js';
import { type ClusterBankConfig, createClusterLookup } from '../../common/cluster/config.js';

/** The cluster that owned an account after `epoch` moves. */
export interface AccountPlacement {
  account: string;
  cluster: string;
  epoch: number;
}

/** Where a node believes each account to be. This is certain only for the accounts that its cluster owns. */
export interface PlacementHints {
  find(account: string): AccountPlacement;
  /** Adopts the placements that are newer than the known ones. A restart forgets them. */
  learn(placements: readonly AccountPlacement[]): void;
}

export function createPlacementHints(config: ClusterBankConfig, accounts: ClusterAccounts): PlacementHints {
  const initialClusterOf = createClusterLookup(config);
  const hints = new Map<string, AccountPlacement>();

  function find(account: string): AccountPlacement {
    const { to: cluster = initialClusterOf(account)!, epoch = 0 } = accounts.lastMove(account) ?? {};
    const hint = hints.get(account);
    return hint !== undefined && hint.epoch > epoch ? hint : { account, cluster, epoch };
  }

  return {
    find,
    learn(placements) {
      for (const placement of placements)
        if (placement.epoch > find(placement.account).epoch) hints.set(placement.account, placement);
    },
  };
}
