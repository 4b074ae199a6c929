import {
  initialBalanceSchema,
  requireKnownNode,
  resolveInitialBalances,
  resolvePerNode,
} from '../common/per-node-config.js';

/** The configuration that every node receives in `init`. */
export interface SnapshotBankConfig {
  /** The initial balance of each node's account, in minor units. */
  balances: Record<string, number>;
  /** Whether a node consumes messages from other nodes only when a client requests it. */
  manual: boolean;
  /** Nodes that join only when a client sends them `create`. */
  late: string[];
  /** Each node's number in assignment output. */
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
      description: 'Whether a node consumes messages from other nodes only when a client requests it.',
      type: 'boolean',
      default: false,
    },
    late: {
      description: 'Nodes that join only when a client sends them create. All other nodes are members from the start.',
      type: 'array',
      items: { type: 'string' },
      uniqueItems: true,
      default: [],
    },
    labels: {
      description:
        'The integer that identifies each node in assignment output. Defaults to 1 for n1, 2 for n2, and so on.',
      type: 'object',
      additionalProperties: { type: 'integer', minimum: 0 },
    },
  },
};

/**
 * Fills in defaults and resolves each node's balance. Throws ConfigError if the configuration does not match `nodes`.
 */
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
