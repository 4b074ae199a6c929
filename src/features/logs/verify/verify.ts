import type { BeginCommitCertificate, Certificate } from '../../../history/certificate.js';
import { type Transactions, TX_OUTCOME } from '../../../history/transactions/model.js';
import { checkCycleCertificate } from './cycle.js';
import { checkNoOrderExists } from './exhaustive.js';
import { deriveLogFacts, filledInt32Array, type LogFacts, NO_POSITION } from './facts.js';
import { defineLevel } from './level-definition.js';
import { checkCommitOrder } from './order.js';

/**
 * Checks a certificate (specs/certificate.schema.json) against the log that it was issued for. Returns the reason why
 * it does not prove its claim, or undefined if it does. Every `check...` function in this folder follows that
 * convention.
 *
 * The verifier shares only the history reader with the checkers, so a checker bug cannot make a wrong certificate
 * valid.
 *
 * | kind                                    | claim                                  | checked in    |
 * |-----------------------------------------|----------------------------------------|---------------|
 * | order, commit-order, begin-commit-order | this order satisfies the level         | order.ts      |
 * | cycle                                   | the level forbids these dependencies   | cycle.ts      |
 * | pair, exhausted                         | these transactions have no valid order | exhaustive.ts |
 *
 * Orders and cycles take linear time (at `causal`, linear time per session). `pair` and `exhausted` need a search,
 * which ends when `isTimeUp` returns true.
 */
export function findCertificateFlaw(
  certificate: Certificate,
  log: Transactions,
  isTimeUp?: () => boolean,
): string | undefined {
  if (certificate.kind === 'none') return certificate.why;
  const level = defineLevel(certificate.level, log);
  if (level === undefined) return `unknown isolation level ${JSON.stringify(certificate.level)}`;
  if (level.respectsRealTime && !log.hasRealTime)
    return `${certificate.level} requires real-time order, which the log does not record`;

  switch (certificate.kind) {
    case 'cycle':
      return checkCycleCertificate(deriveLogFacts(log, level), certificate);
    case 'pair':
    case 'exhausted':
      return checkNoOrderExists(deriveLogFacts(log, level), certificate, isTimeUp);
    case 'begin-commit-order':
      return checkBeginsAndCommits(deriveLogFacts(log, level, certificate.made), certificate);
    case 'order':
    case 'commit-order':
      return (
        checkMembership(log, certificate.transactions) ??
        checkCommitOrder(deriveLogFacts(log, level, certificate.made), certificate.transactions)
      );
  }
}

/**
 * Point 2t is the begin of transaction t, and 2t + 1 is its commit. There must be as many begins as commits. A
 * transaction whose begin is missing is treated as beginning after all commits.
 */
function checkBeginsAndCommits(facts: LogFacts, { points }: BeginCommitCertificate): string | undefined {
  const commits: number[] = [];
  const begins = filledInt32Array(facts.log.count, NO_POSITION);
  for (const point of points) {
    const transaction = point >> 1;
    const isCommit = point % 2 === 1;
    if (isCommit) commits.push(transaction);
    else if (transaction < begins.length) begins[transaction] = commits.length;
  }
  if (points.length !== 2 * commits.length) return 'a transaction begins twice or never commits';
  return checkMembership(facts.log, commits) ?? checkCommitOrder(facts, commits, begins);
}

/** An order must list every `ok` transaction once and no `fail` transaction. It may list an `info` transaction once. */
function checkMembership({ count, outcome }: Transactions, order: readonly number[]): string | undefined {
  const isListed = new Uint8Array(count);
  for (const t of order) {
    // Outside the log, the lookup gives undefined.
    if (isListed[t] !== 0) return `transaction ${t} is listed twice or is not in the log`;
    isListed[t] = 1;
  }
  for (let t = 0; t < count; t++) {
    if (outcome[t] === TX_OUTCOME.ok && isListed[t] === 0) return `transaction ${t} committed but is not in the order`;
    if (outcome[t] === TX_OUTCOME.fail && isListed[t] === 1) return `transaction ${t} aborted but is in the order`;
  }
  return undefined;
}
