import { createHash } from 'node:crypto';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { DeliverySpec } from '../../../history/header.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import type { CapturedMessage } from '../../../history/member-messages.js';
import { readNamedField } from '../../../history/rename.js';
import type { DecodedWireMessage } from '../traffic/conversation.js';
import { matchesSubject } from '../traffic/message-pattern.js';
import { type NatsWireMessage, readNatsHeader } from '../traffic/nats/message.js';

const DIGEST_LENGTH = 12;

/** Returns the event for a message on a declared subject: when its publisher writes it, and when it reaches a subscriber. */
export function captureMessage(
  { subjects = [], id = [] }: Partial<DeliverySpec>,
  { from, to, nats }: Pick<DecodedWireMessage, 'from' | 'to' | 'nats'>,
  hasArrived: boolean,
): { member: string; event: CapturedMessage } | undefined {
  if (nats === undefined || nats.isDelivery !== hasArrived) return undefined;
  const type = subjects.find((pattern) => matchesSubject(pattern, nats.subject));
  if (type === undefined) return undefined;
  const digest = createHash('sha256').update(`${nats.subject} `).update(nats.payload).digest('hex');
  return {
    member: hasArrived ? to : from,
    event: { kind: hasArrived ? 'recv' : 'send', type, id: readId(nats, id), digest: digest.slice(0, DIGEST_LENGTH) },
  };
}

/** Recognizes the members' replies to the requests that the adapter has published on NATS. */
export function createReplyCapture() {
  const inboxes = new Set<string>();
  const responders = new Set<string>();
  return {
    capture({ from, nats }: Pick<DecodedWireMessage, 'from' | 'nats'>): { member: string; inbox: string } | undefined {
      if (nats === undefined || nats.isDelivery) return undefined;
      if (from === ADAPTER_NAME && nats.replyTo !== undefined) inboxes.add(nats.replyTo);
      if (!inboxes.has(nats.subject)) return undefined;
      responders.add(from);
      return { member: from, inbox: nats.subject };
    },
    takeResponders(): string[] {
      const taken = [...responders];
      responders.clear();
      return taken;
    },
  };
}

/** The rest of the payload may hold secrets, so it stays out of the history. */
function readId(message: NatsWireMessage, names: readonly string[]): CapturedMessage['id'] {
  const fields: Record<string, unknown> = { subject: message.subject, ...parseFields(message.payload) };
  return Object.fromEntries(names.map((name) => [name, readNamedField(fields, name) ?? readNatsHeader(message, name)]));
}

function parseFields(payload: Buffer): object {
  try {
    return parseExactJson(payload.toString()) as object;
  } catch {
    return {};
  }
}
