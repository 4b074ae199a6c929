import { ERROR_CODES, isUnavailableCode } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import type { RecordedOperation } from '../../base/checker.js';
import type { UncheckedCode, UnknownReason } from '../../base/verdict.js';
import { isSentElsewhere } from '../../evidence/availability/node-answers.js';
import { lastErrorsOf } from '../../evidence/calls/last-errors.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import { addressedNodeOf } from '../../evidence/members/asked-members.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';

export type WhyUnchecked = [reason: UnknownReason, why: string, code?: UncheckedCode];

/** Returns the last attempt at each read of a round. */
export function listLastAttempts(round: readonly RecordedOperation[]): RecordedOperation[] {
  return [...new Map(round.map((read) => [JSON.stringify([read.name, read.arguments, read.at]), read])).values()];
}

/** Returns a read that no node has served. */
export function findUnservedRead(reads: readonly RecordedOperation[]): RecordedOperation | undefined {
  const requests = Map.groupBy(reads, (read) => JSON.stringify([read.name, read.arguments]));
  return [...requests.values()].find((attempts) => attempts.every(({ kind }) => kind !== 'ok'))?.[0];
}

/** The latest round of final reads. With `gap` no rule can be checked on it, and with `doubt` none can be violated. */
export function readFinalRound(history: History, operations: readonly RecordedOperation[]) {
  const attempts = listLastAttempts(finalReadsOf(history).operations.map((i) => operations[i]));
  const explainFailed = (read: RecordedOperation | undefined): WhyUnchecked | undefined =>
    read && ['ambiguous', `the final "${read.name}" at ${read.at} did not succeed`];
  // One failure of each kind at each node is enough, however many keys there are.
  const failed = new Map(
    attempts.filter(({ kind }) => kind !== 'ok').map((read) => [`${read.at} ${read.name} ${read.kind}`, read]),
  );
  return {
    reads: attempts.filter(({ kind }) => kind === 'ok'),
    gap: whyNoRound(history, attempts.length) ?? explainFailed(findUnservedRead(attempts)),
    // A rule that holds says nothing about this node.
    broken: [...failed.values()].find((read) => isBrokenRead(history, operations, read)),
    // What a rule misses may be at the node that did not reply.
    doubt: explainFailed(attempts.find(({ kind }) => kind !== 'ok')),
  };
}

/**
 * Whether a read got an error that is no refusal by design. An adapter reports the exception of a read as it does a refusal, so
 * a node counts as a follower unless it has itself accepted all other requests since the last fault.
 */
function isBrokenRead(history: History, operations: readonly RecordedOperation[], read: RecordedOperation): boolean {
  const codeOf = (i: number) => lastErrorsOf(history).get(i)?.code;
  const code = codeOf(operations.indexOf(read));
  if (code === ERROR_CODES.crash.code && !isSentElsewhere(history, operations.indexOf(read))) return true;
  if (code === ERROR_CODES.notSupported.code || isSentElsewhere(history, operations.indexOf(read))) return false;
  const { invoke } = clientOperationsOf(history);
  const { lastEnd } = faultImpactOf(history);
  const others = [...invoke.keys()].filter(
    (i) => invoke[i] > lastEnd && operations[i].name !== read.name && addressedNodeOf(history, invoke[i]) === read.at,
  );
  return (
    others.some((i) => operations[i].kind === 'ok') &&
    !others.some((i) => operations[i].kind === 'fail' && isUnavailableCode(codeOf(i)))
  );
}

function whyNoRound(history: History, reads: number): WhyUnchecked | undefined {
  const unsettled = whyNoFinalState(history);
  if (unsettled !== undefined) return unsettled;
  if (history.header.host !== 'import' && runMilestonesOf(history).done < 0)
    return ['incomplete-history', 'the history ends before the final reads did'];
  const advice = 'Name the operations that read the state under "finalRead" in the system file';
  return reads > 0 ? undefined : ['unsupported', `the run has no final reads. ${advice}`];
}

/** The harness repeats its reads only for the system's own rules, so for others the system may have had too little time. */
export function whyNotAwaited(history: History, rule: string): WhyUnchecked | undefined {
  const { host, custom, patience = Infinity } = history.header;
  if (host === 'import' || custom?.checkers.some(({ rules }) => Object.hasOwn(rules, rule))) return undefined;
  const { invoke, isHarness } = clientOperationsOf(history);
  const first = invoke.find((_, i) => isHarness(i))!;
  if (history.time[runMilestonesOf(history).done] - history.time[first] >= patience) return undefined;
  return ['ambiguous', 'the run did not wait for it. List the rules under "checks" in the system file, and run again'];
}
