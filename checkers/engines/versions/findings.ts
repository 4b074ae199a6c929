import { formatAccount } from '../../../src/history/account-names.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import type { Findings } from '../../base/checker.js';
import { createFindings } from '../../base/findings.js';
import { operationNoun } from '../../evidence/bank/transfer-requests.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import { askedMembersOf } from '../../evidence/members/asked-members.js';
import { describeMissedLag, NO_SESSION_MOVED } from '../../evidence/versions/lag.js';
import type { SessionStep, WriteId } from '../../evidence/versions/steps.js';
import type { SessionCoverage } from './check.js';
import { type SessionAnalysis, writerOf } from './log.js';

/** Creates the findings collector that the four session guarantee checkers share. */
export function createSessionFindings({ history, model }: SessionAnalysis) {
  const findings = createFindings(history);
  return {
    unjudged: findings.unjudged,
    report: findings.lazyViolation,
    /** Reports a missing write once per rule and session, however many steps lack it. */
    reportMissing(
      rule: string,
      { session }: SessionStep,
      { stream, seq }: WriteId,
      explain: Parameters<typeof findings.lazyViolation>[1],
    ): void {
      if (addIfAbsent(findings.reportedKeys, `${rule} ${session} ${stream} ${seq}`))
        findings.lazyViolation(rule, explain);
    },
    /** Marks rules as not checked if the results of some operations do not show which writes they reflect. */
    markUnclear(rules: string | readonly string[], operations: number): void {
      if (operations === 0) return;
      const what = operations === 1 ? '1 operation' : `${operations} operations`;
      if (model === 'balance-only') {
        const why = `cannot determine from the balance alone which writes ${what} observed`;
        findings.unjudged(rules, 'ambiguous', why);
      } else findings.unjudged(rules, 'unsupported', `${what} did not return a list of the observed writes`);
    },
    done({ pairs, moved, sessions, hasLag }: SessionCoverage, counts: Record<string, number> = {}): Findings {
      if (pairs > 0 && moved === 0) findings.warn(NO_SESSION_MOVED);
      if (!hasLag) findings.miss(describeMissedLag(history, moved > 0));
      return findings.done({ pairs, moved, sessions, ...counts });
    },
  };
}

export function sessionClientOf({ history }: SessionAnalysis, { session }: SessionStep): string {
  return formatIncarnation(history, session);
}

export function sessionNodeOf({ history, operations }: SessionAnalysis, { at, operation }: SessionStep): string {
  return askedMembersOf(history).get(operations.invoke[operation]) ?? history.participants[at] ?? 'a node';
}

/** Formats a step's request: `deposit c3-4 (amount 50)`, `transfer c1-1 (amount 4, to account b)`. */
export function formatSessionRequest({ history, operations }: SessionAnalysis, { operation }: SessionStep): string {
  const { do: operationName, tx, amount, to } = operations.args(operation);
  const name = typeof operationName === 'string' ? operationNoun(operationName) : 'operation';
  const id = typeof tx === 'string' ? ` ${tx}` : '';
  const details = [
    ...(typeof amount === 'number' ? [`amount ${amount}`] : []),
    ...(typeof to === 'string' ? [`to account ${formatAccount(history, to)}`] : []),
  ];
  return `${name}${id}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
}

/** Formats a step's result: `balance 400`, `balance 14 for account b (version 3)`. */
export function formatSessionResult({ history, operations }: SessionAnalysis, { operation }: SessionStep): string {
  const { balance, version, account } = operations.result(operation);
  const isOnlyAccount = Object.keys(history.header.accounts).length < 2;
  const where = typeof account === 'string' && !isOnlyAccount ? ` for account ${formatAccount(history, account)}` : '';
  const observed = typeof balance === 'number' ? `balance ${balance}` : 'a state';
  return typeof version === 'number' ? `${observed}${where} (version ${version})` : `${observed}${where}`;
}

/**
 * Describes a missing write: its name, client, node and acknowledgment event. `row` is -1 if it was never acknowledged.
 */
export function describeSessionWrite(log: SessionAnalysis, write: WriteId, step: SessionStep) {
  const writer = writerOf(log, write, step);
  if (writer === undefined) {
    const stream = log.streams[write.stream];
    const name =
      log.model === 'set'
        ? `write ${stream}:${write.seq}`
        : `version ${write.seq} of account ${formatAccount(log.history, stream)}`;
    return { name, row: -1, node: '', client: '' };
  }
  const row = log.operations.end[writer.operation];
  return {
    name: formatSessionRequest(log, writer),
    row,
    node: sessionNodeOf(log, writer),
    client: sessionClientOf(log, writer),
  };
}
