import type { Transactions } from '../history/transactions/model.js';

export type LevelDefinition = NonNullable<ReturnType<typeof defineLevel>>;
const FAMILIES = ['read-committed', 'read-atomic', 'causal', 'prefix', 'snapshot-isolation', 'serializable'] as const;

/**
 * What a level means: as checkers/serializability/levels.ts, repeated on purpose. `sessions`, `realTime`: whether they count;
 * `isFree`: it asks only for an order of commits that is that of versions (Adya's PL-2). Undefined: there is no such level.
 */
export function defineLevel(level: string, { enforcesSessionOrder: sessionsCount, model }: Transactions) {
  const [, prefix, name] = /^(strict-|strong-session-)?(.*)$/.exec(level)!;
  const rank = (FAMILIES as readonly unknown[]).indexOf(name);
  if (rank < (prefix === undefined ? 0 : 4)) return undefined;
  const sessions = sessionsCount || prefix !== undefined || rank === 2 || rank === 3;
  const isFree = rank === 0 && !(sessionsCount && model === 'register');
  const realTime = prefix === 'strict-';
  return { family: FAMILIES[rank]!, isFree, isWeak: rank < 3, isStrong: rank > 3, sessions, realTime };
}
