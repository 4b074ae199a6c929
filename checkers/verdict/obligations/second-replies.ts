/**
 * Checks read only the reply that completed an operation. If one request gets two results, the second goes unread, and
 * may be the one that shows a bug. That is no proof of `protocol/contradiction`, because a node may repeat a request internally.
 */

import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { meaningOf, operationMeaningOf } from '../../../src/history/meaning.js';
import { toCheckFields } from '../../../src/history/rename.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { truncateMessage } from '../../base/findings.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { classifyReply } from '../../evidence/calls/classify-reply.js';
import { operationsReadBy } from '../../evidence/calls/operation-fields.js';
import { clientOperationsOf, ENDED_INFO } from '../../evidence/calls/operations.js';
import { clientRepliesOf, type ObservedReply } from '../../evidence/calls/replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import { type CheckResult, type RunFacts, sourceOfOperation } from './run-facts.js';

/**
 * The replies to one request must agree on whether an update took effect, and in the fields that checks read, whichever nodes send them.
 * An update is excused if a correct system may have executed it twice. A read is excused only by a concurrent update.
 */
export function requireSingleResults({ history, checks, isSelection }: RunFacts): Obligation[] {
  if (isSelection || history.header.custom === undefined) return [];
  const replies = clientRepliesOf(history);
  if (!replies.some(({ isExtra }) => isExtra)) return [];
  const results = replies.filter(
    (reply) =>
      reply.requests === 1 &&
      (history.types[history.type[reply.row]] !== 'error' || tookEffect(history, reply) === false),
  );
  for (const [first, ...later] of Map.groupBy(results, ({ request }) => request).values()) {
    for (const second of later) {
      const difference = describeDifference(history, checks, first, second);
      if (!difference) continue;
      const group = 'a request got two different results';
      const why = `${group}: ${difference}. No check read the second one. Reply once, or repeat the same result`;
      const obligation = obligate('check', 'a request has one result', sourceOfOperation(history, first.operation));
      return [obligation.open(why, { group, cause: 'defect' })];
    }
  }
  return [];
}

function describeDifference(
  history: History,
  checks: readonly CheckResult[],
  first: ObservedReply,
  second: ObservedReply,
): string | undefined {
  const { spec } = history.header;
  const request = clientOperationsOf(history).args(first.operation);
  const name = String(request.do);
  const meaning = meaningOf(spec, name);
  const isUpdate = isUpdateIn(spec, request);
  if (isUpdate && mayHaveRunTwice(history, second)) return undefined;
  const then = second.node === first.node ? 'then' : second.node;
  const describe = ([one, other]: string[]) =>
    `${first.node} answered "${name}" with ${truncateMessage(one)} (event ${first.row}), and ${then} with ${truncateMessage(other)} (event ${second.row})`;
  const effects = [first, second].map((reply) => tookEffect(history, reply));
  if (effects.includes(true) && effects.includes(false))
    return describe([first, second].map(({ row }, i) => (effects[i] ? 'success' : formatRefusal(history.body(row)))));
  // A transaction may only read.
  const mayBeRead = meaning === 'txn' || !isUpdate;
  if (mayBeRead && (!isLinearizable(checks, meaning) || mayBeNewer(history, second))) return undefined;
  const rename = operationMeaningOf(spec, name)?.rename;
  const bodies = [first, second].map(({ row }) => toCheckFields(history.body(row), rename));
  for (const field of checks.flatMap((check) => operationsReadBy(check.request).get(meaning)?.returns ?? [])) {
    if (!bodies.every((body) => field in body)) continue;
    const values = bodies.map((body) => canonicalJson(body[field]));
    if (values[0] !== values[1]) return describe(values);
  }
  return undefined;
}

/** Returns undefined unless the reply is to an update, and shows whether that took effect. */
function tookEffect(history: History, { operation, row }: ObservedReply): boolean | undefined {
  const { spec } = history.header;
  const request = clientOperationsOf(history).args(operation);
  const name = String(request.do);
  const { rename, results } = operationMeaningOf(spec, name) ?? {};
  // With a table of results, a reply that looks like a success may be a refusal.
  if (!isUpdateIn(spec, request) || results !== undefined) return undefined;
  const body = history.body(row);
  const found = classifyReply(spec, name, { ...body, ...toCheckFields(body, rename) }).class;
  return found === 'unknown' ? undefined : found === 'acknowledged';
}

function formatRefusal({ type, code }: Record<string, unknown>): string {
  return type === 'error' ? `error ${code}` : 'a refusal';
}

/**
 * A request may be executed twice if it was delivered twice, or if a fault occurred while it was in progress. An earlier fault may still
 * make a node repeat a message, but that takes at least two messages.
 */
function mayHaveRunTwice(history: History, { request, row }: ObservedReply): boolean {
  const { deliveries, internalSends } = trafficOf(history);
  const hasFault = faultLookupOf(history);
  if (deliveries.get(request)?.length !== 1 || hasFault(request, row)) return true;
  const { spec, services = [] } = history.header;
  const hasHiddenMessages = !traitsOf(spec).recordsPeerMessages || services.length > 0;
  const messages = firstAbove(internalSends, row) - firstAbove(internalSends, request);
  return hasFault(-1, request) && (hasHiddenMessages || messages >= 2);
}

const trafficOf = oncePerHistory((history) => {
  const { header, participants, processes, process, ref, to } = history;
  const isInternal = (row: number) =>
    processes[process[row]].role !== 'client' && !header.clients.includes(participants[to[row]]);
  return {
    deliveries: Map.groupBy([...rowsOfKind(history, 'relay', 'deliver')], (row) => ref[row]),
    internalSends: rowsOfKind(history, 'relay', 'send').filter(isInternal),
  };
});

/** Any other read may come from a replica that applies an old update late. */
function isLinearizable(checks: readonly CheckResult[], meaning: string): boolean {
  return checks.some(({ checker, request }) => checker === 'linearizability' && operationsReadBy(request).has(meaning));
}

/** A linearizable store has a newer value only if an update was in progress. */
function mayBeNewer(history: History, { operation, row }: ObservedReply): boolean {
  const { invoke, end, ending, args } = clientOperationsOf(history);
  const mayOverlap = (i: number) =>
    invoke[i] < row && (ending[i] === ENDED_INFO || end[i] < 0 || end[i] > invoke[operation]);
  return invoke.some((_, i) => i !== operation && mayOverlap(i) && isUpdateIn(history.header.spec, args(i)));
}
