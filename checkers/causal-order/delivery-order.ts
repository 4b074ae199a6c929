import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createVectorStore } from '../../src/history/vector-store.js';
import type { Checker, Findings } from '../base/checker.js';
import {
  createFindings,
  type FindingsBuilder,
  step,
  uncheckedFindings,
  unsupportedFindings,
} from '../base/findings.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { isPrintedEvent, memberEvidenceOf, requireCertainOrder } from '../evidence/members/member-order.js';
import { type ApplicationDeliveries, readApplicationDeliveries } from './deliveries.js';
import { duplicationWaiver, formatSentMessage, reportLateDelivery, sendStep } from './explain.js';
import { findRequestedSends } from './members.js';
import { createOvertakingTracker } from './overtaking.js';
import { checkSkippedMessages, createTotalSuccessors } from './skipped.js';
import { noteSilentSubscribers, whySubjectsAreUnread } from './subjects.js';
import { checkTotalOrder } from './total-order.js';
import { checkUnsentMessages } from './unsent.js';

/** Checks the order that the section `delivery` of the spec declares. The spec must have that section. */
export function checkDeliveryOrder(history: History, checker: Checker): Findings {
  const asReported = checkDeliveries(history, checker, false);
  // A member may print a send late, after deliveries that then seem to be its causes. A second pass allows for that.
  const mayBeLate = asReported.violations.length + asReported.unjudged!.length > 0 && memberEvidenceOf(history);
  return mayBeLate ? checkDeliveries(history, checker, true) : asReported;
}

/** With `areSendsLate`, a printed message depends only on what preceded the request for it. */
function checkDeliveries(history: History, checker: Checker, areSendsLate: boolean): Findings {
  const { name } = history.header.spec;
  const delivery = history.header.spec.delivery!;
  const unread = whySubjectsAreUnread(history, delivery);
  if (unread !== undefined) {
    const unchecked = uncheckedFindings(checker, unread.reason, unread.why);
    return { ...unchecked, unjudged: unchecked.unjudged.map((rule) => ({ ...rule, ...unread })) };
  }
  const findings = createFindings(history, requireCertainOrder(history, ['fifo', 'causal', 'total']));
  noteSilentSubscribers(findings, delivery);
  const deliveries = readApplicationDeliveries(history, delivery, findings);
  if (deliveries === undefined) {
    const why = `the spec of ${name} names a delivery event but not the fields that identify a message ("id")`;
    return unsupportedFindings(checker, why);
  }
  const compared =
    delivery.order === 'total'
      ? checkTotalOrder(deliveries, findings)
      : checkCausalOrder(
          deliveries,
          delivery.order,
          findings,
          areSendsLate ? findRequestedSends(deliveries, findings) : new Map(),
        );
  if (delivery.order === 'total')
    checkSkippedMessages(deliveries, 'total', createTotalSuccessors(deliveries, history), findings);
  checkUnsentMessages(deliveries, delivery, findings);
  if (deliveries.byEvents) checkDuplicates(history, deliveries, findings);
  return findings.done({ deliveries: deliveries.count, messages: deliveries.messages, compared });
}

function checkDuplicates(history: History, deliveries: ApplicationDeliveries, findings: FindingsBuilder): void {
  const { duplicates, count } = deliveries;
  if (duplicates.length >= count && isPrintedEvent(history, duplicates[0]?.row))
    return findings.unjudged(
      'duplicate',
      'ambiguous',
      'every delivery was printed twice. Let its pattern match only one of the lines',
    );
  for (const { row, before, sent } of duplicates) {
    const receiver = formatIncarnation(history, history.process[row]);
    const waiver = duplicationWaiver(history, sent, row);
    if (waiver !== undefined) {
      findings.unjudged('duplicate', 'precondition', waiver);
      continue;
    }
    const message = formatSentMessage(history, sent);
    findings.lazyViolation('duplicate', () => [
      `${receiver} delivered ${message} to its application twice.`,
      sendStep(history, sent),
      step(`${receiver} delivers ${message}`, before),
      step(`${receiver} delivers ${message} again`, row),
    ]);
  }
}

/**
 * Checks FIFO or causal order, and returns how many deliveries had an earlier one to be compared with.
 *
 * Each process keeps a vector M: the join of the senders' vectors over all messages it has delivered. The s-th message
 * of process k is late if M[k] >= s, because a message that depends on it was already delivered. This is exact for both
 * unicast and broadcast, and costs O(processes) per delivery. Dependencies come only from deliveries to the application,
 * since those are all that the protocol itself can know. For FIFO order, only k's own messages update M[k].
 */
function checkCausalOrder(
  deliveries: ApplicationDeliveries,
  order: DeliverySpec['order'],
  findings: FindingsBuilder,
  sendsByRequest: ReadonlyMap<number, number>,
): number {
  const { history } = findings;
  let width = 0;
  /** Dense vector index of each node incarnation. Clients get -1, because they may have any number of incarnations. */
  const incarnations = history.processes.map(({ role }) => (role === 'node' ? width++ : -1));
  const isCausal = order === 'causal';
  const incarnationAt = (row: number) => incarnations[history.process[row]];
  const uses = isCausal ? countUses(history, deliveries) : undefined;
  const store = createVectorStore(isCausal ? width : 1, (length) => new Int32Array(length));
  /** For each send: its 1-based number among the sender's messages, and the store slot of the sender's vector. */
  const number = new Int32Array(history.length);
  // One array serves twice: `onSend` replaces the number of a message's deliveries with the slot of its vector.
  const vectorSlots = uses ?? new Int32Array(0);
  const sends = new Int32Array(width);
  /** For each pair of processes: the component of M, and the delivery that last raised it. */
  const joined = new Int32Array(width * width);
  const raisedBy = new Int32Array(width * width).fill(-1);
  const hasDelivered = new Uint8Array(width);
  const overtaking = createOvertakingTracker(deliveries, history, order);
  let compared = 0;
  let next = 0;

  function onSend(row: number): void {
    const p = incarnationAt(row);
    number[row] = ++sends[p];
    if (uses === undefined || uses[row] === 0) return;
    // A message depends on all earlier messages of its sender, whether or not they have been delivered anywhere.
    const cell = p * width + p;
    const own = joined[cell];
    joined[cell] = sends[p];
    vectorSlots[row] = store.put(joined, p * width, uses[row]);
    joined[cell] = own;
  }

  function onDelivery(k: number): void {
    const sent = deliveries.sent[k];
    const p = incarnationAt(deliveries.at[k]);
    const cell = p * width + incarnationAt(sent);
    // A node that delivers only its own messages shows nothing about the network.
    if (incarnationAt(sent) !== p && (isCausal ? hasDelivered[p] === 1 : joined[cell] > 0)) compared++;
    hasDelivered[p] = 1;
    const isLate = joined[cell] >= number[sent];
    if (isLate) reportLateDelivery(deliveries, k, raisedBy[cell], findings);
    overtaking.onDelivery(k, (earlier) => {
      const sender = incarnationAt(earlier);
      if (sender === incarnationAt(sent)) return number[earlier] < number[sent];
      return isCausal && store.data[vectorSlots[sent] * width + sender] >= number[earlier];
    });
    if (isCausal) join(k, p, vectorSlots[sent]);
    else if (!isLate) {
      joined[cell] = number[sent];
      raisedBy[cell] = k;
    }
  }

  function join(k: number, p: number, slot: number): void {
    const { data } = store;
    const from = slot * width;
    const to = p * width;
    for (let q = 0; q < width; q++) {
      if (data[from + q] <= joined[to + q]) continue;
      joined[to + q] = data[from + q];
      raisedBy[to + q] = k;
    }
    store.release(slot);
  }

  for (let row = 0; row < history.length; row++) {
    for (; next < deliveries.count && deliveries.at[next] === row; next++) onDelivery(next);
    if (sendsByRequest.size > 0 && sendsByRequest.has(row)) onSend(sendsByRequest.get(row)!);
    else if (deliveries.messageOf[row] === row && number[row] === 0) onSend(row);
  }
  // Returns the process's delivery of a message that depends on `sent`, or -1.
  const dependentOf = (process: number, sent: number) => {
    const cell = incarnations[process] * width + incarnationAt(sent);
    return joined[cell] >= number[sent] ? raisedBy[cell] : -1;
  };
  checkSkippedMessages(deliveries, order, dependentOf, findings);
  findings.miss(overtaking.findMissedHazard() ?? (compared === 0 ? TOO_FEW_MESSAGES : undefined));
  return compared;
}

const TOO_FEW_MESSAGES = {
  why: 'no two messages to one node had an order',
  settings: { nodes: 2, workload: { clients: 3, think: '0ms' } },
};

function countUses(history: History, { count, sent }: ApplicationDeliveries): Int32Array {
  const uses = new Int32Array(history.length);
  for (let k = 0; k < count; k++) uses[sent[k]]++;
  return uses;
}
