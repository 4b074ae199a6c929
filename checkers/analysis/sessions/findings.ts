import type { Findings } from '../../core/checker.js';
import { createFindings } from '../../core/findings.js';
import { addIfAbsent } from '../collections.js';
import { formatIncarnation } from '../incarnations.js';
import { type SessionAnalysis, type SessionStep, type WriteId, writerOf } from './log.js';
import type { SessionCoverage } from './required-writes.js';

export function createSessionFindings({ history, model }: SessionAnalysis) {
  const findings = createFindings(history);
  return {
    unjudged: findings.unjudged,
    report: findings.tell,
    /** However often a session's step lacks the same write: that is one mistake. */
    reportMissing(
      rule: string,
      { session }: SessionStep,
      { stream, seq }: WriteId,
      explain: Parameters<typeof findings.tell>[1],
    ): void {
      if (addIfAbsent(findings.told, `${rule} ${session} ${stream} ${seq}`)) findings.tell(rule, explain);
    },
    markUnclear(rules: string | readonly string[], operations: number): void {
      if (operations === 0) return;
      const what = operations === 1 ? 'one operation' : `${operations} operations`;
      if (model === 'balance-only') {
        const why = `from the balances that ${what} told it does not follow which writes they reflect`;
        findings.unjudged(rules, 'ambiguous', why);
      } else findings.unjudged(rules, 'unsupported', `the results of ${what} do not tell which writes they reflect`);
    },
    done({ pairs, moved, sessions }: SessionCoverage, counts: Record<string, number> = {}): Findings {
      if (pairs > 0 && moved === 0) findings.warn('no session moved to another node in between');
      return findings.done({ pairs, moved, sessions, ...counts });
    },
  };
}

export function sessionClientOf({ history }: SessionAnalysis, { session }: SessionStep): string {
  return formatIncarnation(history, session);
}

export function sessionNodeOf({ history }: SessionAnalysis, { at }: SessionStep): string {
  return history.participants[at] ?? 'a node';
}

/** "deposit c3-4 of 50". */
export function formatSessionRequest({ operations }: SessionAnalysis, { operation }: SessionStep): string {
  const { do: operationName, tx, amount, to } = operations.args(operation);
  const name = typeof operationName === 'string' ? operationName : 'operation';
  const id = typeof tx === 'string' ? ` ${tx}` : '';
  const money = typeof amount === 'number' ? ` of ${amount}` : '';
  return `${name}${id}${money}${typeof to === 'string' ? ` to ${to}` : ''}`;
}

/** What a step told of an account: "400", "14 in b (version 3)". */
export function formatSessionResult({ history, operations }: SessionAnalysis, { operation }: SessionStep): string {
  const { balance, version, account } = operations.result(operation);
  const isOnlyAccount = Object.keys(history.header.accounts).length < 2;
  const where = typeof account === 'string' && !isOnlyAccount ? ` in ${account}` : '';
  const observed = typeof balance === 'number' ? `${balance}` : 'a state';
  return typeof version === 'number' ? `${observed}${where} (version ${version})` : `${observed}${where}`;
}

/** A write that a step should have found: what the client was told of it, where, and in which row; -1 where nobody was. */
export function describeSessionWrite(log: SessionAnalysis, write: WriteId, step: SessionStep) {
  const writer = writerOf(log, write, step);
  if (writer === undefined) {
    const what = log.model === 'set' ? 'write' : 'version';
    return { name: `${what} ${write.seq} of ${log.streams[write.stream]}`, row: -1, node: '', client: '' };
  }
  const row = log.operations.end[writer.operation];
  return {
    name: formatSessionRequest(log, writer),
    row,
    node: sessionNodeOf(log, writer),
    client: sessionClientOf(log, writer),
  };
}
