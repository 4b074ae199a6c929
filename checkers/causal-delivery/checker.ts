import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createVectorStore } from '../../src/history/vector-store.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';
import { type ApplicationDeliveries, readApplicationDeliveries } from './deliveries.js';
import { duplicationWaiver, formatSentMessage, reportLateDelivery } from './explain.js';
import { checkTotalOrder } from './total-order.js';

/**
 * The order in which messages reach the application (Birman and Joseph 1987; Schiper, Eggli and Sandoz 1989): by sender,
 * by cause, or one order for all. Only what was delivered is compared, so that a message that was lost is never taken
 * for one that came in the wrong order.
 */
export const causalDelivery: Checker = {
  name: 'causal-delivery',
  says: 'messages reach each node in the order in which they were sent: by sender, by cause, or one order for all',
  rules: safetyRules({
    fifo: 'what one node sends to another is delivered in the order in which it was sent',
    causal: 'no message is delivered after one that was sent because of it',
    total: 'messages that several nodes deliver are delivered in one order everywhere',
    duplicate: 'no message is handed to the application of one node twice',
  }),
  needs: { compared: 'two messages to one node whose order matters' },
  check,
};

function check(history: History): Findings {
  const { delivery, name } = history.header.spec;
  if (delivery === undefined) {
    return unsupportedFindings(
      causalDelivery,
      `the spec of ${name} does not say in which order its messages are delivered`,
    );
  }
  const findings = createFindings(history);
  const deliveries = readApplicationDeliveries(history, delivery, findings);
  if (deliveries === undefined) {
    const why = `the spec of ${name} names an event that delivers messages, and no fields by which they are told apart`;
    return unsupportedFindings(causalDelivery, why);
  }
  const compared =
    delivery.order === 'total'
      ? checkTotalOrder(deliveries, findings)
      : checkCausalOrder(deliveries, delivery.order, findings);
  if (deliveries.byEvents) checkDuplicates(history, deliveries, findings);
  return findings.done({ deliveries: deliveries.count, messages: deliveries.messages, compared });
}

function checkDuplicates(history: History, deliveries: ApplicationDeliveries, findings: FindingsBuilder): void {
  for (const { row, before, sent } of deliveries.duplicates) {
    const receiver = formatIncarnation(history, history.process[row]);
    const waiver = duplicationWaiver(history, sent, row);
    if (waiver !== undefined) {
      findings.unjudged('duplicate', 'precondition', waiver);
      continue;
    }
    findings.tell('duplicate', () => [
      `${receiver} handed ${formatSentMessage(history, sent)} to its application twice`,
      step('it was sent', sent),
      step('the first time', before),
      step('the second time', row),
    ]);
  }
}

/**
 * For each process p the join M of what the senders of its deliveries knew. A delivery of the message that process k sent
 * as its s-th comes too late if M[k] is s or more: something was delivered before that was sent because of it. Exact
 * for messages to one and to many; O(processes) a delivery. What a process knows is what its application was given,
 * which is what the protocol itself can know. For `fifo` only M[k] as far as k itself told it. Answers how many
 * deliveries had one before them to be compared with.
 */
function checkCausalOrder(
  deliveries: ApplicationDeliveries,
  order: DeliverySpec['order'],
  findings: FindingsBuilder,
): number {
  const { history } = findings;
  let width = 0;
  /** Only the lives of nodes count here, and have numbers of their own: clients may have any number of lives. */
  const incarnations = history.processes.map(({ role }) => (role === 'node' ? width++ : -1));
  const isCausal = order === 'causal';
  const incarnationAt = (row: number) => incarnations[history.process[row]];
  const uses = isCausal ? countUses(history, deliveries) : undefined;
  const store = createVectorStore(isCausal ? width : 1, (length) => new Int32Array(length));
  /** By row of a send: its number among its process's messages, from 1; and the place of what it knew. */
  const number = new Int32Array(history.length);
  const vectorSlots = uses ?? new Int32Array(0);
  const sends = new Int32Array(width);
  /** By process and process: M, and the delivery that raised it. */
  const joined = new Int32Array(width * width);
  const raisedBy = new Int32Array(width * width).fill(-1);
  const hasDelivered = new Uint8Array(width);
  let compared = 0;
  let next = 0;

  function onSend(row: number): void {
    const p = incarnationAt(row);
    number[row] = ++sends[p];
    if (uses === undefined || uses[row] === 0) return;
    // Of its own messages it knows all, whoever has heard of them.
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
    if (isCausal ? hasDelivered[p] === 1 : joined[cell] > 0) compared++;
    hasDelivered[p] = 1;
    const isLate = joined[cell] >= number[sent];
    if (isLate) reportLateDelivery(deliveries, k, raisedBy[cell], findings);
    if (isCausal) join(k, p, vectorSlots[sent]);
    else if (!isLate) {
      joined[cell] = number[sent];
      raisedBy[cell] = k;
    }
  }

  function join(k: number, p: number, slot: number): void {
    const { data } = store;
    const [from, to] = [slot * width, p * width];
    for (let q = 0; q < width; q++) {
      if (data[from + q] <= joined[to + q]) continue;
      joined[to + q] = data[from + q];
      raisedBy[to + q] = k;
    }
    store.release(slot);
  }

  for (let row = 0; row < history.length; row++) {
    for (; next < deliveries.count && deliveries.at[next] === row; next++) onDelivery(next);
    if (deliveries.messageOf[row] === row) onSend(row);
  }
  return compared;
}

function countUses(history: History, { count, sent }: ApplicationDeliveries): Int32Array {
  const uses = new Int32Array(history.length);
  for (let k = 0; k < count; k++) uses[sent[k]]++;
  return uses;
}
