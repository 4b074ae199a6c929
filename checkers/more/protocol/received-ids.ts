import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';

/**
 * Whether the sender of a reply had received the msg_id that it refers to. If several incarnations of the recipient have used
 * that number, the history matches the reply with none of their requests.
 */
export function hasReceivedMsgId(history: History, reply: number): boolean {
  const { process, participants, to, inReplyTo } = history;
  const delivery = firstRequestsOf(history).get(`${process[reply]} ${participants[to[reply]]} ${inReplyTo[reply]}`);
  return delivery !== undefined && delivery < reply;
}

/** The first delivery of each msg_id, by the receiving process and the sender. */
const firstRequestsOf = oncePerHistory((history) => {
  const { process, ref, msgId } = history;
  const numbered = [...rowsOfKind(history, 'relay', 'deliver')].filter((row) => !Number.isNaN(msgId[ref[row]]));
  return new Map(
    numbered.reverse().map((row) => [`${process[row]} ${nodeAt(history, ref[row])} ${msgId[ref[row]]}`, row]),
  );
});
