import type { Certificate } from '../../../../src/history/certificate.js';
import type { IsolationLevel } from '../../levels.js';
import { MAX_VERIFIABLE_TRANSACTIONS } from '../../pair-certificate.js';
import { noCertificate } from '../../result.js';
import type { KnownOrderAnalysis } from '../analysis.js';
import { violateInIsolation } from './resolve.js';

/** Certifies that no order exists. This is possible only if the involved transactions are few and fail in isolation. */
export function certifyExhausted(
  analysis: KnownOrderAnalysis,
  level: IsolationLevel,
  involved: readonly number[],
): Certificate {
  const { transactions } = analysis.index;
  if (transactions.model !== 'append')
    return noCertificate(
      level,
      'every assignment of versions to indeterminate writes failed, which a certificate cannot express',
    );
  if (involved.length > MAX_VERIFIABLE_TRANSACTIONS)
    return noCertificate(
      level,
      `no order is valid, but the proof involves more than ${MAX_VERIFIABLE_TRANSACTIONS} transactions`,
    );
  if (!violateInIsolation(analysis, level, involved))
    return noCertificate(
      level,
      'no order is valid, but the involved transactions could not be shown to fail without the rest of the log',
    );
  return { kind: 'exhausted', level, transactions: [...involved] };
}
