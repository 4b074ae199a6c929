import type { History } from '../../history/history.js';
import {
  findCarrier,
  findCompletion,
  findLastReceived,
  findReceipt,
  findSendOutcome,
  findTrigger,
  followsTimer,
  kindNameAt,
} from './messages.js';
import { deservesLine } from './relevance.js';

/** Up to this many events between a request and its reply are all shown. */
const MAX_EVENTS_BEFORE_REPLY = 4;
/** A request and a reply that are further apart in the history are not searched. */
const MAX_REPLY_DISTANCE = 200;

/**
 * Returns what a diagram shows with an event of the witness, whatever else competes for room: the completion of its
 * operation, the message that triggered it, and the little that happened between a request and its reply.
 */
export function findRequiredEvents(history: History, row: number): number[] {
  const carrier = findCarrier(history, row);
  const trigger = findTrigger(history, carrier);
  // The receipt of a message is a step of its receiver, so the sender's reasons do not matter.
  const isReceipt = carrier !== row && !kindNameAt(history, row).startsWith('client ');
  const context = isReceipt
    ? []
    : [trigger ?? [], findInput(history, row) ?? [], eventsBeforeReply(history, carrier)].flat();
  return [findCompletion(history, row) ?? [], context.filter((one) => deservesLine(history, one))].flat();
}

/**
 * Returns the message that a node handled last before an event of the witness, if another node sent it. A node that
 * answers a request at once has handled only that request.
 */
export function findInput(history: History, row: number): number | undefined {
  const carrier = findCarrier(history, row);
  const isOutput = history.position[carrier]! >= 0 && history.processes[history.process[carrier]!]!.role === 'node';
  const isReceipt = carrier !== row && !kindNameAt(history, row).startsWith('client ');
  if (!(isOutput || kindNameAt(history, row) === 'run exit') || isReceipt || followsTimer(history, carrier))
    return undefined;
  const input = findLastReceived(history, carrier);
  if (input === undefined) return undefined;
  const arrivalOf = (send: number) =>
    findSendOutcome(history, send).arrivals.findLast((one) => findReceipt(history, one) < carrier) ?? -1;
  const request = kindNameAt(history, carrier) === 'relay send' ? history.ref[carrier]! : -1;
  return request >= 0 && arrivalOf(request) > arrivalOf(input) ? undefined : input;
}

function eventsBeforeReply(history: History, reply: number): number[] {
  const request = kindNameAt(history, reply) === 'relay send' ? history.ref[reply]! : -1;
  if (request < 0 || reply - request > MAX_REPLY_DISTANCE) return [];
  const between = Array.from({ length: reply - request - 1 }, (_, i) => request + 1 + i).filter((row) =>
    deservesLine(history, row),
  );
  return between.length > MAX_EVENTS_BEFORE_REPLY ? [] : [request, ...between];
}
