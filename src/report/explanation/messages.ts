import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { consumptionOf, findHandledDelivery } from '../../../checkers/evidence/events/consumption.js';
import { rowsOfKind } from '../../../checkers/evidence/events/event-index.js';
import type { History } from '../../history/history.js';
import { type Focus, labelEvent } from './event-label.js';

/** How far the copies of a broadcast, or a client's event and its message, may be apart in the history. */
const SEARCH_RADIUS = 200;
/** Copies that are further apart in time are retries, not a broadcast. */
const MAX_BROADCAST_NS = 10e6;

const CRASH_DAMAGE = new Set(['lost', 'torn', 'flipped', 'undone', 'cached'].map((k) => `disk ${k}`));

/** What became of one sent message. */
export interface SendOutcome {
  to: string;
  /** For each copy, the receiver's `recv` if it reports one, or else the delivery. `findReceipt` says when it was read. */
  arrivals: number[];
  /** The reason, if it was dropped and no copy arrived. */
  lost?: string;
  /** The reason, if the network held it back. */
  held?: string;
}

/** The inverse of the `ref` column, as linked lists in ascending order. */
const referrerIndex = oncePerHistory(({ length, ref }: History) => {
  const first = new Int32Array(length).fill(-1);
  const next = new Int32Array(length).fill(-1);
  for (let row = length - 1; row >= 0; row--) {
    if (ref[row]! < 0) continue;
    next[row] = first[ref[row]!]!;
    first[ref[row]!] = row;
  }
  return { first, next };
});

function referrersOf(history: History, row: number): number[] {
  const { first, next } = referrerIndex(history);
  const rows: number[] = [];
  for (let one = first[row]!; one >= 0; one = next[one]!) rows.push(one);
  return rows;
}

/** Returns an event's source and kind, such as `relay send`. */
export function kindNameAt({ kinds, kind }: History, row: number): string {
  const { v, k } = kinds[kind[row]!]!;
  return `${v} ${k}`;
}

export function participantAt({ processes, process }: History, row: number): string | undefined {
  return processes[process[row]!]?.participant;
}

/** Whether an event is a message from one node to another. */
export function isBetweenNodes(history: History, send: number): boolean {
  const { processes, process, participants, to, header } = history;
  return processes[process[send]!]?.role === 'node' && header.nodes.includes(participants[to[send]!]!);
}

/** Returns the send of the last message from another node that reached a node's program before an event. */
export function findLastReceived(history: History, event: number): number | undefined {
  const { process } = history;
  const handled = findHandledDelivery(history, event);
  const latest = typeof handled === 'number' ? handled : event - 1;
  for (let row = latest; row > Math.max(-1, latest - SEARCH_RADIUS); row--) {
    const send = process[row] === process[event] ? findArrivedSend(history, row) : undefined;
    if (send !== undefined && isBetweenNodes(history, send) && findReceipt(history, row) < event) return send;
  }
  return undefined;
}

/** Returns the send of a message if `row` is one of its `arrivals`. */
function findArrivedSend(history: History, row: number): number | undefined {
  const kind = kindNameAt(history, row);
  const delivery = kind === 'node recv' ? history.ref[row]! : kind === 'relay deliver' ? row : -1;
  if (delivery < 0 || history.ref[delivery]! < 0 || findArrival(history, delivery) !== row) return undefined;
  return history.ref[delivery];
}

function findArrival(history: History, delivery: number): number {
  return referrersOf(history, delivery).find((row) => kindNameAt(history, row) === 'node recv') ?? delivery;
}

export function findSendOutcome(history: History, send: number): SendOutcome {
  const eventsAfter = (row: number, kind: string) =>
    referrersOf(history, row).filter((one) => kindNameAt(history, one) === kind);
  const arrivals = eventsAfter(send, 'relay deliver').map((row) => findArrival(history, row));
  const [drop] = eventsAfter(send, 'relay drop');
  const [hold] = eventsAfter(send, 'relay hold');
  return {
    to: history.participants[history.to[send]!] ?? '?',
    arrivals,
    ...(drop !== undefined && arrivals.length === 0 && { lost: history.why(drop) }),
    ...(hold !== undefined && { held: history.why(hold) }),
  };
}

/**
 * The deliveries that a node which reports each `recv` left in its inbox while it went on. `init` configures how a node
 * reads messages, and needs no `recv`.
 */
const unreadDeliveriesOf = oncePerHistory((history: History): ReadonlySet<number> => {
  const { process, position, type, ref } = history;
  const reporting = new Set(rowsOfKind(history, 'node', 'recv').map((row) => process[row]));
  if (reporting.size === 0) return new Set();
  const { delivery, exact } = consumptionOf(history);
  const isRead = new Uint8Array(history.length);
  for (const row of delivery) isRead[row] = 1;
  const lastOwn = new Int32Array(history.processes.length);
  for (let row = 0; row < history.length; row++) if (position[row]! >= 0) lastOwn[process[row]!] = row;
  const isPassedOver = (row: number) =>
    reporting.has(process[row]) && exact[process[row]!] === 1 && row < lastOwn[process[row]!]!;
  return new Set(
    rowsOfKind(history, 'relay', 'deliver').filter(
      (row) => isRead[row] === 0 && isPassedOver(row) && history.types[type[ref[row]!]!] !== 'init',
    ),
  );
});

/**
 * Returns the place in the history at which a delivered message reached its receiver's program. The text, the diagram and
 * the timeline all take it from here. `arrival` is a delivery or a `recv`.
 *
 * The place is the receiver's `recv` if it reports one, and Infinity if it left the message unread. Otherwise the message
 * waits in the inbox while the receiver reports events with a lower `seen`, and the place is half an event after the
 * last of them. Without such evidence it is the delivery.
 */
export function findReceipt(history: History, arrival: number): number {
  if (kindNameAt(history, arrival) !== 'relay deliver') return arrival;
  const reported = findArrival(history, arrival);
  if (reported !== arrival) return reported;
  if (unreadDeliveriesOf(history).has(arrival)) return Infinity;
  const { process, position, seen, seq, length } = history;
  let place = arrival;
  for (let row = arrival + 1; row < Math.min(length, arrival + SEARCH_RADIUS); row++) {
    if (process[row] !== process[arrival] || position[row]! < 0) continue;
    if (seen[row]! < 0 || seen[row]! >= seq[arrival]!) break;
    place = row + 0.5;
  }
  return place;
}

/**
 * Whether a message may still have been in a node's inbox when the node sent `reply`: it arrived after the request, the
 * node has not answered it, and the node does not report what it has read. `message` is a send or a delivery.
 */
export function mayBeUnreadAt(history: History, message: number, reply: number): boolean {
  const { ref, seen, process, header } = history;
  if (kindNameAt(history, reply) !== 'relay send' || ref[reply]! < 0 || seen[reply]! >= 0) return false;
  if (!header.nodes.includes(participantAt(history, reply)!)) return false;
  const arrivalOf = (send: number) => findSendOutcome(history, send).arrivals[0] ?? -1;
  const arrival = kindNameAt(history, message) === 'relay send' ? arrivalOf(message) : message;
  const request = arrivalOf(ref[reply]!);
  // A node that sends a message of its own while it serves a request usually waits for the answer.
  for (let row = Math.max(request, reply - SEARCH_RADIUS) + 1; row < reply; row++)
    if (process[row] === process[reply] && isBetweenNodes(history, row)) return false;
  if (reply - request > SEARCH_RADIUS) return false;
  return (
    process[request] === process[reply] &&
    process[arrival] === process[reply] &&
    kindNameAt(history, arrival) === 'relay deliver' &&
    findReceipt(history, arrival) === arrival &&
    arrival > request &&
    arrival < reply &&
    !referrersOf(history, ref[arrival]!).some((row) => row < reply && kindNameAt(history, row) === 'relay send')
  );
}

/** Whether an event was caused by a timer. If only the node reports its timers, just the first event after one counts. */
export function followsTimer(history: History, event: number): boolean {
  const { process, position, seen } = history;
  if (position[event]! < 0) return false;
  if (findHandledDelivery(history, event) === 'timer') return true;
  for (let row = event - 1; row >= Math.max(0, event - SEARCH_RADIUS); row--)
    if (process[row] === process[event] && position[row]! >= 0)
      return kindNameAt(history, row) === 'node timer' && seen[row] === seen[event] && seen[row]! >= 0;
  return false;
}

/** Returns the send of the message that a node was handling at an event. There is none after a timer has fired. */
export function findTrigger(history: History, event: number): number | undefined {
  const { process, position, seen, seq, ref } = history;
  if (position[event]! < 0 || !history.header.nodes.includes(participantAt(history, event)!)) return undefined;
  if (seen[event]! < 0 && kindNameAt(history, event) === 'relay send' && ref[event]! >= 0) return ref[event];
  const handled = findHandledDelivery(history, event);
  if (handled !== undefined) return handled === 'timer' || ref[handled]! < 0 ? undefined : ref[handled];
  for (let row = event - 1; row >= Math.max(0, event - SEARCH_RADIUS); row--) {
    if (process[row] !== process[event]) continue;
    const kind = kindNameAt(history, row);
    if (kind === 'node timer' && seen[row] === seen[event]) return undefined;
    if (seen[event]! >= 0) {
      if (kind === 'relay deliver' && seq[row] === seen[event]) return ref[row]! < 0 ? undefined : ref[row];
      continue;
    }
    // Without `seen`, the node was probably handling the message that it received last.
    const send = findArrivedSend(history, row);
    if (send !== undefined && findReceipt(history, row) < event) return send;
  }
  return undefined;
}

/** Returns the completion of an invocation, or undefined for any other event and for an operation that has none. */
export function findCompletion(history: History, invocation: number): number | undefined {
  if (kindNameAt(history, invocation) !== 'client invoke') return undefined;
  return referrersOf(history, invocation).find((row) => kindNameAt(history, row).startsWith('client '));
}

const labelsOf = oncePerHistory(() => new Map<Focus, Map<number, string>>());

/** In a flood, each send is compared with hundreds of its neighbors, and a label costs as much as its body is long. */
function labelOnce(history: History, row: number, focus: Focus): string {
  const labels = labelsOf(history).getOrInsertComputed(focus, () => new Map());
  return labels.getOrInsertComputed(row, () => labelEvent(history, row, focus));
}

/** Returns the consecutive sends of one process that have the same label as `send` and different destinations. */
export function findBroadcast(history: History, send: number, focus: Focus): number[] {
  const { process, position, type, to, length } = history;
  const isClient = history.processes[process[send]!]?.role === 'client';
  const copies = [send];
  for (const direction of [-1, 1]) {
    for (let row = send + direction; row >= 0 && row < length; row += direction) {
      if (Math.abs(row - send) > SEARCH_RADIUS) break;
      // A client that tries another node after an answer does not broadcast.
      if (process[row] !== process[send] || (position[row]! < 0 && !isClient)) continue;
      const isCopy =
        type[row] === type[send] &&
        Number.isNaN(history.inReplyTo[row]) &&
        history.seen[row] === history.seen[send] &&
        Math.abs(history.time[row]! - history.time[send]!) <= MAX_BROADCAST_NS &&
        labelOnce(history, row, focus) === labelOnce(history, send, focus);
      if (!isCopy) break;
      copies.push(row);
    }
  }
  // A destination that comes up again begins the next broadcast. A copy may also be an answer that only looks the same.
  let sends: number[] = [];
  for (const row of copies.sort((a, b) => a - b)) {
    const isNext =
      sends.some((other) => to[other] === to[row]) || followsMessageFromReceiver(history, sends[0] ?? row, row);
    if (isNext && sends.includes(send)) break;
    sends = isNext ? [row] : [...sends, row];
  }
  return sends;
}

/** Whether the sender of a message heard from its receiver after the event `since`, and does not report what it read. */
function followsMessageFromReceiver(history: History, since: number, send: number): boolean {
  const { process, ref, participants, to, seen } = history;
  if (seen[send]! >= 0) return false;
  for (let row = since + 1; row < send; row++) {
    if (process[row] !== process[send] || kindNameAt(history, row) !== 'relay deliver') continue;
    if (participantAt(history, ref[row]!) === participants[to[send]!]) return true;
  }
  return false;
}

/** Whether a message is a client's request that got an error, or is that error. */
export function isRejection(history: History, send: number): boolean {
  const isError = (row: number) => history.types[history.type[row]!] === 'error';
  const request = isError(send) ? history.ref[send]! : send;
  return history.processes[history.process[request]!]?.role === 'client' && referrersOf(history, request).some(isError);
}

/**
 * Returns the event whose line shows an event: the request for an invocation, the reply for a completion, the message
 * for a delivery or loss, and the crash for the data that it destroyed. Returns the event itself if there is none.
 */
export function findCarrier(history: History, row: number): number {
  const { process, position, ref, length } = history;
  const kind = kindNameAt(history, row);
  if (kind === 'node recv' && ref[row]! >= 0) return findCarrier(history, ref[row]!);
  if (['relay deliver', 'relay hold', 'relay drop'].includes(kind)) return ref[row]! < 0 ? row : ref[row]!;
  if (kind === 'client invoke') {
    for (let next = row + 1; next < Math.min(length, row + SEARCH_RADIUS); next++)
      if (process[next] === process[row] && position[next]! >= 0)
        return kindNameAt(history, next) === 'relay send' ? next : row;
  }
  if (kind === 'client ok' || kind === 'client fail') return findReply(history, row) ?? row;
  if (CRASH_DAMAGE.has(kind)) return findCrash(history, row) ?? row;
  return row;
}

/**
 * Returns the reply that completed an operation. Replies to earlier attempts, such as redirections, do not count. Unlike
 * the checkers' index of replies, this also covers the harness's final reads.
 */
function findReply(history: History, completion: number): number | undefined {
  const { process, position, ref } = history;
  for (let row = completion - 1; row >= Math.max(0, completion - SEARCH_RADIUS); row--) {
    if (process[row] !== process[completion]) continue;
    if (position[row]! >= 0) return undefined;
    const reply = ref[row]!;
    if (kindNameAt(history, row) !== 'relay deliver' || reply < 0 || Number.isNaN(history.inReplyTo[reply])) continue;
    const { type, result } = history.body(reply);
    const hasSameResult = JSON.stringify(result) === JSON.stringify(history.body(completion).result);
    const answersIt = ref[reply]! < 0 || ref[reply]! > ref[completion]!;
    if (answersIt && (hasSameResult || type === 'error' || String(type).endsWith('_ok'))) return reply;
  }
  return undefined;
}

/** The disk reports what a crash destroys just before the runner reports the crash. */
function findCrash(history: History, damage: number): number | undefined {
  for (let row = damage + 1; row < Math.min(history.length, damage + SEARCH_RADIUS); row++) {
    if (history.process[row] !== history.process[damage]) continue;
    if (['run crash', 'run exit'].includes(kindNameAt(history, row))) return row;
    if (history.position[row]! >= 0) break;
  }
  return undefined;
}
