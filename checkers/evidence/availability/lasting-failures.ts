/**
 * Decides whether a node that fails requests at the end of a run is broken, or has a reason: a fault, its role, or the data.
 * Failures that the scenario expects never count, and `listUnexplained` drops those that a fault explains. The first case that
 * applies decides:
 *
 *     1. The node has answered nothing since the last fault, or stays silent after a timeout.
 *     2. Many requests failed after its last answer, and either one is a real failure or another node served such requests.
 *     3. Its last requests of one kind all timed out.
 *     4. It serves other kinds of request, but keeps failing one kind.
 *
 * For example, a node that still serves reads but throws on every write falls under 4. `interpretReply` distinguishes an answer from a
 * failure and from a refusal, which a healthy follower may give too. Operations are indexes, in the order of invocation.
 */

import { ERROR_CODES, isFinalAnswerCode, isUnavailableCode } from '../../../src/history/error-codes.js';
import { findFaultKind, isFaultGenerator } from '../../../src/history/fault-kinds.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { traitsOf } from '../../../src/history/traits.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { clientOperationsOf } from '../calls/operations.js';
import { faultImpactOf, faultInstancesOf } from '../faults/fault-impact.js';
import { faultLookupOf, hasFaultOrLoss } from '../faults/fault-lookup.js';
import {
  hasWaitedOut,
  interpretReply,
  isAnsweredByNode,
  mayHaveOneLeader,
  requestsByNodeOf,
  wasServed,
} from './node-answers.js';
import { LONG_SILENCE, MIN_ATTEMPTS, MIN_FAILURES_OF_KIND, MIN_RECOVERY_ATTEMPTS } from './thresholds.js';

/** Returns the failures after a node's last answer that no fault explains, or else those of one kind of operation. */
export function findLastingFailures(
  history: History,
  node: string,
  lastAnswer: number,
  isExpected: (operation: number) => boolean,
): number[] {
  const { invoke, name, args, isHarness } = clientOperationsOf(history);
  const own = requestsByNodeOf(history).get(node) ?? [];
  const hasAnsweredSinceFaults = invoke[lastAnswer] > faultImpactOf(history).lastEnd;
  const classes = operationClassesOf(history);
  const isAcknowledged = (i: number) => classes[i].class === 'acknowledged';
  const failed = listUnexplained(
    history,
    node,
    isExpected,
    own.filter((i) => i > lastAnswer),
  );
  let served: Set<unknown> | undefined;
  // A node that has served a request cannot stop understanding it.
  const rejectsOnceServedRequest = (i: number) =>
    classes[i].code === ERROR_CODES.malformedRequest.code &&
    (served ??= new Set(own.filter(isAcknowledged).map((j) => canonicalJson(args(j))))).has(canonicalJson(args(i)));
  const isFailure = (i: number) => interpretReply(history, i) === 'failure' || rejectsOnceServedRequest(i);
  // Among equal nodes, no role explains that one never serves what the others do. A node's own error 11 may be a read replica's.
  const isUnexcused = (i: number) =>
    interpretReply(history, i) !== 'answer' &&
    (traitsOf(history.header.spec).hasAdapterErrors || !isUnavailableCode(classes[i].code));
  const isAloneInFailing = (sent: readonly number[]) =>
    sent.every(isUnexcused) && !mayHaveOneLeader(history) && isServedElsewhere(history, sent);
  if (!hasAnsweredSinceFaults || staysSilent(history, own, failed)) return failed;
  // An error that every node gives may be a normal answer, such as "sold out".
  const isMany = failed.length >= (failed.some(isHarness) ? MIN_RECOVERY_ATTEMPTS : MIN_ATTEMPTS);
  if (isMany && (failed.some(isFailure) || isServedElsewhere(history, failed))) return failed;
  const ignored = findIgnoredKind(history, own, isExpected);
  if (ignored !== undefined) return ignored;
  if (own.filter((i) => !isAcknowledged(i)).length < MIN_RECOVERY_ATTEMPTS) return [];
  // A node that serves reads may refuse writes, but must not break on them all.
  const byKind = [...Map.groupBy(own, name).values()].map((sent) =>
    listUnexplained(
      history,
      node,
      isExpected,
      sent.length >= MIN_ATTEMPTS && isAloneInFailing(sent)
        ? sent
        : sent.slice(sent.findLastIndex((i) => !isFailure(i)) + 1),
    ),
  );
  return (
    byKind.find(
      (ofKind) => ofKind.length >= MIN_ATTEMPTS || isServedElsewhere(history, ofKind) || hasWaitedOut(history, ofKind),
    ) ?? []
  );
}

/** Whether an operation timed out after the last fault. A lost message explains that, unless it is a final read. */
function isUnexplainedTimeout(history: History, operation: number): boolean {
  const { invoke, end, isHarness } = clientOperationsOf(history);
  return (
    hasTimedOut(history, operation) &&
    invoke[operation] > faultImpactOf(history).lastEnd &&
    (isHarness(operation) || !hasFaultOrLoss(history, invoke[operation], end[operation]))
  );
}

/** Whether the node sent nothing in time, or its adapter gave up waiting for it. */
export function hasTimedOut(history: History, operation: number): boolean {
  return operationClassesOf(history)[operation].cause === 'timeout' && !isAnsweredByNode(history, operation);
}

/**
 * Whether one of the failures is a timeout after which the node never answered again. One suffices, because the longer the
 * timeout, the fewer requests fit into a run: any count could be avoided by raising it.
 */
function staysSilent(history: History, own: readonly number[], failed: readonly number[]): boolean {
  const { end } = clientOperationsOf(history);
  const last = failed.findLast((i) => isUnexplainedTimeout(history, i));
  return last !== undefined && !own.some((i) => end[i] > end[last] && isAnsweredByNode(history, i));
}

/**
 * Returns the last requests of one kind if they all timed out, and their clients have waited long in total. Any wait is too long
 * for a node that must reply to everything, in a run without faults: only `limits.patience` keeps that from being a violation.
 */
function findIgnoredKind(
  history: History,
  own: readonly number[],
  isExpected: (operation: number) => boolean,
): number[] | undefined {
  const { invoke, end, name } = clientOperationsOf(history);
  const { hasAdapterErrors, toleratesErrors } = traitsOf(history.header.spec);
  const mustReply = !hasAdapterErrors && !toleratesErrors && faultImpactOf(history).lastEnd < 0;
  const waitOf = (i: number) => history.time[end[i]] - history.time[invoke[i]];
  return [...Map.groupBy(own, name).values()]
    .map((sent) => sent.slice(sent.findLastIndex((i) => isExpected(i) || !isUnexplainedTimeout(history, i)) + 1))
    .filter((timeouts) => timeouts.length > 0)
    .find((timeouts) => mustReply || timeouts.reduce((sum, i) => sum + waitOf(i), 0) >= LONG_SILENCE);
}

/** Whether the last few failures of one kind all came after another node had served that kind, since the last fault. */
function isServedElsewhere(history: History, failed: readonly number[]): boolean {
  const { invoke, end, args } = clientOperationsOf(history);
  const first = failed.at(-MIN_FAILURES_OF_KIND);
  if (first === undefined) return false;
  const since = Math.max(faultImpactOf(history).lastEnd, invoke[failed[0]]);
  return invoke.some(
    (row, i) => row > since && end[i] < end[first] && args(i).do === args(first).do && wasServed(history, i),
  );
}

/** Any fault explains a few failures. Only one that names the node explains many, while another node serves requests. */
function listUnexplained(
  history: History,
  node: string,
  isExpected: (operation: number) => boolean,
  failures: readonly number[],
): number[] {
  const { invoke, end, isHarness } = clientOperationsOf(history);
  // Nodes need not support the harness's requests.
  const unexpected = failures.filter(
    (i) => !isExpected(i) && !(isHarness(i) && isFinalAnswerCode(operationClassesOf(history)[i].code)),
  );
  if (unexpected.length === 0) return [];
  const targetingFaults = faultInstancesOf(history).filter(
    ({ kind, options, entry }) =>
      !isFaultGenerator(kind) && (findFaultKind(kind)?.cutsOffPeers || namesNode([options, entry.only], node)),
  );
  const isDisturbed = (i: number) => faultLookupOf(history)(invoke[i], end[i]);
  const untargeted = unexpected.filter(
    (i) => !isDisturbed(i) || targetingFaults.every((fault) => end[i] < fault.begin || fault.end < invoke[i]),
  );
  const isOtherServing = [...requestsByNodeOf(history)].some(
    ([other, sent]) => other !== node && sent.some((i) => i > untargeted[0] && wasServed(history, i) && isDisturbed(i)),
  );
  const hasNeverAnswered = failures.length === requestsByNodeOf(history).get(node)!.length;
  return isOtherServing && (hasNeverAnswered || untargeted.length >= MIN_RECOVERY_ATTEMPTS)
    ? untargeted
    : untargeted.filter((i) => !isDisturbed(i));
}

/** Each kind of fault has its own keys for its targets. */
function namesNode(value: unknown, node: string): boolean {
  return typeof value === 'object'
    ? Object.entries(value ?? {})
        .flat()
        .some((part) => namesNode(part, node))
    : value === node;
}
