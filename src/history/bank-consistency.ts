/** What a consistency level of `system: bank` requires, beyond the conservation of money. */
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
