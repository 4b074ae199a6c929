import type { Certificate } from '../history/certificate.js';
import { type Transactions, TX_OUTCOME } from '../history/transactions/model.js';
import { checkCycleCertificate } from './cycle.js';
import { checkNoOrderExists } from './exhaustive.js';
import { deriveLogFacts, filledInt32Array, NEVER } from './facts.js';
import { defineLevel } from './level-definition.js';
import { checkCommitOrder } from './order.js';

/**
 * Why a certificate (specs/certificate.schema.json) does not prove what it says of the log that it is about; undefined: it
 * does. Shares only the reader with the checkers. Linear time, at causal for each session; but for what is tried out.
 */
export function findCertificateFlaw(
  certificate: Certificate,
  log: Transactions,
  isTimeUp?: () => boolean,
): string | undefined {
  const { kind, level } = certificate;
  const meaning = defineLevel(level, log);
  if (kind === 'none') return certificate.why;
  if (meaning === undefined) return `there is no level ${JSON.stringify(level)}`;
  if (meaning.realTime && !log.hasRealTime) return `it is about ${level}, but the log does not tell real time`;
  const facts = deriveLogFacts(log, meaning, kind.endsWith('order') && 'made' in certificate ? certificate.made : []);
  if (kind === 'cycle') return checkCycleCertificate(facts, certificate);
  if (kind === 'exhausted' || kind === 'pair') return checkNoOrderExists(facts, certificate, isTimeUp);
  const points = kind === 'begin-commit-order' ? certificate.points : [];
  const order = kind === 'begin-commit-order' ? [] : [...certificate.transactions];
  const begins = filledInt32Array(log.count, NEVER);
  for (const point of points)
    if (point % 2 === 1) order.push(point >> 1);
    else begins[point >> 1] = order.length;
  if (points.length > 0 && points.length !== 2 * order.length) return 'something begins twice, or does not commit';
  const times = filledInt32Array(log.count, 0);
  for (const t of order) if (times[t]++ !== 0) return `transaction ${t} is in it twice, or not in the log`;
  const wrong = log.outcome.findIndex(
    (how, t) => how !== TX_OUTCOME.info && times[t] !== Number(how === TX_OUTCOME.ok),
  );
  if (wrong >= 0) return `transaction ${wrong} ${times[wrong] === 0 ? 'is ok and not' : 'failed and is'} in it`;
  return checkCommitOrder(facts, order, points.length > 0 ? begins : undefined);
}
