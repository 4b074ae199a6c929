import { listDefaultRedirects } from '../../../src/history/error-table.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { interpretClass, type ReplyMeaning } from '../calls/classify-reply.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { operationEffectsOf, UNANSWERED } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../calls/operations.js';
import { repliedOperationsOf } from '../calls/replies.js';
import { faultImpactOf } from '../faults/fault-impact.js';
import { faultLookupOf } from '../faults/fault-lookup.js';
import { addressedMemberOf, askedMembersOf } from '../members/asked-members.js';
import { memberEventsOf } from '../members/member-events.js';
import { MIN_ATTEMPTS, MIN_PATIENCE_SHARE, MIN_RECOVERY_ATTEMPTS, MIN_SIMILAR_FOLLOWERS } from './thresholds.js';

/**
 * A follower and a broken server may both refuse every request, with any error text. The other nodes distinguish them: a follower
 * leaves the work to one leader, and has never done the same work beside it.
 *
 * `interpretReply` gives each operation a meaning. An answer shows that the node works, and a failure that it does not. A refusal
 * counts as an answer only if the system may have one leader. A node has lapsed if its peers show that it should still do the work:
 *
 *     n1 serves puts, n2 and n3 refuse them all                  n2 and n3 may be followers
 *     n1 and n2 serve puts, and then only n2 keeps refusing      n2 has lapsed, unless a fault or a known leader explains that
 *
 * A request is calm if no fault overlaps it. Two requests are beside each other if no fault lies between them.
 */

/** The completed operations of each node. */
export const requestsByNodeOf = oncePerHistory((history) => {
  const { invoke, end, at } = clientOperationsOf(history);
  const completed = [...invoke.keys()].filter((i) => end[i] >= 0);
  return Map.groupBy(completed, (i) => addressedMemberOf(history, invoke[i]) ?? history.participants[at[i]]);
});

/** The same operations, by the node that served them. That differs if a broker chose it. */
export const requestsByServerOf = oncePerHistory((history) => {
  const { invoke, end, at } = clientOperationsOf(history);
  const completed = [...invoke.keys()].filter((i) => end[i] >= 0);
  return Map.groupBy(completed, (i) => askedMembersOf(history).get(invoke[i]) ?? history.participants[at[i]]);
});

/** The same, split by kind of operation. */
export const requestsByKindOf = oncePerHistory((history) => {
  const operations = clientOperationsOf(history);
  return [...requestsByNodeOf(history)].flatMap(([node, own]) =>
    [...Map.groupBy(own, (i) => String(operations.name(i)))].map(([name, sent]) => ({ node, name, sent })),
  );
});

/** Whether it got a result that shows the node at work, unlike one with the status 429 or 503. */
export function wasServed(history: History, operation: number): boolean {
  const { class: found, cause = 'data' } = operationClassesOf(history)[operation];
  return (
    operationEffectsOf(history)[operation] !== UNANSWERED &&
    found !== 'redirected' &&
    (cause === 'data' || cause === 'own')
  );
}

/** A node has a reason to serve nothing if at most one other has accepted its last update, or each key has one such node. */
export const mayHaveOneLeader = oncePerHistory((history) => {
  const { invoke, at, args, isHarness } = clientOperationsOf(history);
  const isUpdate = (i: number) => !isHarness(i) && isUpdateIn(history.header.spec, args(i));
  const lastUpdates = [...requestsByNodeOf(history).values()].flatMap((sent) => sent.findLast(isUpdate) ?? []);
  if (lastUpdates.filter((i) => wasServed(history, i)).length <= 1) return true;
  const served = [...invoke.keys()].filter((i) => isUpdate(i) && wasServed(history, i));
  const byKey = [...Map.groupBy(served, (i) => subjectOf(history, i)).values()];
  const hasOneOwner = (sent: number[]) =>
    sent.every(
      (i, n) => n === 0 || at[i] === at[sent[n - 1]] || faultLookupOf(history)(invoke[sent[n - 1]], invoke[i]),
    );
  const calm = served.filter((i) => !faultLookupOf(history)(invoke[i], invoke[i] + 1));
  return calm.length - byKey.length >= MIN_ATTEMPTS && byKey.every(hasOneOwner);
});

export function isAnsweredByNode(history: History, operation: number): boolean {
  const meaning = interpretReply(history, operation);
  return meaning === 'answer' || (meaning === 'refusal' && mayHaveOneLeader(history));
}

export function interpretReply(history: History, operation: number): ReplyMeaning {
  const { ending, name } = clientOperationsOf(history);
  const found = operationClassesOf(history)[operation];
  // A result is an answer even if it came too late.
  if (found.class === 'acknowledged' || (ending[operation] !== ENDED_OK && repliedOperationsOf(history).has(operation)))
    return 'answer';
  if (lapsedOperationsOf(history).has(operation)) return 'failure';
  // An exception may name a variable such as `notLeader`, so the other nodes must then show that its node is a follower.
  if (
    found.class === 'redirected' &&
    mayShowLapse(history, operation) &&
    listDefaultRedirects(found.reply!).every((match) => /^\w+$/.test(match)) &&
    !areRedirectsUsual(history)
  )
    return 'refusal';
  // No data can stand in the way of a new ID.
  if (
    name(operation) === 'generate' &&
    ending[operation] !== ENDED_OK &&
    found.class !== 'redirected' &&
    !found.isDeclared
  ) {
    if (found.cause === 'data') return 'failure';
    if (found.cause === 'own') return 'refusal';
  }
  const meaning = interpretClass(history.header, found, found.reply);
  // An adapter has thrown on a 503, which a server also sends if it has lost its database.
  return meaning === 'failure' && found.cause === 'unavailable' && hasFollowers(history) ? 'refusal' : meaning;
}

/** Whether it was redirected, or refused by a node that leaves all such requests to one other, as the head of a chain does reads. */
export function isSentElsewhere(history: History, operation: number): boolean {
  const { class: found, cause } = operationClassesOf(history)[operation];
  if (found === 'redirected') return true;
  if (cause !== 'unavailable' && cause !== 'own') return false;
  const servers = serversOf(history).get(subjectOf(history, operation));
  return servers?.size === 1 && !servers.has(clientOperationsOf(history).at[operation]) && mayHaveOneLeader(history);
}

function subjectOf(history: History, operation: number): string {
  const { do: name, key = null } = clientOperationsOf(history).args(operation);
  return canonicalJson([name, key]);
}

/** The nodes that have served each kind of request for each key. */
const serversOf = oncePerHistory((history) => {
  const servers = new Map<string, Set<number>>();
  for (const [i, node] of clientOperationsOf(history).at.entries())
    if (wasServed(history, i)) servers.getOrInsertComputed(subjectOf(history, i), () => new Set()).add(node);
  return servers;
});

/** Whether the system declares or reports its leaders. */
export const isLeaderKnown = oncePerHistory((history) => {
  const { definedAt, members } = history.header.spec;
  if (definedAt?.roles !== undefined || members?.shards !== undefined) return true;
  return (
    history.kinds.some(({ k }) => k === 'lead') || memberEventsOf(history).some(({ body }) => body?.kind === 'lead')
  );
});

const areRedirectsUsual = oncePerHistory((history) => {
  const isRedirected = (i: number) => operationClassesOf(history)[i].class === 'redirected';
  const redirecting = [...requestsByNodeOf(history).values()].filter((sent) => sent.some(isRedirected));
  return redirecting.length >= MIN_SIMILAR_FOLLOWERS || isLeaderKnown(history);
});

const hasFollowers = oncePerHistory((history) => {
  const isUnavailable = (i: number) => operationClassesOf(history)[i].cause === 'unavailable';
  const refusing = new Set(
    requestsByKindOf(history).flatMap(({ node, sent }) => (isUnavailable(sent.at(-1)!) ? node : [])),
  );
  const isPattern = refusing.size >= MIN_SIMILAR_FOLLOWERS;
  return mayHaveOneLeader(history) && (isPattern || isLeaderKnown(history));
});

/**
 * The refusals with which a node has dropped out: it declines one kind of request to the end, while a peer serves that kind. A
 * peer has never given that refusal without a fault, as an earlier follower or an equally loaded node would have.
 */
const lapsedOperationsOf = oncePerHistory((history) => {
  const { invoke, end } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const kinds = requestsByKindOf(history);
  const isDisturbed = faultLookupOf(history);
  const isAcknowledged = (i: number) => classes[i].class === 'acknowledged';
  const hasRefused = (node: string, code: unknown) =>
    requestsByNodeOf(history)
      .get(node)!
      .some((i) => classes[i].reply !== undefined && classes[i].code === code && !isDisturbed(invoke[i], end[i]));
  const lapsed = kinds.flatMap(({ node, name, sent }) => {
    const refusals = sent.slice(sent.findLastIndex((i) => isAcknowledged(i) || classes[i].cause === 'data') + 1);
    const calm = refusals.filter((i) => !isDisturbed(invoke[i], end[i]) && mayShowLapse(history, i));
    if (calm.length < MIN_ATTEMPTS && !hasWaitedOut(history, calm)) return [];
    const { code, cause } = classes[calm.at(-1)!];
    const peers = kinds
      .filter((other) => other.name === name && other.node !== node && !hasRefused(other.node, code))
      .map((other) => other.sent.filter(isAcknowledged))
      .filter((served) => served.at(-1)! > calm[0]);
    const isBeside = (i: number, other = -1) =>
      other >= 0 && !isDisturbed(invoke[Math.min(i, other)], end[Math.max(i, other)]);
    const hasServedBeside = (served: number[]) =>
      sent.some((i) => isAcknowledged(i) && isBeside(i, served[Math.max(0, firstAbove(served, i) - 1)]));
    const hasLapsed = cause === 'denied' ? peers.length > 0 : !isLeaderKnown(history) && peers.some(hasServedBeside);
    return hasLapsed ? refusals : [];
  });
  return new Set(lapsed);
});

/** A node may redirect for good, and may be the only one that is sold out. But a default phrase may also occur in an exception. */
function mayShowLapse(history: History, operation: number): boolean {
  const { class: found, cause, isDeclared } = operationClassesOf(history)[operation];
  const { custom, spec } = history.header;
  if (found === 'redirected') return cause === 'exception' && !isDeclared;
  if (custom === undefined || cause === 'timeout') return false;
  return cause !== 'own' || !isUpdateIn(spec, clientOperationsOf(history).args(operation));
}

/** Whether failures went on for `limits.patience` after the last fault. */
export function hasWaitedOut(history: History, failed: readonly number[]): boolean {
  const { invoke, end } = clientOperationsOf(history);
  const calm = failed.filter((i) => invoke[i] > faultImpactOf(history).lastEnd);
  const length = history.time[end[calm.at(-1)!]] - history.time[invoke[calm[0]]];
  return calm.length >= MIN_RECOVERY_ATTEMPTS && length >= MIN_PATIENCE_SHARE * (history.header.patience ?? Infinity);
}
