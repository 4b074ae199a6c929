import { didYouMean } from '../support/text/did-you-mean.js';
import type { Header } from './header.js';

/** The `send` and `recv` events in which members report their own messages. */

type Fields = Record<string, unknown>;

export const MEMBER_MESSAGE_KINDS = ['send', 'recv'];

/** Such an event that the simulator has read from the traffic. */
export interface CapturedMessage {
  kind: 'send' | 'recv';
  /** The entry of `delivery.subjects` that matched. */
  type: string;
  /** Those fields of `delivery.id` that the message has. */
  id: Fields;
  /** A hash of the subject and the payload. */
  digest: string;
}

/** Returns the field of which `name` may be a misspelling. The first letter must agree, so that `block` is not `clock`. */
export function findIntendedField(name: string, fields: readonly string[]): string | undefined {
  return didYouMean(
    name,
    fields.filter((field) => field[0] === name[0]?.toLowerCase()),
  );
}

/** Returns a function that finds the member which an event means: by `members.ids`, by its name, or by its number. */
export function createMemberNamer({ nodes, spec }: Pick<Header, 'nodes' | 'spec'>) {
  const { others = [], ids } = spec.members ?? {};
  const names = new Map([...nodes, ...others].map((name) => [name, name]));
  for (const [i, name] of nodes.entries())
    names.set(String(ids === undefined ? name.slice(1) : (ids[i] ?? name)), name);
  return (value: unknown): string | undefined => names.get(String(value));
}

/** In a `recv`, these describe the receiver or the route. All other fields describe the message. */
const OWN_FIELDS = ['kind', 'from', 'to', 'clock', 'vclock'];

/** A `recv` is compared with this many of the oldest messages, so that those which never match cost no quadratic time. */
const MAX_CANDIDATES = 256;

interface SentMessage<Handle> {
  handle: Handle;
  from: string;
  fields: Fields;
}

/**
 * Pairs each `recv` with its `send`: by `id`, or else with the oldest message of that type, in any case, from the member `from`. The
 * fields that both have must be equal. A `send` without `to` goes to every other member.
 */
export function createMessageMatcher<Handle>(header: Pick<Header, 'nodes' | 'spec'>) {
  const nameOf = createMemberNamer(header);
  /** The messages before `first` have been received. */
  const waiting = new Map<string, { sent: SentMessage<Handle>[]; first: number }>();
  const received = new Map<string, SentMessage<Handle>>();
  const keyOf = (from: string | undefined, to: string | undefined, { id, type }: Fields) =>
    JSON.stringify(id === undefined ? [to, from, String(type).toLowerCase()] : [to, String(id)]);

  return {
    send(from: string, fields: Fields, handle: Handle): void {
      const receivers = fields.to === undefined ? header.nodes.filter((name) => name !== from) : [nameOf(fields.to)];
      for (const to of receivers)
        waiting
          .getOrInsertComputed(keyOf(from, to, fields), () => ({ sent: [], first: 0 }))
          .sent.push({
            handle,
            from,
            fields,
          });
    },
    /** Returns the handle of the message, or undefined if none has been sent. A message with an `id` may arrive twice. */
    receive(to: string, fields: Fields): Handle | undefined {
      const from = nameOf(fields.from);
      const key = keyOf(from, to, fields);
      const compared = Object.keys(fields).filter(
        (name) => !OWN_FIELDS.includes(name) && (name !== 'type' || fields.id !== undefined),
      );
      const fits = (sent: SentMessage<Handle> | undefined) =>
        sent !== undefined &&
        (from === undefined || sent.from === from) &&
        compared.every((name) => !(name in sent.fields) || isSame(sent.fields[name], fields[name]));
      const queue = waiting.get(key) ?? { sent: [], first: 0 };
      const end = Math.min(queue.sent.length, queue.first + MAX_CANDIDATES);
      let index = queue.first;
      while (index < end && !fits(queue.sent[index])) index++;
      if (index === end) return fits(received.get(key)) ? received.get(key)!.handle : undefined;
      const sent = queue.sent[index]!;
      queue.sent.copyWithin(queue.first + 1, queue.first++, index);
      if (fields.id !== undefined) received.set(key, sent);
      return sent.handle;
    },
  };
}

function isSame(one: unknown, other: unknown): boolean {
  return typeof one === 'object' ? JSON.stringify(one) === JSON.stringify(other) : String(one) === String(other);
}
