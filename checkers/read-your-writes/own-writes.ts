/**
 * A session is a list of steps, one for each successful operation of a client. A step has the writes that it made, and the `state`
 * that its reply reflects. If the reply has only a balance, several sets of writes may explain it, and the state is `unclear`. The
 * balance can still show that an own write is missing (`lacksOwnWrites`), or fit the client's own writes (`matchesOwnWrites`).
 */

import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import type { Findings } from '../base/checker.js';
import { step } from '../base/findings.js';
import { followSessions } from '../engines/versions/check.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionRequest,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from '../engines/versions/findings.js';
import { type SessionAnalysis, sessionAnalysisOf } from '../engines/versions/log.js';
import type { SessionStep } from '../evidence/versions/steps.js';

/** Follows each session, and compares its own writes with those that each of its later replies reflects. */
export function checkOwnWrites(history: History, rules: readonly string[]): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const ruleOf = ({ outcome }: SessionStep) => (outcome === 'refused' ? 'stale-refusal' : 'stale-read');
  const replyStep = (read: SessionStep) =>
    step(
      read.outcome === 'refused'
        ? `${sessionNodeOf(log, read)} refuses ${formatSessionRequest(log, read)}`
        : `${sessionNodeOf(log, read)} returns ${formatSessionResult(log, read)}`,
      end[read.operation],
    );

  const coverage = followSessions(log, 'own', 'reads', (read, missing) => {
    findings.reportMissing(ruleOf(read), read, missing, () => {
      const { name, node, client, row } = describeSessionWrite(log, missing, read);
      // A write set proves only what the reply lists. The balance itself may well include the write.
      const lack =
        log.model === 'set'
          ? `The write set in the reply lacks ${log.streams[missing.stream]}:${missing.seq},`
          : 'That state is missing';
      return [
        `${formatRead(log, read)}. ${lack} ${client || 'the client'}'s own ${name}${node === '' ? '' : `, which ${node} had acknowledged`}.`,
        step(`${node} acknowledges ${client}'s ${name}`, row),
        replyStep(read),
      ];
    });
  });
  // With balances only, the missing write may be unidentifiable although the balance provably lacks one.
  for (const read of log.steps) {
    if (!read.lacksOwnWrites || read.state !== 'unclear') continue;
    const wrote = ({ session, operation, writes }: SessionStep) =>
      session === read.session && operation < read.operation && writes.length > 0;
    const last = log.steps.findLast(wrote);
    if (last === undefined) continue;
    findings.report(ruleOf(read), () => {
      const client = sessionClientOf(log, read);
      const problem = hasBalance(log, read)
        ? `That is not the balance after all of ${client}'s own writes`
        : `${client}'s own earlier writes leave enough money for it`;
      return [
        `${formatRead(log, read)}. ${problem}.`,
        step(`${client} completes its latest write, ${formatSessionRequest(log, last)}`, end[last.operation]),
        replyStep(read),
      ];
    });
  }
  const initial: unknown[] = Object.values(history.header.accounts);
  // An initial balance would also fit a system that discards every write.
  const showsWrites = (read: SessionStep) =>
    read.matchesOwnWrites && !initial.includes(log.operations.result(read.operation).balance);
  // A user's system or an assignment output has no way to list its writes, so the right balance must suffice.
  const matching =
    traitsOf(history.header.spec).hasOwnOperations || (history.header.tool === 'output' && log.steps.some(showsWrites))
      ? log.steps.filter(({ state, matchesOwnWrites }) => state === 'unclear' && matchesOwnWrites)
      : [];
  findings.markUnclear(rules, coverage.unclear - matching.length);
  return findings.done(coverage);
}

function hasBalance({ operations }: SessionAnalysis, { operation }: SessionStep): boolean {
  return operations.result(operation).balance !== undefined;
}

function formatRead(log: SessionAnalysis, read: SessionStep): string {
  const client = sessionClientOf(log, read);
  const node = sessionNodeOf(log, read);
  const balance = formatSessionResult(log, read);
  if (read.outcome === 'read') return `${client} read ${balance} at ${node}`;
  const refused = `${node} refused ${client}'s ${formatSessionRequest(log, read)}`;
  return hasBalance(log, read) ? `${refused} based on ${balance}` : refused;
}
