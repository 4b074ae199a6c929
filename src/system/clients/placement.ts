import type { AccountHolders } from '../../history/groups.js';

/** A belief about which cluster owns each account. It may be stale, because accounts can migrate. */
export interface PlacementMap {
  readonly clusters: readonly string[];
  /** Returns undefined if there is no such account. */
  ownerOf(account: string): string | undefined;
  /** Returns the nodes of the account's owner, or all nodes if there is no such account. */
  holders(account: string): readonly string[];
  /** Returns undefined if there is no such cluster. */
  nodesOf(cluster: string): readonly string[] | undefined;
  clusterOfNode(node: string): string | undefined;
  /** Notes a new owner. The names may come from a node, so it ignores unknown ones and returns false for them. */
  learn(account: string, cluster: unknown): boolean;
}

/** The placement maps of one run. */
export interface RunPlacement {
  /** Combines what all clients have learned. It is the harness's best knowledge. */
  readonly latest: PlacementMap;
  /** Returns a client's own map, which it keeps across incarnations. */
  of(client: string): PlacementMap;
  /** Updates the maps of all clients. */
  announce(account: string, cluster: string): void;
}

/** Owners that differ from the initial placement, or once did. Of two entries, the higher `version` is newer. */
type Updates = Map<string, { cluster: string; version: number }>;

/** Creates the maps. All of them start from `initial`, and store only what has changed. */
export function createRunPlacement(initial: AccountHolders, nodes: readonly string[]): RunPlacement {
  const nodesByCluster = new Map(initial.names.map((name, i) => [name, initial.nodes[i]!]));
  const initialOwner = (account: string): string | undefined => initial.names[initial.ofAccount(account)];
  const latest: Updates = new Map();
  const announced: Updates = new Map();
  const byClient = new Map<string, PlacementMap>();
  let version = 0;

  function update(updates: Updates, account: string, cluster: unknown): boolean {
    if (typeof cluster !== 'string' || !nodesByCluster.has(cluster) || initialOwner(account) === undefined)
      return false;
    const entry = { cluster, version: ++version };
    updates.set(account, entry);
    latest.set(account, entry);
    return true;
  }

  function createMap(own: Updates): PlacementMap {
    function ownerOf(account: string): string | undefined {
      const mine = own.get(account);
      const shared = announced.get(account);
      const newest = (mine?.version ?? 0) > (shared?.version ?? 0) ? mine : shared;
      return newest?.cluster ?? initialOwner(account);
    }
    return {
      clusters: initial.names,
      ownerOf,
      holders: (account) => nodesByCluster.get(ownerOf(account)!) ?? nodes,
      nodesOf: (cluster) => nodesByCluster.get(cluster),
      clusterOfNode: (node) => initial.names[initial.ofNode(node)],
      learn: (account, cluster) => update(own, account, cluster),
    };
  }

  return {
    latest: createMap(latest),
    of(client) {
      if (!byClient.has(client)) byClient.set(client, createMap(new Map()));
      return byClient.get(client)!;
    },
    announce: (account, cluster) => void update(announced, account, cluster),
  };
}
