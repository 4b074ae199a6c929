import { HASH_PROFILES } from '../../history/block-hash.js';
import { initialBalanceSchema, resolveInitialBalances } from '../per-node-config.js';

/** What every node receives in `init`. */
export interface LedgerConfig {
  /** Money of each node's account at the start, in minor units. */
  balances: Record<string, number>;
  /** How long a node stays in its critical section, in milliseconds. */
  holdMs: number;
  /** How a block's bytes are laid out for hashing. */
  hashProfile: string;
  /** Digits of a printed amount behind the point: 2 means that the minor unit is a cent. */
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
      description: "How a block's bytes are laid out for hashing; the check hash-chain must be given the same one.",
      enum: Object.keys(HASH_PROFILES),
      default: 'netstring',
    },
    decimals: {
      description: 'Digits behind the point when money is printed as the original prints it.',
      type: 'integer',
      minimum: 0,
      maximum: 4,
      default: 0,
    },
  },
};

/** Fills in defaults and gives every node's account its balance. Throws ConfigError where it speaks of other nodes. */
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
