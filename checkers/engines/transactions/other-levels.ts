import type { Transactions } from '../../../src/history/transactions/model.js';
import { ISOLATION_LEVELS, type IsolationLevel, levelImplies } from './levels.js';

/**
 * Given a violated level, determines which other levels hold. A level is left out if `check` returns undefined. A level
 * that implies a violated one is marked as violated without a check. That works because ISOLATION_LEVELS lists weaker
 * levels first.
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
