import type { Transactions } from '../../../history/transactions/model.js';

const FAMILIES = ['read-committed', 'read-atomic', 'causal', 'prefix', 'snapshot-isolation', 'serializable'] as const;

type Family = (typeof FAMILIES)[number];

/**
 * What an isolation level requires. This deliberately repeats checkers/engines/transactions/levels.ts instead of importing
 * it.
 */
export interface LevelDefinition {
  /** The level without its `strict-` or `strong-session-` qualifier. */
  readonly family: Family;
  /** From `prefix` up: all reads of a transaction observe one prefix of the commit order. */
  readonly readsSnapshot: boolean;
  /** From `snapshot-isolation` up: two transactions that write the same key must not overlap. */
  readonly forbidsWriteConflicts: boolean;
  /**
   * Adya's PL-2: the commit order must agree with the version order and with reads-from, and a read may return any
   * committed version. This is `read-committed`, except for register logs that count sessions at every level. Those
   * follow Biswas and Enea's stronger definition (see visibility.ts).
   */
  readonly isPl2: boolean;
  /** A transaction must follow the earlier transactions of its session. */
  readonly respectsSessions: boolean;
  /** A transaction must follow every transaction that completed before it was invoked. */
  readonly respectsRealTime: boolean;
}

/** Returns the definition of the named level for this log, or undefined if there is no such level. */
export function defineLevel(name: string, { enforcesSessionOrder, model }: Transactions): LevelDefinition | undefined {
  const qualifier = ['strict-', 'strong-session-'].find((prefix) => name.startsWith(prefix)) ?? '';
  const family = FAMILIES.find((candidate) => qualifier + candidate === name);
  if (family === undefined) return undefined;
  const forbidsWriteConflicts = family === 'snapshot-isolation' || family === 'serializable';
  // Only these two families have qualified forms.
  if (qualifier !== '' && !forbidsWriteConflicts) return undefined;
  return {
    family,
    readsSnapshot: family === 'prefix' || forbidsWriteConflicts,
    forbidsWriteConflicts,
    isPl2: family === 'read-committed' && !(enforcesSessionOrder && model === 'register'),
    respectsSessions: enforcesSessionOrder || qualifier !== '' || family === 'causal' || family === 'prefix',
    respectsRealTime: qualifier === 'strict-',
  };
}
