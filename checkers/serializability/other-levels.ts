import type { Transactions } from '../../src/history/transactions/model.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from './levels.js';

/**
 * Of a history that breaks a level, which of the others it keeps and which it breaks too, as far as `judge` says. Who breaks
 * one breaks all that include it, which are not judged; LEVELS has the weaker ones first.
 */
export function checkOtherLevels(
  violated: IsolationLevel,
  { hasRealTime }: Pick<Transactions, 'hasRealTime'>,
  check: (level: IsolationLevel) => boolean | undefined,
): Partial<Record<IsolationLevel, boolean>> {
  const holds: Partial<Record<IsolationLevel, boolean>> = { [violated]: false };
  for (const level of Object.keys(ISOLATION_LEVELS) as IsolationLevel[]) {
    const impliesViolated = Object.entries(holds).some(
      ([other, satisfied]) => !satisfied && levelImplies(level, other as IsolationLevel),
    );
    const satisfied = impliesViolated
      ? false
      : ISOLATION_LEVELS[level].order === 'real-time' && !hasRealTime
        ? undefined
        : check(level);
    if (satisfied !== undefined) holds[level] = satisfied;
  }
  return holds;
}
