import { initialBalanceSchema, requireKnownNode, resolveInitialBalances, resolvePerNode } from '../per-node-config.js';

/** What every node receives in `init`. */
export interface SnapshotBankConfig {
  /** Money of each node's account at the start, in minor units. */
  balances: Record<string, number>;
  /** Nodes consume what other nodes send them only when a client tells them to. */
  manual: boolean;
  /** Nodes that take part only from when a client creates them. */
  late: string[];
  /** What the original calls each node. */
  labels: Record<string, number>;
}

const DEFAULT_BALANCE = 100;

/** JSON Schema of `config` in a scenario. */
export const SNAPSHOT_CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    initialBalance: initialBalanceSchema(DEFAULT_BALANCE),
    manual: {
      description: 'Whether nodes consume what other nodes send them only when a client tells them to.',
      type: 'boolean',
      default: false,
    },
    late: {
      description: 'Nodes that take part only from when a client asks them to (create); all others from the start.',
      type: 'array',
      items: { type: 'string' },
      uniqueItems: true,
      default: [],
    },
    labels: {
      description: 'What each node is called in prints: whole numbers. Those of n1, n2, ... unless given.',
      type: 'object',
      additionalProperties: { type: 'integer', minimum: 0 },
    },
  },
};

/** Fills in defaults and gives every node's account its balance. Throws ConfigError where it speaks of other nodes. */
export function resolveSnapshotConfig(config: Record<string, unknown>, nodes: readonly string[]): SnapshotBankConfig {
  const balances = resolveInitialBalances(
    (config.initialBalance ?? DEFAULT_BALANCE) as number | Record<string, number>,
    nodes,
  );
  const late = (config.late ?? []) as string[];
  for (const [index, name] of late.entries()) requireKnownNode(name, nodes, 'late', index);
  const defaultLabels = Object.fromEntries(nodes.map((node, index) => [node, index + 1]));
  const labels = resolvePerNode('labels', (config.labels ?? defaultLabels) as Record<string, number>, nodes);
  return { balances, manual: (config.manual ?? false) as boolean, late, labels };
}
