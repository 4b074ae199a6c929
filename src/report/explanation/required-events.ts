import type { History } from '../../history/history.js';
import { findCarrier, findCompletion, findTrigger, kindNameAt } from './messages.js';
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
  const context = isReceipt ? [] : [trigger ?? [], eventsBeforeReply(history, carrier)].flat();
  return [findCompletion(history, row) ?? [], context.filter((one) => deservesLine(history, one))].flat();
}

function eventsBeforeReply(history: History, reply: number): number[] {
  const request = kindNameAt(history, reply) === 'relay send' ? history.ref[reply]! : -1;
  if (request < 0 || reply - request > MAX_REPLY_DISTANCE) return [];
  const between = Array.from({ length: reply - request - 1 }, (_, i) => request + 1 + i).filter((row) =>
    deservesLine(history, row),
  );
  return between.length > MAX_EVENTS_BEFORE_REPLY ? [] : [request, ...between];
}
