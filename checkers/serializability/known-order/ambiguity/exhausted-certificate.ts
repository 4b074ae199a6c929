import type { Certificate } from '../../../../src/history/certificate.js';
import type { IsolationLevel } from '../../levels.js';
import { MAX_VERIFIABLE_TRANSACTIONS } from '../../pair-certificate.js';
import type { KnownOrderAnalysis } from '../analysis.js';
import { noCertificate } from '../certify.js';
import { violateInIsolation } from './resolve.js';

/** The proof that no way to order some transactions will do, where these are few and fail by themselves. */
export function certifyExhausted(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  involved: readonly number[],
): Certificate {
  const { transactions } = analysis.index;
  if (transactions.model !== 'append')
    return noCertificate(
      level,
      'every way to say who made which version was tried, and somebody else cannot know that',
    );
  if (involved.length > MAX_VERIFIABLE_TRANSACTIONS)
    return noCertificate(
      level,
      `every order was tried and none will do, but no ${MAX_VERIFIABLE_TRANSACTIONS} transactions at most show it`,
    );
  if (!violateInIsolation(analysis, level, involved))
    return noCertificate(
      level,
      'every way was tried and none will do, but a part of the transactions does not show it',
    );
  return { kind: 'exhausted', level, transactions: [...involved] };
}
