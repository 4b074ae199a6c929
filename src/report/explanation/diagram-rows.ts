import { askedMembersOf } from '../../../checkers/evidence/members/asked-members.js';
import type { History } from '../../history/history.js';
import { findDelay } from './delays.js';
import type { Focus } from './event-label.js';
import { findBroadcast, findCarrier, findReceipt, findSendOutcome, kindNameAt, participantAt } from './messages.js';

export interface DiagramArrow {
  from: string;
  to: string;
  /** `late` and `held` messages arrive in a line of their own, or after the last line. */
  outcome: 'delivered' | 'late' | 'held' | 'lost' | 'undelivered';
  why?: string;
  /** Whether the message arrives only after the diagram's last line. */
  isAfterLast?: boolean;
  /** Whether an `undelivered` message reached its receiver's inbox, but never its program. */
  isUnread?: boolean;
  /** How many lines pass before a delivered message arrives. Its arrow slants across them. */
  linesCrossed?: number;
  /** How long a fault kept the message in the network, in ns. */
  delay?: number | undefined;
}

/** One line of a sequence diagram. */
export interface DiagramRow {
  /** The event that gives the line its label. */
  row: number;
  /** The line's place in the history. It is after `row` for a message that waited in its receiver's inbox. */
  at: number;
  /** All events that the line stands for. */
  events: number[];
  /** An `arrival` repeats a message at the point where its receiver gets it. */
  kind: 'send' | 'arrival' | 'duplicate' | 'event' | 'faults' | 'exchange';
  arrows: DiagramArrow[];
}

/** A delivered message whose arrow starts in `line`. */
interface Flight {
  line: DiagramRow;
  arrow: DiagramArrow;
  arrivesAt: number;
}

/** A steeper arrow is hard to follow, so a message that crosses more lines gets a line for its arrival. */
const MAX_LINES_CROSSED = 3;

/**
 * Turns events into the lines of a diagram. A broadcast is one line, and so are simultaneous faults. An arrow is
 * horizontal only if its message arrives before the next line. Otherwise it slants, or the arrival gets its own line.
 */
export function buildDiagramRows(history: History, rows: readonly number[], focus: Focus): DiagramRow[] {
  const lines = new Map<number, DiagramRow>();
  const broadcasts = new Map<number, number[]>();
  for (const row of rows) {
    const carrier = findCarrier(history, row);
    const sends = kindNameAt(history, carrier) === 'relay send' ? findBroadcast(history, carrier, focus) : [];
    const first = sends[0] ?? carrier;
    const kind = sends.length > 0 ? 'send' : kindNameAt(history, first).startsWith('fault ') ? 'faults' : 'event';
    const line = lines.get(first) ?? { row: first, at: first, events: [first], kind, arrows: [] };
    line.events = [...new Set([...line.events, ...sends, row])];
    lines.set(first, line);
    if (sends.length > 0) broadcasts.set(first, sends);
  }
  const shown = [...lines.values()];
  const last = Math.max(...rows, ...lines.keys());
  const arrivalLines: DiagramRow[] = [];
  const flights: Flight[] = [];
  for (const [first, sends] of broadcasts) {
    const line = lines.get(first)!;
    for (const send of sends) {
      const { to: receiver, arrivals, lost, held } = findSendOutcome(history, send);
      const asked = askedMembersOf(history).get(send);
      const nameEnd = (name: string) => (asked !== undefined && history.header.nodes.includes(name) ? asked : name);
      const from = nameEnd(participantAt(history, send) ?? '?');
      const to = nameEnd(receiver);
      const arrivesAt = arrivals.length === 0 ? -1 : findReceipt(history, arrivals[0]!);
      const crossed = shown.filter(({ at }) => at > first && at < arrivesAt);
      const isAfterLast = arrivals[0]! > last;
      const isLate =
        held !== undefined ||
        crossed.length > MAX_LINES_CROSSED ||
        (crossed.length > 0 && (isAfterLast || rows.includes(arrivals[0]!)));
      const isUnread = arrivesAt === Infinity;
      const ifUnhindered = arrivals.length === 0 || isUnread ? 'undelivered' : isLate ? 'late' : 'delivered';
      const outcome = lost !== undefined ? 'lost' : held !== undefined ? 'held' : ifUnhindered;
      const arrow: DiagramArrow = {
        from,
        to,
        outcome,
        why: lost ?? held ?? '',
        isAfterLast,
        isUnread,
        delay: findDelay(history, send)?.length,
      };
      line.arrows.push(arrow);
      if (outcome === 'delivered') flights.push({ line, arrow, arrivesAt });
      for (const [copy, row] of arrivals.entries()) {
        const at = findReceipt(history, row);
        if (row > last || at === Infinity || (copy === 0 && !isLate)) continue;
        line.events = line.events.filter((event) => event !== row);
        const kind = copy === 0 ? 'arrival' : 'duplicate';
        arrivalLines.push({ row, at, events: [row], kind, arrows: [{ from, to, outcome: 'delivered' }] });
      }
    }
  }
  const ordered = mergeFaults(
    history,
    [...shown, ...arrivalLines].sort((a, b) => a.at - b.at || a.row - b.row),
  );
  for (const { line, arrow, arrivesAt } of flights)
    arrow.linesCrossed = ordered.filter(({ at }) => at > line.at && at < arrivesAt).length;
  return ordered;
}

/** How many beginnings and ends of faults share a line. */
const MAX_FAULTS_IN_LINE = 3;

function mergeFaults(history: History, lines: readonly DiagramRow[]): DiagramRow[] {
  const merged: DiagramRow[] = [];
  for (const line of lines) {
    const previous = merged.at(-1);
    // A line shows one time, which must be right for each of its faults.
    const isSimultaneous = previous?.kind === 'faults' && Object.is(history.time[previous.row], history.time[line.row]);
    if (line.kind === 'faults' && isSimultaneous && previous.events.length < MAX_FAULTS_IN_LINE)
      previous.events.push(...line.events);
    else merged.push(line);
  }
  return merged;
}

/**
 * Returns the place of an exchange among the events, as a fraction. It follows the events of its instant, but precedes a
 * fault that begins then, because a member that has crashed sends nothing.
 */
export function placeExchange(history: History, time: number): number {
  const later = history.time.findIndex(
    (one, row) => one > time || (one === time && kindNameAt(history, row) === 'fault begin'),
  );
  return (later < 0 ? history.length : later) - 0.5;
}
