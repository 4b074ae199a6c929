import type { Group } from '../../history/header.js';
import type { EventFields } from '../../node-api/message.js';
import { ConfigError } from '../system.js';

/** What every node receives in `init`. */
export interface ClusterBankConfig {
  /** The clusters: their nodes, and the items that each of these holds a copy of. */
  groups: Record<string, Group>;
  /** What every item holds at the start, in minor units. */
  initialBalance: number;
  /** Time between two signs of life of a leader, in ms. */
  heartbeatMs: number;
  /** How long the others wait for one at least, in ms, before they choose a new leader. */
  patienceMs: number;
  /** Entries of the log from one checkpoint to the next, at least. */
  checkpointEvery: number;
}

const DEFAULTS = { items: 9000, initialBalance: 10, heartbeatMs: 50, patienceMs: 250, checkpointEvery: 100 };
/** Nodes of a cluster, unless a scenario says how many clusters there are. */
const DEFAULT_CLUSTER_SIZE = 3;

const integerSchema = (description: string, defaultValue: number | undefined, minimum: number, maximum: number) => ({
  description,
  type: 'integer',
  minimum,
  maximum,
  ...(defaultValue !== undefined && { default: defaultValue }),
});

/** JSON Schema of `config` in a scenario. */
export const CLUSTER_BANK_CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    clusters: integerSchema(
      'Into how many clusters nodes and items are divided; default: clusters of three nodes.',
      undefined,
      1,
      100,
    ),
    items: integerSchema('How many items there are; they are called 1, 2 and so on.', DEFAULTS.items, 1, 100_000),
    initialBalance: integerSchema(
      'What every item holds at the start, in minor units.',
      DEFAULTS.initialBalance,
      0,
      1e9,
    ),
    heartbeatMs: integerSchema('Time between two signs of life of a leader, in ms.', DEFAULTS.heartbeatMs, 1, 60_000),
    patienceMs: integerSchema(
      'How long a node waits for one at least, in ms, before it stands for leader.',
      DEFAULTS.patienceMs,
      2,
      600_000,
    ),
    checkpointEvery: integerSchema(
      'Entries of the log from one checkpoint to the next, at least.',
      DEFAULTS.checkpointEvery,
      1,
      1e6,
    ),
  },
};

/** A node looks whether it has heard of a leader after twice its patience at most; when it has, it stands at the next look. */
export function clusterBankMaxSilence({ patienceMs }: ClusterBankConfig): number {
  return 4 * patienceMs;
}

/** Fills in defaults, and divides nodes and items among the clusters. Throws ConfigError where they cannot be. */
export function configureClusterBank(given: Record<string, unknown>, nodes: readonly string[]): ClusterBankConfig {
  const defaults = { ...DEFAULTS, clusters: Math.max(1, Math.floor(nodes.length / DEFAULT_CLUSTER_SIZE)) };
  const { clusters, items, ...rest } = { ...defaults, ...given };
  if (nodes.length < clusters)
    throw new ConfigError(
      `${nodes.length} nodes cannot make ${clusters} clusters: give every cluster a node at least, better three`,
      ['clusters'],
    );
  if (items < clusters) throw new ConfigError(`${items} items cannot be divided among ${clusters} clusters`, ['items']);
  if (rest.patienceMs < 2 * rest.heartbeatMs)
    throw new ConfigError(
      `patienceMs must be twice heartbeatMs at least (${2 * rest.heartbeatMs}): else leaders are replaced for one lost message`,
      ['patienceMs'],
    );
  const groups = Object.fromEntries(
    Array.from({ length: clusters }, (_, nth) => {
      const rangeOf = (total: number): [number, number] => [
        Math.floor((total * nth) / clusters),
        Math.floor((total * (nth + 1)) / clusters),
      ];
      const [first, end] = rangeOf(items);
      return [`g${nth + 1}`, { nodes: nodes.slice(...rangeOf(nodes.length)), accounts: [`${first + 1}..${end}`] }];
    }),
  );
  return { groups, ...rest };
}

/** Every item, with what it holds at the start. */
export function clusterBankBalances({ groups, initialBalance }: ClusterBankConfig): Record<string, number> {
  return Object.fromEntries(
    Object.values(groups).flatMap((group) => accountsOfCluster(group).map((account) => [account, initialBalance])),
  );
}

/** The items of a cluster, in the order of their numbers. */
export function accountsOfCluster({ accounts: [range] }: Group): string[] {
  const [first, last] = range!.split('..').map(Number) as [number, number];
  return Array.from({ length: last - first + 1 }, (_, i) => String(first + i));
}

/** Finds the cluster that holds an item; undefined: there is no such item. */
export function createClusterLookup({ groups }: ClusterBankConfig): (account: string) => string | undefined {
  const ranges = Object.entries(groups).map(([name, { accounts }]) => ({
    name,
    ends: accounts[0]!.split('..').map(Number) as [number, number],
  }));
  return (account) => {
    const number = /^[1-9]\d*$/.test(account) ? Number(account) : 0;
    return ranges.find(({ ends: [first, last] }) => number >= first && number <= last)?.name;
  };
}

/** Says what is wrong with a question about a payment or an item, whoever is asked; undefined: nothing. */
export function createRequestValidator(id: string, config: ClusterBankConfig) {
  const clusterOf = createClusterLookup(config);
  return {
    checkTransfer({ tx, from, to, amount }: EventFields): string | undefined {
      if (typeof tx !== 'string' || tx === '') return 'a transfer needs a tx';
      if (!Number.isSafeInteger(amount) || Number(amount) <= 0) return 'the amount must be a positive whole number';
      const unknown = [from, to].find((account) => clusterOf(String(account)) === undefined);
      if (unknown !== undefined) return `there is no item ${unknown}`;
      return from === to ? 'an item cannot pay itself' : undefined;
    },
    checkAccount(account: unknown): string | undefined {
      const isLocal = config.groups[clusterOf(String(account)) ?? '']?.nodes.includes(id) === true;
      return isLocal ? undefined : `${id} does not hold item ${account}`;
    },
  };
}
