import { ConfigError } from '../../system/system.js';

const MONEY = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER };

/** Returns the JSON Schema of `initialBalance` for systems in which each node owns an account. */
export function initialBalanceSchema(defaultBalance: number): object {
  return {
    description: 'Initial balance of each account, in minor units: one number, or an object with an entry per node.',
    anyOf: [MONEY, { type: 'object', additionalProperties: MONEY }],
    default: defaultBalance,
  };
}

/**
 * Resolves `initialBalance` to a balance per node, in minor units. Throws ConfigError if its entries do not match `nodes`,
 * or if the total is too large to represent exactly.
 */
export function resolveInitialBalances(
  initialBalance: number | Readonly<Record<string, number>>,
  nodes: readonly string[],
): Record<string, number> {
  const balances = resolvePerNode('initialBalance', initialBalance, nodes);
  if (Number.isSafeInteger(Object.values(balances).reduce((sum, balance) => sum + balance, 0))) return balances;
  throw new ConfigError('the total of all balances is too large to represent exactly: keep it below 2^53', [
    'initialBalance',
  ]);
}

/**
 * Resolves the config value under `key`, which is one number or an entry per node, to a value per node. Throws
 * ConfigError.
 */
export function resolvePerNode(
  key: string,
  value: number | Readonly<Record<string, number>>,
  nodes: readonly string[],
): Record<string, number> {
  if (typeof value === 'number') return Object.fromEntries(nodes.map((node) => [node, value]));
  for (const node of nodes) {
    if (!Object.hasOwn(value, node))
      throw new ConfigError(`${key} has no entry for ${node}: add one for each node`, [key]);
  }
  for (const name of Object.keys(value)) requireKnownNode(name, nodes, key, name);
  return Object.fromEntries(nodes.map((node) => [node, value[node]!]));
}

/** Throws ConfigError if `name`, found at `path` in the configuration, is not a node. */
export function requireKnownNode(
  name: string,
  nodes: readonly string[],
  ...path: [key: string, subkey: string | number]
): void {
  if (nodes.includes(name)) return;
  throw new ConfigError(`${path[0]} refers to the unknown node ${name}: the nodes are ${nodes.join(', ')}`, path);
}
