/**
 * A process must not deliver a message without those that precede it and were sent to it too. If it delivers such a message later,
 * the order is wrong, which the checker finds as it goes. This file finds the messages that it never delivers.
 */

import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation } from '../evidence/events/incarnations.js';
import { findUntoleratedFault } from '../evidence/faults/preconditions.js';
import { isPrintedEvent, memberEvidenceOf } from '../evidence/members/member-order.js';
import type { ApplicationDeliveries } from './deliveries.js';
import { dependencySteps, formatSentMessage, sendStep } from './explain.js';
import { listReceipts } from './subjects.js';

/** A message that a process never delivered. The other fields are events, or -1. */
interface Omission {
  message: number;
  process: number;
  /** The send of a copy to that process. A member's report of a send need not name the receiver. */
  addressed: number;
  arrived: number;
}

/** Returns the process's delivery of a message that must follow this send, or -1. */
export type FindSuccessor = (process: number, sent: number) => number;

export function checkSkippedMessages(
  deliveries: ApplicationDeliveries,
  order: DeliverySpec['order'],
  findSuccessor: FindSuccessor,
  findings: FindingsBuilder,
): void {
  // Without delivery events, whatever arrives is delivered.
  if (!deliveries.byEvents) return;
  const { history } = findings;
  const findDrop = createCopyFinder(history, deliveries, 'drop');
  for (const omission of listOmissions(history, deliveries)) {
    const { message, process, arrived } = omission;
    const k = findSuccessor(process, message);
    // A FIFO channel may lose messages.
    const isLossAllowed = order === 'fifo' && arrived < 0;
    if (k < 0 || (isLossAllowed && findDrop(message, process) >= 0)) continue;
    const successor = deliveries.sent[k];
    const isSameSender = history.process[message] === history.process[successor];
    const rule = order === 'total' ? 'total' : isSameSender ? 'fifo' : 'causal';
    const receiver = formatIncarnation(history, process);
    const [skipped, delivered] = [message, successor].map((sent) => formatSentMessage(history, sent));
    const observed = `${receiver} delivered ${delivered}, but never ${skipped}, ${RELATIONS[rule]}`;
    const mayBeLost = arrived < 0 || mayBeUnread(history, message, deliveries.at[k]);
    const untolerated = mayBeLost ? findUntoleratedFault(history) : undefined;
    const doubt = findDoubt(history, omission, deliveries.at[k], isLossAllowed);
    if (untolerated !== undefined) findings.unjudged(rule, 'precondition', untolerated.why);
    else if (doubt !== undefined)
      findings.unjudged(rule, 'ambiguous', `${observed} (event ${deliveries.at[k]}). ${doubt}`);
    else
      findings.lazyViolation(rule, () => {
        const steps = [
          sendStep(history, message),
          ...(rule === 'causal' ? dependencySteps(history, deliveries, message, successor) : []),
          sendStep(history, successor),
          step(`${receiver} delivers ${delivered}`, deliveries.at[k]),
          ...(arrived < 0 ? [] : [step(`${skipped} reaches ${receiver}, which never delivers it`, arrived)]),
        ];
        return [`${observed}.`, ...steps.sort((a, b) => a.events[0] - b.events[0])];
      });
  }
}

const RELATIONS = {
  fifo: 'which was sent first',
  causal: 'on which that causally depends',
  total: 'which another node delivered before it',
};

/** A member's connection that breaks takes unread messages with it. */
function mayBeUnread(history: History, message: number, row: number): boolean {
  const isCaptured = memberEvidenceOf(history)?.events.get(message)?.isCaptured === true;
  return isCaptured && hasFaultBefore(history, row);
}

function hasFaultBefore(history: History, row: number): boolean {
  return rowsOfKind(history, 'fault', 'begin')[0] < row;
}

function findDoubt(
  history: History,
  { message, addressed }: Omission,
  delivery: number,
  isLossAllowed: boolean,
): string | undefined {
  if (addressed < 0) return 'If that was not sent to every member, name its receiver in "to"';
  if (isPrintedEvent(history, delivery)) return 'The member skipped it, or the pattern missed its line';
  // The history does not record which messages between members the network drops.
  const mayBeDropped = isLossAllowed && memberEvidenceOf(history) !== undefined && hasFaultBefore(history, delivery);
  return mayBeDropped || mayBeUnread(history, message, delivery)
    ? 'A fault may have lost it on the connection'
    : undefined;
}

/** Returns a function that finds the first arrival, or the first drop, of a copy of a message to a process. It returns -1 for none. */
function createCopyFinder(history: History, { messageOf }: ApplicationDeliveries, kind: 'deliver' | 'drop') {
  const keyOf = (message: number, process: number) => message * history.processes.length + process;
  const first = new Map<number, number>();
  for (const row of rowsOfKind(history, 'relay', kind)) {
    const message = messageOf[history.ref[row]];
    if (message >= 0 && history.process[row] >= 0)
      first.getOrInsertComputed(keyOf(message, history.process[row]), () => row);
  }
  return (message: number, process: number): number => first.get(keyOf(message, process)) ?? -1;
}

function* listOmissions(history: History, deliveries: ApplicationDeliveries): Iterable<Omission> {
  const { messageOf, at, last, before } = deliveries;
  const { process, processes, participants, to } = history;
  const events = memberEvidenceOf(history)?.events;
  // Until its first delivery, a restarted process may get messages from its disk, or from a peer's snapshot.
  const starts = new Map<number, number>();
  for (const row of at) starts.getOrInsertComputed(process[row], () => (processes[process[row]].life === 1 ? -1 : row));
  const copies = new Map<number, number[]>();
  for (const row of rowsOfKind(history, 'relay', 'send'))
    if (messageOf[row] >= 0) copies.getOrInsertComputed(messageOf[row], () => []).push(row);
  const findArrival = createCopyFinder(history, deliveries, 'deliver');
  for (const [message, sends] of copies) {
    const delivering: number[] = [];
    for (let k = last[message]; k >= 0; k = before[k]) delivering.push(process[at[k]]);
    for (const [p, start] of starts) {
      if (p === process[message] || delivering.includes(p) || message < start) continue;
      // A node may route a message that is meant for one other node.
      if (delivering.length <= 1 && sends.some((row) => process[row] === p)) continue;
      // Only the broker knows who subscribes to a subject.
      if (events?.get(message)?.isCaptured) {
        const [arrived] = listReceipts(history, message, p);
        if (arrived !== undefined) yield { message, process: p, addressed: message, arrived };
        continue;
      }
      const addressed = sends.find((row) => participants[to[row]] === processes[p].participant) ?? -1;
      const arrived = findArrival(message, p);
      if (addressed >= 0 || sends.some((row) => to[row] < 0)) yield { message, process: p, addressed, arrived };
    }
  }
}

/** Under total order, a message must precede whatever any process has delivered after it. */
export function createTotalSuccessors(
  { count, at, sent, last, before }: ApplicationDeliveries,
  history: History,
): FindSuccessor {
  const processOf = (k: number) => history.process[at[k]];
  /** For each delivery: the next one of the same process, or -1. */
  const next = new Int32Array(count);
  const following = new Int32Array(history.processes.length).fill(-1);
  for (let k = count - 1; k >= 0; k--) [next[k], following[processOf(k)]] = [following[processOf(k)], k];
  /** For each process, by another's delivery: its own delivery of the first later message that both have, or -1. */
  const tables = new Map<number, Int32Array>();
  function tabulate(process: number): Int32Array {
    const own = new Int32Array(last.length).fill(-1);
    for (let k = 0; k < count; k++) if (processOf(k) === process) own[sent[k]] = k;
    const table = new Int32Array(count).fill(-1);
    for (let k = count - 1; k >= 0; k--)
      if (next[k] >= 0) table[k] = own[sent[next[k]]] >= 0 ? own[sent[next[k]]] : table[next[k]];
    return table;
  }
  return (process, message) => {
    const table = tables.getOrInsertComputed(process, () => tabulate(process));
    for (let k = last[message]; k >= 0; k = before[k]) if (table[k] >= 0) return table[k];
    return -1;
  };
}
