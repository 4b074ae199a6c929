import { ASKED_MEMBER, type AskedMember } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';

/**
 * In a cluster, a client sends its request to the adapter of one member, which may ask another. A request on NATS goes to a
 * subject, and the broker chooses among its subscribers. Only the traffic shows which of them replied.
 */

/** Stands for the member that served a request on NATS, if the history does not show which one did. */
export const UNKNOWN_MEMBER = 'an unknown member';

/** The send event of each operation's reply, by its invoke event and by the sends of its request and reply. */
const repliesOf = oncePerHistory((history): ReadonlyMap<number, number> => {
  const replies = new Map<number, number>();
  if (!traitsOf(history.header.spec).redirectsRequests) return replies;
  const { kind, process, ref } = history;
  const invoke = history.kindOf('client', 'invoke');
  const send = history.kindOf('relay', 'send');
  const invokeOfClient = new Map<number, number>();
  const invokeOfRequest = new Map<number, number>();
  for (let row = 0; row < history.length; row++) {
    if (kind[row] === invoke) invokeOfClient.set(process[row], row);
    if (kind[row] !== send) continue;
    const requesting = invokeOfClient.get(process[row]);
    const answered = invokeOfRequest.get(ref[row]);
    if (requesting !== undefined) invokeOfRequest.set(row, requesting);
    else if (answered !== undefined) for (const event of [answered, ref[row], row]) replies.set(event, row);
  }
  return replies;
});

function askedAt(history: History, reply: number): AskedMember {
  return (history.body(reply)[ASKED_MEMBER] as AskedMember | undefined) ?? nodeAt(history, reply);
}

/** The member that served each operation, or UNKNOWN_MEMBER, by its invoke event and by the sends of its request and reply. */
export const askedMembersOf = oncePerHistory((history): ReadonlyMap<number, string> => {
  const published = Array.from(rowsOfKind(history, 'run', 'member-reply'), (row) => history.body(row));
  const byInbox = Map.groupBy(published, ({ inbox }) => inbox);
  function nameServer(reply: number): string {
    const asked = askedAt(history, reply);
    if (typeof asked !== 'object') return String(asked);
    // Without a queue group every subscriber replies, and the client takes whichever reply reaches it first.
    const [member, other] = new Set(byInbox.get(asked.inbox)?.map((one) => String(one.member)));
    return member === undefined || other !== undefined ? UNKNOWN_MEMBER : member;
  }
  return new Map(Array.from(repliesOf(history), ([event, reply]) => [event, nameServer(reply)]));
});

/** Returns the member that answered an operation in place of the one at which it was aimed, because a broker chose it. May be UNKNOWN_MEMBER. */
export function findBrokerChoice(history: History, invoke: number): string | undefined {
  const reply = repliesOf(history).get(invoke);
  if (reply === undefined || typeof askedAt(history, reply) !== 'object') return undefined;
  const member = askedMembersOf(history).get(invoke);
  return member === nodeAt(history, reply) ? undefined : member;
}

/** Returns the node that a report names for the operation of an invoke event, if the history has one. */
export function askedNodeOf(history: History, invoke: number): unknown {
  return askedMembersOf(history).get(invoke) ?? history.body(invoke).at;
}

/**
 * Returns the member at which an operation was aimed, if its adapter replied. Unlike the one that served it, that is also known
 * for a request that failed, so a member's successes and failures can be compared.
 */
export function addressedMemberOf(history: History, invoke: number): string | undefined {
  const reply = repliesOf(history).get(invoke);
  if (reply === undefined) return undefined;
  const asked = askedAt(history, reply);
  return typeof asked === 'object' ? nodeAt(history, reply) : String(asked);
}

/** The same for any operation. */
export function addressedNodeOf(history: History, invoke: number): unknown {
  return addressedMemberOf(history, invoke) ?? history.body(invoke).at;
}

/** Returns the node that served the request of a reply, or that performed any other event. */
export function actorAt(history: History, row: number): string {
  return askedMembersOf(history).get(row) ?? nodeAt(history, row);
}
