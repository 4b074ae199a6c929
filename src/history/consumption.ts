import { NODE_KINDS } from './event.js';
import type { History } from './history.js';

/**
 * Deliveries by the own event of their receiver by which they had been consumed: in order of those events; of one
 * event's in order of delivery. What stands in no entry was consumed after its receiver's last own event, or never, or
 * nobody knows.
 */
export interface Consumption {
  readonly count: number;
  /** Row of the own event. */
  readonly at: Int32Array;
  /** Row of the delivery. */
  readonly delivery: Int32Array;
  /**
   * By process: 1 where it is known of every delivery and every own event whether the one was consumed before the other,
   * so that both bounds are the same.
   */
  readonly exact: Uint8Array;
}

/**
 * What was consumed when, under one of two bounds. When is a delivery consumed?
 *
 * - By a client, or the harness: at its next own event. They are ours, so this is exact. A client that has been started is a
 *   process of somebody's, and counts as a node.
 * - A publication with `seen`: all deliveries up to that number were consumed before it. Exact.
 * - A life that reports `recv`: each delivery at its recv, or as its `seen` say. Exact, unless it forgets some.
 * - Otherwise nobody knows. `may`: everything delivered before the publication was recorded. `must`: only the message
 *   that the publication answers (`ref` of the send).
 *
 * Of several copies of a message the first one counts as the answered one. A node's own evidence is taken at its word, as
 * far as deliveries bear it out: a `seen` beyond the last delivery means the last delivery. O(rows).
 */
export function computeConsumption(history: History, bound: 'must' | 'may'): Consumption {
  const { length, kind, process, position, seen, ref, seq, processes } = history;
  const deliver = history.kindOf('relay', 'deliver');
  const send = history.kindOf('relay', 'send');
  const recv = history.kindOf('node', NODE_KINDS.recv);
  const start = history.kindOf('run', 'start');
  const processCount = processes.length;
  const isClient = Uint8Array.from(processes, ({ role }) => Number(role === 'client'));
  const reportsRecv = new Uint8Array(processCount);
  /** Some of its publications tell nothing. */
  const omitsSeen = new Uint8Array(processCount);
  const deliveries = new Int32Array(processCount);
  for (let row = 0; row < length; row++) {
    if (kind[row] === deliver) deliveries[process[row]!]!++;
    else if (kind[row] === recv) reportsRecv[process[row]!] = 1;
    else if (kind[row] === start) isClient[process[row]!] = 0;
    else if (seen[row]! < 0 && position[row]! >= 0) omitsSeen[process[row]!] = 1;
  }
  for (const { process: p } of findUnreportedReceives(history)) reportsRecv[p] = 0;
  const starts = new Int32Array(processCount + 1);
  for (let p = 0; p < processCount; p++) starts[p + 1] = starts[p]! + deliveries[p]!;
  /** By process from its start, in order of delivery: the row, or -1 once it is consumed. */
  const inbox = new Int32Array(starts[processCount]!);
  /** By process: how many have come; up to which all are consumed; how many are consumed. */
  const deliveredCount = new Int32Array(processCount);
  const consumedPrefix = new Int32Array(processCount);
  const consumedCount = new Int32Array(processCount);
  /** By row of a send: the row of its first delivery, to the life that got it last; 0: none, or nobody asks. */
  const firstDelivery = new Int32Array(length);
  const exact = new Uint8Array(processCount).fill(1);
  const at = new Int32Array(inbox.length);
  const delivery = new Int32Array(inbox.length);
  let count = 0;

  for (let row = 0; row < length; row++) {
    const p = process[row]!;
    if (kind[row] === deliver) {
      inbox[starts[p]! + deliveredCount[p]!++] = row;
      if (omitsSeen[p] === 1 && ref[row]! >= 0) recordFirstDelivery(row, p);
    } else if (position[row]! >= 0) handleOwnEvent(row, p);
  }
  return { count, at: at.subarray(0, count), delivery: delivery.subarray(0, count), exact };

  function recordFirstDelivery(row: number, p: number): void {
    const previous = firstDelivery[ref[row]!]!;
    if (previous === 0 || process[previous] !== p) firstDelivery[ref[row]!] = row;
  }

  function handleOwnEvent(row: number, p: number): void {
    if (kind[row] === recv && ref[row]! >= 0) consumeDelivery(p, seq[ref[row]!]!, row);
    if (isClient[p] === 1) return consumeUpTo(p, deliveredCount[p]!, row);
    if (seen[row]! >= 0) return consumeUpTo(p, Math.min(seen[row]!, deliveredCount[p]!), row);
    if (reportsRecv[p] === 1) return;
    const requestDelivery = kind[row] === send && ref[row]! >= 0 ? firstDelivery[ref[row]!]! : 0;
    if (requestDelivery > 0 && process[requestDelivery] === p) consumeDelivery(p, seq[requestDelivery]!, row);
    if (consumedCount[p]! < deliveredCount[p]!) exact[p] = 0;
    if (bound === 'may') consumeUpTo(p, deliveredCount[p]!, row);
  }

  function consumeUpTo(p: number, last: number, row: number): void {
    while (consumedPrefix[p]! < last) consumeDelivery(p, ++consumedPrefix[p]!, row);
  }

  /** Enters the delivery of that number, unless it has been. */
  function consumeDelivery(p: number, deliveryNumber: number, row: number): void {
    const index = starts[p]! + deliveryNumber - 1;
    const deliverRow = inbox[index]!;
    if (deliverRow < 0) return;
    inbox[index] = -1;
    consumedCount[p]!++;
    delivery[count] = deliverRow;
    at[count++] = row;
  }
}

/** What a life that reports `recv` did with a message of which it has reported none: it forgets some. */
export interface UnreportedReceive {
  process: number;
  /** Row of the message's send. */
  message: number;
  /** Row of the answer to it, or of the event that tells of the money which it brought. */
  row: number;
}

/** All of them, in order. `init` does not count: it tells a node how it is to take its messages. */
export function findUnreportedReceives(history: History): UnreportedReceive[] {
  const { kind, process, ref, seen, type, tx, length } = history;
  const recv = history.kindOf('node', NODE_KINDS.recv);
  if (recv < 0) return [];
  const [send, deliver, init] = [
    history.kindOf('relay', 'send'),
    history.kindOf('relay', 'deliver'),
    history.typeOf('init'),
  ];
  const { transit } = history.header.spec;
  const credit = transit === undefined ? -1 : history.kindOf('node', transit.credit);
  const transitType = transit === undefined ? -1 : history.typeOf(transit.message);
  const reportsRecv = new Uint8Array(history.processes.length);
  for (let row = 0; row < length; row++) if (kind[row] === recv) reportsRecv[process[row]!] = 1;
  /** By row of a send: whether it was reported as taken. */
  const isReported = new Uint8Array(length);
  /** By process and transaction: the message that brought money to it; -1 once one has been reported. */
  const moneyMessages = new Map<string, number>();
  const found: UnreportedReceive[] = [];
  for (let row = 0; row < length; row++) {
    const p = process[row]!;
    const sendRow = kind[row] === deliver ? ref[row]! : kind[row] === recv && ref[row]! >= 0 ? ref[ref[row]!]! : -1;
    if (kind[row] === recv && sendRow >= 0) isReported[sendRow] = 1;
    if (sendRow >= 0 && type[sendRow] === transitType && tx[sendRow]! >= 0) {
      const key = `${p} ${tx[sendRow]}`;
      if (kind[row] === recv) moneyMessages.set(key, -1);
      else if (!moneyMessages.has(key)) moneyMessages.set(key, sendRow);
    }
    if (reportsRecv[p] !== 1 || seen[row]! >= 0) continue;
    const message =
      kind[row] === send ? ref[row]! : kind[row] === credit ? (moneyMessages.get(`${p} ${tx[row]}`) ?? -1) : -1;
    if (message >= 0 && isReported[message] === 0 && type[message] !== init) found.push({ process: p, message, row });
  }
  return found;
}
