import { ADAPTER_NAME } from './event.js';
import type { History } from './history.js';

/**
 * The body of a `lost-reply` event: `lose-reply` has discarded what a member sent, or `lose-request` what was sent to it, and has
 * reset the connection.
 */
export interface LostReply {
  member: string;
  /** The machine that waited for the reply: another member, or that of the adapter. */
  to: string;
  /** When the request began to arrive, in ns. */
  since: number;
  /** A well-known word of the request, such as `POST` or `COMMIT`. Other text might be a secret. */
  verb?: string;
  /** The text with which the fault's `only` has selected the request. */
  message?: string;
  /** Set if the member had opened the connection, so that what it sent may be a request of its own. */
  isOutgoing?: true;
  /** Set if the request was lost. `since` is then when it was sent, and `message` names it even if the fault has no `only`. */
  isRequest?: true;
}

/** Returns whether a kind of fault records each of its hits on members in such an event. */
export function isMessageLoss(kind: string): boolean {
  return kind === 'lose-reply' || kind === 'lose-request';
}

/** A history may be malformed, so a field of another type is read as empty. */
export function readLostReply(history: Pick<History, 'body'>, row: number): LostReply {
  const { member, to, since, verb, message, isOutgoing, isRequest } = history.body(row);
  return {
    member: typeof member === 'string' ? member : '',
    to: typeof to === 'string' ? to : '',
    since: typeof since === 'number' ? since : 0,
    ...(typeof verb === 'string' && { verb }),
    ...(typeof message === 'string' && { message }),
    ...(isOutgoing === true && { isOutgoing }),
    ...(isRequest === true && { isRequest }),
  };
}

export function describeLostReply({ member, to, message, verb = message, isOutgoing, isRequest }: LostReply): string {
  const requester = to === ADAPTER_NAME ? 'a client' : to;
  if (isRequest) return `${requester}'s request to ${member} is lost, and the connection is reset (${verb})`;
  const text = `${member}'s ${isOutgoing ? 'next message' : 'reply'} to ${requester} is lost, and the connection is reset`;
  return verb === undefined ? text : `${text} (after ${verb})`;
}
