import { createSearchBudget } from '../../../checkers/core/search-budget.js';
import { checkKnownOrder } from '../../../checkers/serializability/known-order/check.js';
import type { IsolationLevel } from '../../../checkers/serializability/levels.js';
import type { IsolationResult } from '../../../checkers/serializability/result.js';
import { checkUnknownOrder } from '../../../checkers/serializability/unknown-order/check.js';
import type { Transactions } from '../../../src/history/transactions/model.js';
import { inferSoleWriters } from '../../../src/history/transactions/sole-writers.js';
import { keyedRandom, randomSequence } from '../../../src/node-api/random.js';
import { findCertificateFlaw } from '../../../src/verify/verify.js';
import { isValidByBruteForce } from './certificate-oracle.js';
import { BRUTE_FORCE_MAX_TRANSACTIONS } from './restrict-log.js';
import { tamperWithCertificate } from './tamper-certificate.js';

/** Something that is not as it should be: in a word or two, and in a sentence. */
export interface CampaignProblem {
  category: string;
  summary: string;
}

/** What a level came to on a log, and what is wrong with that. */
export interface VerifiedCheck {
  verdict: 'pass' | 'fail' | 'unknown';
  /** Whether a certificate came with it, which the verifier accepts. */
  isProved: boolean;
  result: IsolationResult;
  problems: CampaignProblem[];
  /** How many certificates of which kind were altered in which way, and what came of it. */
  counts: Record<string, number>;
}

/**
 * Judges a log at a level and hands what proves the verdict to the verifier, which must accept it, and then reject it
 * when something in it, or in the log, has been dropped, swapped or changed; unless it is still true, which the twin
 * decides. Where the log is small enough for the twin, that must also find the certificate true, and no order that the
 * verifier rejects. Unless `isAltered`, the certificate is verified as it is, and that is all.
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
    if (verdict === 'pass') addProblem('unproved pass', 'a pass without a certificate');
    return { verdict, isProved: false, result, problems, counts };
  }
  const provesPass = certificate.kind.endsWith('order');
  if (provesPass !== (verdict === 'pass')) addProblem('wrong kind', 'no certificate of such a verdict');
  const rejection = findCertificateFlaw(certificate, log);
  if (rejection !== undefined) addProblem('rejected', rejection);
  const isSmall = log.count <= BRUTE_FORCE_MAX_TRANSACTIONS;
  if (isSmall && isValidByBruteForce(certificate, log) === false) addProblem('false', 'the twin does not find it true');
  if (!shouldTamper) return { verdict, isProved: rejection === undefined, result, problems, counts };
  const random = randomSequence(keyedRandom(seed, 'alter', level));
  for (const { method, certificate: tampered, log: tamperedLog = log, isCertainlyInvalid } of tamperWithCertificate(
    certificate,
    log,
    random,
  )) {
    count(`${certificate.kind}: ${method}`);
    // Who made what is the reader's to say.
    if (tamperedLog !== log && log.model === 'versioned') inferSoleWriters(tamperedLog);
    const isAccepted = findCertificateFlaw(tampered, tamperedLog) === undefined;
    if (isAccepted) {
      const isValid = isCertainlyInvalid ? false : isValidByBruteForce(tampered, tamperedLog);
      if (isValid === false) addProblem('accepted', `with ${method}: ${JSON.stringify(tampered)}`);
      else count(`${certificate.kind}: ${isValid ? 'still true' : 'accepted, too large for the twin'}`);
    } else if (isSmall && provesPass && !('made' in certificate) && isValidByBruteForce(tampered, tamperedLog)) {
      addProblem('rejected though true', `with ${method}: ${JSON.stringify(tampered)}`);
    }
  }
  return { verdict, isProved: rejection === undefined, result, problems, counts };
}
