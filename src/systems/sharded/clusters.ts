import type { Group } from '../../history/header.js';
import type { Fields } from '../../node/message.js';
import { ConfigError } from '../system.js';

/** What every node receives in `init`. */
export interface ShardedConfig {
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

const USUAL = { items: 9000, initialBalance: 10, heartbeatMs: 50, patienceMs: 250, checkpointEvery: 100 };
/** Nodes of a cluster, unless a scenario says how many clusters there are. */
const USUAL_CLUSTER = 3;

const whole = (description: string, usual: number | undefined, minimum: number, maximum: number) => ({
  description,
  type: 'integer',
  minimum,
  maximum,
  ...(usual !== undefined && { default: usual }),
});

/** JSON Schema of `config` in a scenario. */
export const CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    clusters: whole(
      'Into how many clusters nodes and items are divided; default: clusters of three nodes.',
      undefined,
      1,
      100,
    ),
    items: whole('How many items there are; they are called 1, 2 and so on.', USUAL.items, 1, 100_000),
    initialBalance: whole('What every item holds at the start, in minor units.', USUAL.initialBalance, 0, 1e9),
    heartbeatMs: whole('Time between two signs of life of a leader, in ms.', USUAL.heartbeatMs, 1, 60_000),
    patienceMs: whole(
      'How long a node waits for one at least, in ms, before it stands for leader.',
      USUAL.patienceMs,
      2,
      600_000,
    ),
    checkpointEvery: whole(
      'Entries of the log from one checkpoint to the next, at least.',
      USUAL.checkpointEvery,
      1,
      1e6,
    ),
  },
};

/** A node looks whether it has heard of a leader after twice its patience at most; when it has, it stands at the next look. */
export function longestSilence({ patienceMs }: ShardedConfig): number {
  return 4 * patienceMs;
}

/** Fills in defaults, and divides nodes and items among the clusters. Throws ConfigError where they cannot be. */
export function configure(given: Record<string, unknown>, nodes: readonly string[]): ShardedConfig {
  const usual = { ...USUAL, clusters: Math.max(1, Math.floor(nodes.length / USUAL_CLUSTER)) };
  const { clusters, items, ...rest } = { ...usual, ...given };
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
      const part = (whole: number): [number, number] => [
        Math.floor((whole * nth) / clusters),
        Math.floor((whole * (nth + 1)) / clusters),
      ];
      const [first, end] = part(items);
      return [`g${nth + 1}`, { nodes: nodes.slice(...part(nodes.length)), accounts: [`${first + 1}..${end}`] }];
    }),
  );
  return { groups, ...rest };
}

/** Every item, with what it holds at the start. */
export function accounts({ groups, initialBalance }: ShardedConfig): Record<string, number> {
  return Object.fromEntries(
    Object.values(groups).flatMap((group) => itemsOf(group).map((item) => [item, initialBalance])),
  );
}

/** The items of a cluster, in the order of their numbers. */
export function itemsOf({ accounts: [range] }: Group): string[] {
  const [first, last] = range!.split('..').map(Number) as [number, number];
  return Array.from({ length: last - first + 1 }, (_, i) => String(first + i));
}

/** Finds the cluster that holds an item; undefined: there is no such item. */
export function createDirectory({ groups }: ShardedConfig): (item: string) => string | undefined {
  const ranges = Object.entries(groups).map(([name, { accounts }]) => ({
    name,
    ends: accounts[0]!.split('..').map(Number) as [number, number],
  }));
  return (item) => {
    const number = /^[1-9]\d*$/.test(item) ? Number(item) : 0;
    return ranges.find(({ ends: [first, last] }) => number >= first && number <= last)?.name;
  };
}

/** Says what is wrong with a question about a payment or an item, whoever is asked; undefined: nothing. */
export function createObjections(id: string, config: ShardedConfig) {
  const clusterOf = createDirectory(config);
  return {
    toPayment({ tx, from, to, amount }: Fields): string | undefined {
      if (typeof tx !== 'string' || tx === '') return 'a transfer needs a tx';
      if (!Number.isSafeInteger(amount) || Number(amount) <= 0) return 'the amount must be a positive whole number';
      const unknown = [from, to].find((item) => clusterOf(String(item)) === undefined);
      if (unknown !== undefined) return `there is no item ${unknown}`;
      return from === to ? 'an item cannot pay itself' : undefined;
    },
    toItem(item: unknown): string | undefined {
      const isHere = config.groups[clusterOf(String(item)) ?? '']?.nodes.includes(id) === true;
      return isHere ? undefined : `${id} does not hold item ${item}`;
    },
  };
}
