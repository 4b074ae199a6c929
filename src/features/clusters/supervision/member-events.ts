import { type EventLine, INVARIANT_KINDS } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { MEMBER_MESSAGE_KINDS } from '../../../history/member-messages.js';
import { scanPayload } from '../../../hosts/payload.js';
import { truncateText } from '../../../support/text/format-text.js';
import { MAX_MEMBER_EVENT_LENGTH } from '../adapter/api/members.js';
import type { MemberLine } from '../members/member-host.js';
import { translateAntithesisLine } from './antithesis.js';
import type { EventTiming } from './event-timing.js';

export interface MemberEventPorts {
  record(event: EventLine): void;
  /** The kinds of event that the system declares. */
  ownKinds?: readonly string[];
  /** The kinds that enter and leave a critical section. They are recorded even if they are `lead` and `resign`. */
  sectionKinds?: readonly (string | undefined)[];
  onRoleChange(member: string, isLeader: boolean): void;
  earliestOf?: EventTiming['earliestOf'];
  /** Takes the local events and messages of one poll, and returns those that can be recorded now. */
  order?(events: readonly PendingEvent[]): PendingEvent[];
}

export interface PendingEvent {
  member: string;
  fields: Record<string, unknown>;
  /** The body of the history's event. */
  body: string;
}

const MAX_LINES = 500_000;
const MAX_TOTAL_LENGTH = 64 * 2 ** 20;
const MAX_QUOTED_LENGTH = 80;

/**
 * Returns a function that records the events of members. They are stored as events of the run, because the node with a
 * member's name is its adapter. checkers/evidence/members/member-view.ts turns them into local events.
 */
export function createMemberEventReader(ports: MemberEventPorts): (lines: Iterable<MemberLine>) => void {
  let lineCount = 0;
  let totalLength = 0;
  const localKinds = new Set([...MEMBER_MESSAGE_KINDS, ...(ports.ownKinds ?? [])]);
  const kinds = new Set([...INVARIANT_KINDS, 'lead', 'resign', ...localKinds]);
  const unordered: PendingEvent[] = [];
  const isFull = () => lineCount > MAX_LINES || totalLength > MAX_TOTAL_LENGTH;
  const record = (body: string) => ports.record({ v: 'run', k: 'member-event', body });

  function recordProblem({ member, life }: MemberLine, why: string): void {
    ports.record({ v: 'run', k: 'member-event', why, body: JSON.stringify({ member, life }) });
  }

  function recordEvent(line: MemberLine, text: string, fields: { kind: string }): void {
    const { member, life, isPrinted } = line;
    const isLocal = localKinds.has(fields.kind);
    const notBefore = isLocal ? ports.earliestOf?.(line, fields.kind) : undefined;
    const envelope = JSON.stringify({ member, life, notBefore, printed: isPrinted, captured: line.isCaptured });
    // The text is embedded as it is, so that large integers stay exact.
    const body = `${envelope.slice(0, -1)},"event":${text}}`;
    if (isLocal && ports.order !== undefined) unordered.push({ member, fields, body });
    else record(body);
  }

  function readLine(line: MemberLine): void {
    const { member, text } = line;
    const events = parseEvents(text);
    if (events === undefined)
      return recordProblem(
        line,
        `wrote \`${truncateText(text, MAX_QUOTED_LENGTH)}\`, but each line must be a JSON object with a "kind", of at most ${MAX_MEMBER_EVENT_LENGTH} characters`,
      );
    for (const event of events) {
      const fields = parseExactJson(event);
      const { kind } = fields;
      if (kind === 'lead' || kind === 'resign') {
        if (ports.sectionKinds?.includes(kind)) recordEvent(line, event, fields);
        ports.onRoleChange(member, kind === 'lead');
      } else if (kinds.has(kind)) recordEvent(line, event, fields);
      else
        recordProblem(
          line,
          `reported the unknown kind "${truncateText(kind, MAX_QUOTED_LENGTH)}" instead of one of ${[...kinds].join(', ')}`,
        );
    }
  }

  function readLines(lines: Iterable<MemberLine>): void {
    for (const line of lines) {
      lineCount++;
      totalLength += line.text.length;
      if (isFull()) return recordProblem(line, "exceeded the run's limit on events, so later ones were not read");
      if (line.problem !== undefined) recordProblem(line, line.problem);
      else if (line.text.trim() !== '') readLine(line);
    }
  }

  return (lines) => {
    if (!isFull()) readLines(lines);
    for (const { body } of ports.order?.(unordered.splice(0)) ?? []) record(body);
  };
}

/** Returns the events in a line as JSON, or undefined if the line is malformed. */
function parseEvents(line: string): string[] | undefined {
  if (line.length > MAX_MEMBER_EVENT_LENGTH) return undefined;
  try {
    const fields = parseExactJson(line);
    if (typeof fields !== 'object' || Array.isArray(fields)) return undefined;
    const events =
      typeof fields.kind === 'string'
        ? [line.replaceAll('\r', '').trim()]
        : translateAntithesisLine(fields)?.map((event) => JSON.stringify(event));
    const isValid = (event: string) => scanPayload(Buffer.from(event), 'event').malformed === undefined;
    return events?.every(isValid) ? events : undefined;
  } catch {
    return undefined;
  }
}
