/**
 * A member is an unmodified program, whose events come from its event file or from patterns over its output. Checkers are written
 * for the local events and messages of nodes, so they get a view of the history in which members' events have that form. This file
 * runs a checker on that view, finds the events that would mislead it, and warns of those that no checker reads.
 */

import type { SystemSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { createMemberNamer } from '../../src/history/member-messages.js';
import type { Checker, Findings } from '../base/checker.js';
import { createFindings, uncheckedFindings } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { listTriggerEvents } from '../evidence/faults/fault-impact.js';
import { hasOccurred } from '../evidence/faults/observed-conditions.js';
import { type MemberEvent, memberEventsOf } from '../evidence/members/member-events.js';
import { type MemberEvidence, memberEvidenceOf } from '../evidence/members/member-order.js';
import { describeMisspelledReceiver, describeUnpaired, memberViewOf } from '../evidence/members/member-view.js';
import { warnUnreadMemberFields } from '../evidence/members/unread-member-fields.js';
import type { EvidenceDefect } from '../evidence/protocols/missing-events.js';
import { findBodyProblem, isUnreadableBody } from '../more/protocol/body-schema.js';
import { SECTION_READERS } from './mapping/mapping.js';

/** Runs `check` on the history in which members' events are local events. */
export function checkWithMemberEvents(
  checker: Checker,
  history: History,
  check: (history: History) => Findings,
): Findings {
  const view = checker.readsRecordedEvents ? undefined : memberViewOf(history);
  if (view === undefined) return check(history);
  const isWipe = (row: number) => history.body(row).step === 'wipe';
  const wipe = checker.assumesStableStorage ? rowsOfKind(history, 'run', 'operator').find(isWipe) : undefined;
  if (wipe !== undefined)
    return uncheckedFindings(checker, 'precondition', `a member started afresh with an empty folder (event ${wipe})`);
  if (!checker.isCustom) return check(view);
  // A user's checker may look for the events under the kind with which they are stored.
  let wantsRecorded = false;
  const kindOf: History['kindOf'] = (v, k) => {
    wantsRecorded ||= v === 'run' && k === 'member-event';
    return view.kindOf(v, k);
  };
  const findings = check({ ...view, readings: new Map(), kindOf });
  return wantsRecorded ? check(history) : findings;
}

/**
 * Finds the members' events that checkers would misread. Unlike a node, a member has not promised to follow a contract. The
 * mistake may be in a pattern or a name of the system file, so these leave rules unchecked instead of failing them.
 */
export function findMemberDefects(history: History): EvidenceDefect[] {
  const evidence = memberEvidenceOf(history);
  if (evidence === undefined) return [];
  const { spec } = history.header;
  const defects = new Map<string, EvidenceDefect>();
  const note = ({ member, row }: MemberEvent, what: string, affected: Omit<EvidenceDefect, 'why'>) =>
    defects.getOrInsertComputed(JSON.stringify(affected), () => ({
      why: `${member} ${what} (event ${row})`,
      ...affected,
    }));
  const sent = new Set([...evidence.events.keys()].flatMap((row) => history.types[history.type[row]] ?? []));
  const messages = [...sent, ...Object.keys(spec.messages)].filter((type) => isBetweenNodes(spec, type));
  const unread = memberEventsOf(evidence.recorded).find(({ body }) => body === undefined);
  if (unread !== undefined) note(unread, history.why(unread.row), { events: Object.keys(spec.events), messages });
  for (const { receipt, send } of evidence.unpaired) {
    const type = send?.body?.type ?? receipt.body?.type;
    note(receipt, describeUnpaired(send), { messages: type === undefined ? messages : [String(type)] });
  }
  // Without an ID, a receipt means the oldest message. After a loss, that would shift all later pairs.
  const mayLose = hasOccurred(history, 'loss', 'crashes');
  const unsure = mayLose ? findUnsurePair(history, evidence) : undefined;
  if (unsure !== undefined)
    note(unsure, 'reported a "recv" without an "id", although messages may be lost', { messages });
  const blocks = [...evidence.events.values()].filter(({ body }) => body!.kind === spec.hashChain?.append);
  if (areOnlyOwnBlocks(blocks))
    note(blocks[0], 'reported blocks that no other member did. Each member must report every block that it appends', {
      events: [spec.hashChain!.append],
    });
  const findProblem = createProblemFinder(history);
  for (const event of evidence.events.values()) {
    const kind = String(event.body!.kind);
    if (kind === 'recv') continue;
    const type = history.types[history.type[event.row]];
    const problem = findProblem(event, type);
    if (problem !== undefined)
      note(event, `reported "${type ?? kind}", but ${problem}`, type ? { messages: [type] } : { events: [kind] });
  }
  return [...defects.values()];
}

/** Without heights, members that print only the blocks which they create would seem to have forked. */
function areOnlyOwnBlocks(blocks: readonly MemberEvent[]): boolean {
  const countOf = (keyOf: (block: MemberEvent) => unknown) => new Set(blocks.map(keyOf)).size;
  const isUnshared = countOf(({ body }) => body!.hash) === blocks.length;
  return isUnshared && countOf(({ member }) => member) > 1 && blocks.some(({ body }) => body!.height === undefined);
}

/** Finds a receipt without an ID, if the run also has a message of the same link and type that was never received. */
function findUnsurePair(history: History, { events }: MemberEvidence): MemberEvent | undefined {
  const { process, processes, participants, ref, to, type } = history;
  const linkOf = (send: number, receiver: string) =>
    `${processes[process[send]].participant} ${receiver} ${type[send]}`;
  const receipts = [...events.values()].filter(({ row, body }) => body!.kind === 'recv' && ref[row] >= 0);
  const received = new Set(receipts.map(({ row, member }) => `${ref[row]} ${member}`));
  const lossy = new Set<string>();
  for (const { row, member, body } of events.values())
    for (const name of body!.kind !== 'send' ? [] : to[row] < 0 ? history.header.nodes : [participants[to[row]]])
      if (name !== member && !received.has(`${row} ${name}`)) lossy.add(linkOf(row, name));
  return receipts.find(({ row, member, body }) => body!.id === undefined && lossy.has(linkOf(ref[row], member)));
}

function isBetweenNodes({ messages }: SystemSpec, type: string): boolean {
  return !Object.hasOwn(messages, type) || (messages[type].from === 'node' && messages[type].to === 'node');
}

function createProblemFinder(history: History) {
  const { spec } = history.header;
  const findings = createFindings(history);
  const nameOf = createMemberNamer(history.header);
  const needsReceiver = [spec.transit?.message, spec.snapshots?.marker];
  return ({ row, body }: MemberEvent, type: string | undefined): string | undefined => {
    const { kind, to, clock } = body!;
    if (clock !== undefined && !Number.isSafeInteger(clock)) return 'its "clock" is not an integer';
    const misspelling = describeMisspelledReceiver(body!, nameOf);
    if (misspelling !== undefined) return misspelling;
    if (type !== undefined && (to !== undefined || needsReceiver.includes(type)) && nameOf(to) === undefined)
      return `its "to" is ${JSON.stringify(to) ?? 'missing'}. Expected a member's name or number, or an entry of members.ids`;
    // A member's own message may have the same type as a client's request, and other fields.
    if (type !== undefined && !(Object.hasOwn(spec.messages, type) && isBetweenNodes(spec, type))) return undefined;
    const schema = type === undefined ? spec.events[String(kind)].fields : spec.messages[type].body;
    const problem = findBodyProblem(findings, row, type ?? String(kind), schema);
    return problem !== undefined && isUnreadableBody(history, row, schema) ? problem : undefined;
  };
}

/** Describes the first event that violates the `fields` which the system file gives its kind. An extended bank has its own kinds. */
export function findMalformedMemberEvent(history: History): string | undefined {
  const { events, evidence } = history.header.spec;
  const view = evidence === undefined ? memberViewOf(history) : undefined;
  if (view === undefined) return undefined;
  const findings = createFindings(view);
  for (const { row, member, body } of view.memberEvidence.events.values()) {
    const kind = String(body!.kind);
    const problem = Object.hasOwn(events, kind) ? findBodyProblem(findings, row, kind, events[kind].fields) : undefined;
    if (problem !== undefined) return `${member} reported "${kind}" (event ${row}), but ${problem}`;
  }
  return undefined;
}

/** Returns warnings that name the kinds of event and the fields which members reported and no check or trigger looked for. */
export function warnUnusedMemberEvents(history: History, checkers: readonly (Checker | undefined)[]): string[] {
  const events = [...(memberViewOf(history)?.memberEvidence.events.values() ?? [])];
  if (events.length === 0 || checkers.some((checker) => checker?.isCustom)) return [];
  // money-conservation reads only the replies of members, and nothing reads their debits and credits.
  const names = checkers.map((checker) => checker?.name).filter((name) => name !== 'money-conservation');
  const { transit, roles } = history.header.spec;
  const spec = { ...history.header.spec, transit: transit && { message: transit.message } };
  const sections = Object.entries(SECTION_READERS).filter(([, readers]) => readers.some((one) => names.includes(one)));
  // A kind of event is used if one of these sections names it anywhere, so their JSON text is searched for the quoted name.
  const named = JSON.stringify([roles, ...sections.map(([section]) => spec[section as keyof SystemSpec])]);
  const readsClocks = names.includes('lamport-clock') || names.includes('vector-clock');
  const isUsed = ({ kind, clock, vclock }: Record<string, unknown>) =>
    (readsClocks && (clock ?? vclock) !== undefined) ||
    (kind === 'send' || kind === 'recv'
      ? readsClocks || /"(messages?|marker)":/.test(named)
      : named.includes(`"${kind}"`));
  const used = new Set(events.filter(({ body }) => isUsed(body!)).map(({ body }) => body!.kind));
  const triggers = listTriggerEvents(history);
  const unused = [...new Set(events.map(({ body }) => String(body!.kind)))].filter(
    (kind) => !used.has(kind) && !triggers.includes(kind),
  );
  const fields = warnUnreadMemberFields(
    history,
    events.filter(({ body }) => used.has(body!.kind)),
  );
  if (unused.length === 0) return fields;
  const kinds = unused.map((kind) => `"${kind}"`).join(', ');
  return [
    `no check reads the members' events ${kinds}, so they can only trigger faults. To check them, name them in a section of the system file, and list its check`,
    ...fields,
  ];
}
