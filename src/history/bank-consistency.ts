import type { Header } from './header.js';

/** What a consistency level of a bank requires, beyond the conservation of money. */
export interface BankGuarantees {
  /** Transfers take effect in one order that respects real time, and every read returns a prefix of that order. */
  hasOneOrder: boolean;
  /** The checks that the level adds to the defaults of every level. */
  checks: readonly string[];
}

export const BANK_LEVELS = {
  linearizable: { hasOneOrder: true, checks: ['linearizability'] },
  sequential: {
    hasOneOrder: true,
    checks: ['serializability', 'read-your-writes', 'monotonic-reads', 'replica-agreement'],
  },
  serializable: { hasOneOrder: true, checks: ['serializability', 'replica-agreement'] },
  'read-your-writes': { hasOneOrder: false, checks: ['read-your-writes', 'replica-agreement'] },
  eventual: { hasOneOrder: false, checks: ['replica-agreement'] },
  saga: { hasOneOrder: false, checks: ['replica-agreement'] },
} as const satisfies Record<string, BankGuarantees>;

export type BankLevel = keyof typeof BANK_LEVELS;

/** Maps every accepted name to its level. */
export const BANK_LEVEL_NAMES: Readonly<Record<string, BankLevel>> = {
  ...Object.fromEntries(Object.keys(BANK_LEVELS).map((level) => [level, level as BankLevel])),
  'strict-serializable': 'linearizable',
  strict: 'linearizable',
  strong: 'linearizable',
  'strong-session-serializable': 'sequential',
  // A transfer writes every account that it reads, so snapshot isolation allows no write skew in a bank.
  'snapshot-isolation': 'serializable',
  'repeatable-read': 'serializable',
  'consistent-prefix': 'serializable',
  session: 'read-your-writes',
  convergent: 'eventual',
  convergence: 'eventual',
};

/** Returns the level that a bank's configuration selects. */
export function bankLevelOf({ consistency }: { consistency?: unknown }): BankLevel {
  return Object.hasOwn(BANK_LEVEL_NAMES, String(consistency)) ? BANK_LEVEL_NAMES[String(consistency)]! : 'linearizable';
}

/** The checks that some level adds. */
export const CHECKS_OF_LEVELS: readonly string[] = [
  ...new Set(Object.values(BANK_LEVELS).flatMap(({ checks }) => checks)),
];

/** Whether a check of a bank runs by default in this configuration. One that no level names always does. */
export function isCheckOfLevel(name: string, config: { consistency?: unknown }): boolean {
  const { checks }: BankGuarantees = BANK_LEVELS[bankLevelOf(config)];
  return !CHECKS_OF_LEVELS.includes(name) || (config.consistency !== undefined && checks.includes(name));
}

/** Whether each node has one account, which is named after it. No account then has replicas. */
export function hasAccountPerNode({ accounts, nodes }: Pick<Header, 'accounts' | 'nodes'>): boolean {
  return nodes.length > 0 && nodes.every((node) => Object.hasOwn(accounts, node));
}

/**
 * Returns the level that a bank has declared. A system file that lists its checks need not declare one. Its reads may then be as
 * stale as those checks allow, but must still show whole transfers and no overdraft.
 */
export function declaredLevelOf(header: Pick<Header, 'config' | 'spec' | 'accounts' | 'nodes'>): BankLevel | undefined {
  if (header.config.consistency !== undefined || !header.spec.hasNoDefaultLevel) return bankLevelOf(header.config);
  // A node that sends money replies before the receiver has it.
  return hasAccountPerNode(header) ? 'eventual' : undefined;
}
