import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import type { FindingsBuilder } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import type { UncheckedRule } from '../base/verdict.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';

/** What differs if the messages are those on `delivery.subjects`, which the simulator reads from the traffic. */

function listCaptured(history: History, kind: 'send' | 'recv') {
  const events = [...(memberEvidenceOf(history)?.events.values() ?? [])];
  return events.filter(({ isCaptured, body }) => isCaptured && body!.kind === kind);
}

const receiptsOf = oncePerHistory((history) =>
  Map.groupBy(
    listCaptured(history, 'recv').map(({ row }) => row),
    (row) => `${history.ref[row]} ${history.process[row]}`,
  ),
);

/** Returns the events at which a message reached a process. */
export function listReceipts(history: History, send: number, process: number): readonly number[] {
  return receiptsOf(history).get(`${send} ${process}`) ?? [];
}

/** Explains why deliveries cannot be matched with those messages. */
export function whySubjectsAreUnread(
  history: History,
  { subjects, id = [] }: DeliverySpec,
): Pick<UncheckedRule, 'reason' | 'why' | 'code'> | undefined {
  if (subjects === undefined) return undefined;
  const sends = listCaptured(history, 'send');
  if (sends.length === 0 && history.header.host !== 'sim')
    return {
      reason: 'unsupported',
      code: 'unstated-assumption',
      why: `only the simulator reads the messages on ${subjects.join(', ')}. Run with --sim, or assume their order with --black-box`,
    };
  if (rowsOfKind(history, 'relay', 'send').every((row) => !memberEvidenceOf(history)?.events.has(row)))
    return { reason: 'vacuous', why: `no member published on ${subjects.join(', ')}, except perhaps over TLS` };
  const firstById = new Map<string, (typeof sends)[number]>();
  for (const send of sends) {
    const { member, row, body } = send;
    const missing = id.find((name) => !(name in Object(body!.id)));
    if (missing !== undefined) {
      const why = `${member} published a message on ${body!.type} without a JSON field or header "${missing}" (event ${row}). Correct delivery.id`;
      return { reason: 'bad-evidence', why };
    }
    const first = firstById.getOrInsertComputed(JSON.stringify(body!.id), () => send);
    if (first.body!.digest !== body!.digest) {
      const why = `two different messages have the same ${id.join(' and ')} (events ${first.row} and ${row}). Add a field, or "subject", to delivery.id`;
      return { reason: 'bad-evidence', why };
    }
  }
  return undefined;
}

/** A server that delivers nothing may have dropped everything. Any other member may subscribe for a purpose of its own. */
export function noteSilentSubscribers(
  { history, qualify, lacksEvent }: FindingsBuilder,
  { subjects, deliver, order }: DeliverySpec,
): void {
  if (subjects === undefined || deliver === undefined) return;
  const reporting = new Set(Array.from(rowsOfKind(history, 'node', deliver), (row) => nodeAt(history, row)));
  const { others = [] } = history.header.spec.members ?? {};
  for (const { member } of listCaptured(history, 'recv')) {
    if (reporting.has(member)) continue;
    const why = `${member} received messages, but never reported "${deliver}"`;
    if (others.includes(member)) qualify(why);
    else lacksEvent(order, deliver, why);
  }
}
