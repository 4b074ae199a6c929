import type { History } from '../../src/history/history.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionRequest,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from '../analysis/sessions/findings.js';
import { type SessionAnalysis, type SessionStep, sessionAnalysisOf } from '../analysis/sessions/log.js';
import { followSessions } from '../analysis/sessions/required-writes.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { step } from '../core/findings.js';

/**
 * Read your writes (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): if a read follows a
 * write in a session, the state that it meets contains the write. A write without a known end obliges nobody.
 */
export const readYourWrites: Checker = {
  name: 'read-your-writes',
  says: 'what a client reads contains all that it wrote before in its session, at whichever node',
  rules: safetyRules({
    'stale-read': "a read contains the session's own earlier writes",
    'stale-refusal': "a withdrawal is refused only on a state that contains the session's own earlier writes",
  }),
  needs: { pairs: 'a client that reads after it has written' },
  evidence: 'results tell in `seen` which writes they reflect',
  check,
};

function check(history: History): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const ruleOf = ({ outcome: does }: SessionStep) => (does === 'refused' ? 'stale-refusal' : 'stale-read');
  const replyStep = (read: SessionStep) =>
    step(`${sessionNodeOf(log, read)} tells ${formatSessionResult(log, read)}`, end[read.operation]);

  const coverage = followSessions(log, 'own', 'reads', (read, missing) => {
    findings.reportMissing(ruleOf(read), read, missing, () => {
      const { name, node, client, row } = describeSessionWrite(log, missing, read);
      return [
        `${formatRead(log, read)} without its own ${name}, made at ${node}`,
        step(`${node} told ${client} that its ${name} was applied`, row),
        replyStep(read),
      ];
    });
  });
  // Of balances alone: no choice of writes that contains all its own makes this one.
  for (const read of log.steps) {
    if (!read.lacksOwnWrites || read.state !== 'unclear') continue;
    const wrote = ({ session, operation, writes }: SessionStep) =>
      session === read.session && operation < read.operation && writes.length > 0;
    const last = log.steps.findLast(wrote);
    if (last === undefined) continue;
    findings.report(ruleOf(read), () => {
      const but = hasBalance(log, read)
        ? 'which its own writes do not make, whichever of them one leaves out'
        : 'although what it had paid in and drawn itself before leaves enough for it';
      return [
        `${formatRead(log, read)}, ${but}`,
        step(`the last of them: ${formatSessionRequest(log, last)}`, end[last.operation]),
        replyStep(read),
      ];
    });
  }
  findings.markUnclear(Object.keys(readYourWrites.rules), coverage.unclear);
  return findings.done(coverage);
}

function hasBalance({ operations }: SessionAnalysis, { operation }: SessionStep): boolean {
  return operations.result(operation).balance !== undefined;
}

function formatRead(log: SessionAnalysis, read: SessionStep): string {
  const [client, node, balance] = [
    sessionClientOf(log, read),
    sessionNodeOf(log, read),
    formatSessionResult(log, read),
  ];
  if (read.outcome === 'read') return `${client} read ${balance} at ${node}`;
  const refused = `${client} was refused its ${formatSessionRequest(log, read)} at ${node}`;
  return hasBalance(log, read) ? `${refused}, which held ${balance}` : refused;
}
