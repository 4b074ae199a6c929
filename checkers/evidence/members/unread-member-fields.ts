import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { findIntendedField, MEMBER_MESSAGE_KINDS } from '../../../src/history/member-messages.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import type { MemberEvent } from './member-events.js';

/** Checks read these fields even if no schema lists them. */
const COMMON_FIELDS = ['clock', 'vclock', 'tx', 'request', 'amount'];
const ROUTE_FIELDS = ['to', 'from', 'type', 'id'];

/**
 * Returns warnings about the named groups of `members.prints` that no check reads, and about misspelled fields in the
 * event files. They are no errors, because a field may only serve to explain a report.
 */
export function warnUnreadMemberFields({ header: { spec } }: History, events: readonly MemberEvent[]): string[] {
  const shapes = new Map(events.map((one) => [`${one.body!.kind} ${one.body!.type} ${Object.keys(one.body!)}`, one]));
  const fieldsOf = (kind: string) =>
    [...shapes.values()].flatMap(({ body }) => (body!.kind === kind ? Object.keys(body!) : []));
  // A receipt is paired with its message by the fields that both have.
  const received = fieldsOf('recv');
  const compared = fieldsOf('send').filter((name) => received.includes(name));
  const unread = new Map<string, string>();
  for (const event of shapes.values()) {
    const { kind, ...fields } = event.body!;
    const known = listKnownFields(spec, event);
    const absent = known.filter((name) => !(name in fields));
    for (const name of Object.keys(fields).filter((one) => !known.includes(one))) {
      const intended = findIntendedField(name, absent);
      const isCompared = MEMBER_MESSAGE_KINDS.includes(String(kind)) && compared.includes(name);
      if (intended === undefined && (isCompared || !event.isPrinted)) continue;
      unread.getOrInsertComputed(`"${name}" of "${kind}"`, () => (intended ? ` (did you mean "${intended}"?)` : ''));
    }
  }
  if (unread.size === 0) return [];
  // A search groups warnings by their text, so it must not depend on the order of the events.
  const names = Array.from(unread, (parts) => parts.join('')).sort();
  return [`no check reads the field${names.length > 1 ? 's' : ''} ${joinWithAnd(names)}`];
}

function listKnownFields({ events, messages, hashChain, delivery }: SystemSpec, { body }: MemberEvent): string[] {
  const kind = String(body!.kind);
  // A profile may hash any field of a block.
  if (kind === hashChain?.append && hashChain.profile !== 'opaque') return Object.keys(body!);
  const isMessage = MEMBER_MESSAGE_KINDS.includes(kind);
  const { required = [], properties = {} } = Object(
    isMessage ? messages[String(body!.type)]?.body : events[kind].fields,
  );
  const identity = isMessage || kind === delivery?.deliver ? (delivery?.id ?? []) : [];
  return [
    ...(isMessage ? ROUTE_FIELDS : []),
    ...COMMON_FIELDS,
    ...identity.flatMap((path) => [path, path.split('.')[0]]),
    ...required,
    ...Object.keys(properties),
  ];
}
