import { HASH_PROFILES } from '../../history/block-hash.js';
import { initialBalanceSchema, resolveInitialBalances } from '../common/per-node-config.js';

/** The configuration that every node receives in `init`. */
export interface LedgerConfig {
  /** The initial balance of each node's account, in minor units. */
  balances: Record<string, number>;
  /** How long a node stays in its critical section, in milliseconds. */
  holdMs: number;
  /** How a block is serialized for hashing. */
  hashProfile: string;
  /** Decimal places of printed amounts. 2 means that the minor unit is a cent. */
  decimals: number;
}

const DEFAULT_BALANCE = 10;

/** JSON Schema of `config` in a scenario. */
export const LEDGER_CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    initialBalance: initialBalanceSchema(DEFAULT_BALANCE),
    holdMs: {
      description: 'How long a node stays in its critical section, in milliseconds.',
      type: 'integer',
      minimum: 0,
      maximum: 60_000,
      default: 0,
    },
    hashProfile: {
      description: 'How a block is serialized for hashing. The hash-chain checker must use the same profile.',
      enum: Object.keys(HASH_PROFILES),
      default: 'netstring',
    },
    decimals: {
      description: 'Decimal places of amounts in assignment output.',
      type: 'integer',
      minimum: 0,
      maximum: 4,
      default: 0,
    },
  },
};

/**
 * Fills in defaults and resolves each node's balance. Throws ConfigError if the configuration does not match `nodes`.
 */
export function resolveLedgerConfig(config: Record<string, unknown>, nodes: readonly string[]): LedgerConfig {
  return {
    balances: resolveInitialBalances(
      (config.initialBalance ?? DEFAULT_BALANCE) as number | Record<string, number>,
      nodes,
    ),
    holdMs: (config.holdMs ?? 0) as number,
    hashProfile: (config.hashProfile ?? 'netstring') as string,
    decimals: (config.decimals ?? 0) as number,
  };
}
