import { NODE_KINDS } from './event.js';
import type { History } from './history.js';
import { findLateSeen } from './late-seen.js';

/**
 * When each delivered message was consumed. Entry i means that the receiver had consumed `delivery[i]` by its own event
 * `at[i]` (see `History.position` for "own event"). Entries are sorted by `at`, then by delivery order. A delivery
 * without an entry was consumed after the receiver's last own event, was never consumed, or has no evidence either way.
 */
export interface Consumption {
  readonly count: number;
  /** The index of the receiver's own event. */
  readonly at: Int32Array;
  /** The index of the `deliver` event. */
  readonly delivery: Int32Array;
  /**
   * For each process, 1 if it is known, for every delivery and every own event, whether the delivery was consumed
   * first. The `must` and `may` bounds are then identical.
   */
  readonly exact: Uint8Array;
}

/**
 * Computes when each delivery was consumed, under the `must` or the `may` bound. Runs in O(events).
 *
 * - A built-in client, or the harness, consumes a delivery by its next own event. This is exact. A client with a
 *   `start` event is an external process and is treated like a node.
 * - If a send or local event has `seen`, all deliveries up to that number were consumed before it. This is exact,
 *   unless `seen` may be one behind (see `findLateSeen`).
 * - An incarnation that reports `recv` consumes each delivery at its `recv`, or as `seen` indicates. This is exact
 *   unless it omits some `recv` events.
 * - Otherwise the order is unknown. Under `may`, everything delivered before the event counts as consumed. Under
 *   `must`, only the request that the event replies to does (the `ref` of the send).
 *
 * If a request was duplicated, a reply is attributed to the first copy. A node's own evidence is trusted as far as the
 * deliveries allow: a `seen` beyond the last delivery is clamped to the last delivery.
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
  /** For each process, 1 if some of its own events have no `seen`. */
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
  /** The deliveries of process p, in order, from `starts[p]` on. Each is an event index, or -1 once it is consumed. */
  const inbox = new Int32Array(starts[processCount]!);
  /**
   * For each process, the number of deliveries so far, the length of the fully consumed prefix, and the total consumed.
   */
  const deliveredCount = new Int32Array(processCount);
  const consumedPrefix = new Int32Array(processCount);
  const consumedCount = new Int32Array(processCount);
  /**
   * For each send, its first delivery to the incarnation that received it most recently. 0 if there is none or it is
   * not needed.
   */
  const firstDelivery = new Int32Array(length);
  const isLate = findLateSeen(history);
  const exact = new Uint8Array(processCount).fill(1);
  const at = new Int32Array(inbox.length);
  const delivery = new Int32Array(inbox.length);
  let count = 0;

  for (let row = 0; row < length; row++) {
    const p = process[row]!;
    if (kind[row] === deliver) {
      inbox[starts[p]! + deliveredCount[p]!++] = row;
      if (omitsSeen[p] === 1 && ref[row]! >= 0) recordFirstDelivery(row, p);
    }
    // A delivery that a member reports is also one of its own events.
    if (position[row]! >= 0) handleOwnEvent(row, p);
  }
  return { count, at: at.subarray(0, count), delivery: delivery.subarray(0, count), exact };

  function recordFirstDelivery(row: number, p: number): void {
    const previous = firstDelivery[ref[row]!]!;
    if (previous === 0 || process[previous] !== p) firstDelivery[ref[row]!] = row;
  }

  function handleOwnEvent(row: number, p: number): void {
    if (kind[row] === recv && ref[row]! >= 0) consumeDelivery(p, seq[ref[row]!]!, row);
    if (isClient[p] === 1) return consumeUpTo(p, deliveredCount[p]!, row);
    if (seen[row]! >= 0) {
      const mayBeBehind = isLate[p] === 1 && seen[row]! < deliveredCount[p]!;
      if (mayBeBehind) exact[p] = 0;
      return consumeUpTo(p, Math.min(seen[row]! + Number(mayBeBehind && bound === 'may'), deliveredCount[p]!), row);
    }
    if (reportsRecv[p] === 1) return;
    const requestDelivery = kind[row] === send && ref[row]! >= 0 ? firstDelivery[ref[row]!]! : 0;
    if (requestDelivery > 0 && process[requestDelivery] === p) consumeDelivery(p, seq[requestDelivery]!, row);
    if (consumedCount[p]! < deliveredCount[p]!) exact[p] = 0;
    if (bound === 'may') consumeUpTo(p, deliveredCount[p]!, row);
  }

  function consumeUpTo(p: number, last: number, row: number): void {
    while (consumedPrefix[p]! < last) consumeDelivery(p, ++consumedPrefix[p]!, row);
  }

  /** Records that the event `row` consumed the delivery with this number, unless it was consumed earlier. */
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

/** Evidence that an incarnation which normally reports `recv` acted on a message without reporting it. */
export interface UnreportedReceive {
  process: number;
  /** The index of the message's `send` event. */
  message: number;
  /** The index of the reply to the message, or of the local event that credits the money it carried. */
  row: number;
}

/**
 * Returns all unreported receives in event order. `init` is exempt, because it configures how a node consumes messages.
 */
export function findUnreportedReceives(history: History): UnreportedReceive[] {
  const { kind, process, ref, seen, type, tx, length } = history;
  const recv = history.kindOf('node', NODE_KINDS.recv);
  if (recv < 0) return [];
  const send = history.kindOf('relay', 'send');
  const deliver = history.kindOf('relay', 'deliver');
  const init = history.typeOf('init');
  const { transit } = history.header.spec;
  const credit = transit?.credit === undefined ? -1 : history.kindOf('node', transit.credit);
  const transitType = transit === undefined ? -1 : history.typeOf(transit.message);
  const reportsRecv = new Uint8Array(history.processes.length);
  for (let row = 0; row < length; row++) if (kind[row] === recv) reportsRecv[process[row]!] = 1;
  /** For each send, 1 if the receiver reported a `recv` for it. */
  const isReported = new Uint8Array(length);
  /** For each process and transaction, the message that carried the money, or -1 once a `recv` was reported for one. */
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
