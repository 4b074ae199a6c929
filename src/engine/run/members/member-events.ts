import { type EventLine, INVARIANT_KINDS } from '../../../history/event.js';
import type { MemberLine } from '../../../runtime/hosts/member-host.js';
import { MAX_MEMBER_EVENT_LENGTH } from '../../../runtime/members/api/members.js';
import { scanPayload } from '../../../runtime/network/payload.js';
import { truncateText } from '../../../support/format-text.js';
import { translateAntithesisLine } from './antithesis.js';

export interface MemberEventPorts {
  record(event: EventLine): void;
  /** The kinds of event that the system declares. */
  ownKinds?: readonly string[];
  onRoleChange(member: string, isLeader: boolean): void;
}

const MAX_LINES = 500_000;
const MAX_TOTAL_LENGTH = 64 * 2 ** 20;
const MAX_QUOTED_LENGTH = 80;

/**
 * Returns a function that records what members have written to their event files. These are not local events: the node with a
 * member's name is its adapter, which never restarts, and the members of groups have no node.
 */
export function createMemberEventReader(ports: MemberEventPorts): (lines: Iterable<MemberLine>) => void {
  let [lineCount, totalLength] = [0, 0];
  const kinds = new Set([...INVARIANT_KINDS, 'lead', 'resign', ...(ports.ownKinds ?? [])]);
  const isFull = () => lineCount > MAX_LINES || totalLength > MAX_TOTAL_LENGTH;

  function recordProblem({ member, life }: MemberLine, why: string): void {
    ports.record({ v: 'run', k: 'member-event', why, body: JSON.stringify({ member, life }) });
  }

  function readLine(line: MemberLine): void {
    const { member, life, text } = line;
    const events = parseEvents(text);
    if (events === undefined)
      return recordProblem(
        line,
        `wrote \`${truncateText(text, MAX_QUOTED_LENGTH)}\`, but each line must be a JSON object with a "kind", of at most ${MAX_MEMBER_EVENT_LENGTH} characters`,
      );
    for (const event of events) {
      const { kind } = JSON.parse(event);
      if (kind === 'lead' || kind === 'resign') ports.onRoleChange(member, kind === 'lead');
      else if (!kinds.has(kind))
        recordProblem(
          line,
          `reported the unknown kind "${truncateText(kind, MAX_QUOTED_LENGTH)}" instead of one of ${[...kinds].join(', ')}`,
        );
      // The text is embedded as it is, so that large integers stay exact.
      else
        ports.record({ v: 'run', k: 'member-event', body: `{"member":"${member}","life":${life},"event":${event}}` });
    }
  }

  return (lines) => {
    if (isFull()) return;
    for (const line of lines) {
      lineCount++;
      totalLength += line.text.length;
      if (isFull()) return recordProblem(line, "exceeded the run's limit on events, so later ones were not read");
      if (line.problem !== undefined) recordProblem(line, line.problem);
      else if (line.text.trim() !== '') readLine(line);
    }
  };
}

/** Returns the events in a line as JSON, or undefined if the line is malformed. */
function parseEvents(line: string): string[] | undefined {
  if (line.length > MAX_MEMBER_EVENT_LENGTH) return undefined;
  try {
    const fields = JSON.parse(line);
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
