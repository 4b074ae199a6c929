/**
 * Checks read only the reply that completed an operation. If one request gets two results, the second goes unread, and
 * may be the one that shows a bug. That is no proof of `protocol/contradiction`, because a node may repeat a request internally.
 */

import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { meaningOf, operationMeaningOf } from '../../../src/history/meaning.js';
import { toCheckFields } from '../../../src/history/rename.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { groupByKey } from '../../../src/support/collections.js';
import { rowsOfKind } from '../../analysis/event-index.js';
import { faultLookupOf } from '../../analysis/fault-lookup.js';
import { operationsReadBy } from '../../analysis/operation-fields.js';
import { clientOperationsOf, ENDED_INFO } from '../../analysis/operations.js';
import { clientRepliesOf, type ObservedReply } from '../../analysis/replies.js';
import { truncateMessage } from '../findings.js';
import { type Obligation, obligate } from './obligation.js';
import { type CheckResult, type RunFacts, sourceOfOperation } from './run-facts.js';

/**
 * The replies to one request must agree in the fields that checks read, whichever nodes send them. An update is excused after a fault or
 * a second delivery, which may make a correct system execute it twice. A read is excused only by a concurrent update.
 */
export function requireSingleResults({ history, checks, isSelection }: RunFacts): Obligation[] {
  if (isSelection || history.header.custom === undefined) return [];
  const replies = clientRepliesOf(history);
  if (!replies.some(({ isExtra }) => isExtra)) return [];
  const results = replies.filter(({ requests, row }) => requests === 1 && history.types[history.type[row]] !== 'error');
  const deliveries = groupByKey([...rowsOfKind(history, 'relay', 'deliver')], (row) => history.ref[row]);
  for (const [first, ...later] of groupByKey(results, ({ request }) => request).values()) {
    for (const second of later) {
      const mayRunTwice = deliveries.get(first.request)?.length !== 1 || faultLookupOf(history)(-1, second.row);
      const difference = describeDifference(history, checks, first, second, mayRunTwice);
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
  mayRunTwice: boolean,
): string | undefined {
  const { spec } = history.header;
  const request = clientOperationsOf(history).args(first.operation);
  const name = String(request.do);
  const meaning = meaningOf(spec, name);
  const isUpdate = isUpdateIn(spec, request);
  if (mayRunTwice && isUpdate) return undefined;
  // A transaction may only read.
  const mayBeRead = meaning === 'txn' || !isUpdate;
  if (mayBeRead && (!isLinearizable(checks, meaning) || mayBeNewer(history, second))) return undefined;
  const rename = operationMeaningOf(spec, name)?.rename;
  const bodies = [first, second].map(({ row }) => toCheckFields(history.body(row), rename));
  for (const field of checks.flatMap((check) => operationsReadBy(check.request).get(meaning)?.returns ?? [])) {
    if (!bodies.every((body) => field in body)) continue;
    const [one, other] = bodies.map((body) => canonicalJson(body[field]));
    const then = second.node === first.node ? 'then' : second.node;
    if (one !== other)
      return `${first.node} answered "${name}" with ${truncateMessage(one)} (event ${first.row}), and ${then} with ${truncateMessage(other)} (event ${second.row})`;
  }
  return undefined;
}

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
