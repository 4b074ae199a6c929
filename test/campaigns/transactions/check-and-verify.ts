import { createSearchBudget } from '../../../checkers/base/search-budget.js';
import { checkKnownOrder } from '../../../checkers/engines/transactions/known-order/check.js';
import type { IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { IsolationResult } from '../../../checkers/engines/transactions/result.js';
import { checkUnknownOrder } from '../../../checkers/engines/transactions/unknown-order/check.js';
import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { inferSoleWriters } from '../../../src/history/transactions/sole-writers.js';
import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { isValidByBruteForce } from './certificate-oracle.js';
import { BRUTE_FORCE_MAX_TRANSACTIONS } from './restrict-log.js';
import { tamperWithCertificate } from './tamper-certificate.js';

/** A campaign failure: a short category to group by, and a sentence of detail. */
export interface CampaignProblem {
  category: string;
  summary: string;
}

/** The result of checking one log at one level and verifying its certificate. */
export interface VerifiedCheck {
  verdict: 'pass' | 'fail' | 'unknown';
  /** Whether there is a certificate and the verifier accepts it. */
  isProved: boolean;
  result: IsolationResult;
  problems: CampaignProblem[];
  /** Counts of the tampered certificates, by kind, method and outcome. */
  counts: Record<string, number>;
}

/**
 * Checks a log and passes the certificate to the verifier, which must accept it. If `shouldTamper` is set, the verifier
 * must then reject tampered copies of the certificate or the log, unless brute force shows that a copy is still valid.
 * For small logs, brute force must also confirm the original, and the verifier must not reject an order that brute
 * force accepts.
 */
export function checkAndVerify(
  log: Transactions,
  level: IsolationLevel,
  seed: number,
  shouldTamper = true,
): VerifiedCheck {
  const check = log.model === 'register' ? checkUnknownOrder : checkKnownOrder;
  const result = check(log, level, createSearchBudget(2e8));
  const { certificate, anomalies, unknown } = result;
  const verdict = anomalies.length > 0 ? 'fail' : unknown === undefined ? 'pass' : 'unknown';
  const counts: Record<string, number> = {};
  const problems: CampaignProblem[] = [];
  const addProblem = (category: string, detail: string) =>
    void problems.push({ category, summary: `${level}, ${verdict}: ${certificate.kind}: ${detail}` });
  const count = (category: string) => {
    counts[category] = (counts[category] ?? 0) + 1;
  };
  count(`certificates: ${certificate.kind}`);
  if (certificate.kind === 'none') {
    if (verdict === 'pass') addProblem('unproved pass', 'the pass has no certificate');
    return { verdict, isProved: false, result, problems, counts };
  }
  const provesPass = certificate.kind.endsWith('order');
  if (provesPass !== (verdict === 'pass'))
    addProblem('wrong kind', 'this kind of certificate does not prove this verdict');
  const rejection = findCertificateFlaw(certificate, log);
  if (rejection !== undefined) addProblem('rejected', rejection);
  const isSmall = log.count <= BRUTE_FORCE_MAX_TRANSACTIONS;
  if (isSmall && isValidByBruteForce(certificate, log) === false)
    addProblem('invalid', 'brute force rejects the certificate');
  if (!shouldTamper) return { verdict, isProved: rejection === undefined, result, problems, counts };
  const random = randomSequence(keyedRandom(seed, 'alter', level));
  for (const { method, certificate: tampered, log: tamperedLog = log, isCertainlyInvalid } of tamperWithCertificate(
    certificate,
    log,
    random,
  )) {
    count(`${certificate.kind}: ${method}`);
    // The history reader infers the writers of versions, so repeat that for the tampered log.
    if (tamperedLog !== log && log.model === 'versioned') inferSoleWriters(tamperedLog);
    const isAccepted = findCertificateFlaw(tampered, tamperedLog) === undefined;
    if (isAccepted) {
      const isValid = isCertainlyInvalid ? false : isValidByBruteForce(tampered, tamperedLog);
      if (isValid === false) addProblem('accepted', `with ${method}: ${JSON.stringify(tampered)}`);
      else count(`${certificate.kind}: ${isValid ? 'still valid' : 'accepted, too large for brute force'}`);
    } else if (isSmall && provesPass && !('made' in certificate) && isValidByBruteForce(tampered, tamperedLog)) {
      addProblem('rejected although valid', `with ${method}: ${JSON.stringify(tampered)}`);
    }
  }
  return { verdict, isProved: rejection === undefined, result, problems, counts };
}
