import type { ViolationStep } from '../../../checkers/base/verdict.js';
import type { History } from '../../history/history.js';
import { truncateText } from '../../support/text/format-text.js';
import { hasRealTimes } from '../event-times.js';
import { formatElapsed } from '../format.js';
import { describeDiskAtCrash, describeDiskBefore } from './crash-label.js';
import type { DiagramArrow, DiagramRow } from './diagram-rows.js';
import { labelEvent } from './event-label.js';
import { faultSpansOf } from './faults.js';
import { findCompletion, followsTimer, isRejection, kindNameAt, mayBeUnreadAt, participantAt } from './messages.js';
import type { Story } from './select-events.js';
import type { LineText } from './step.js';

const OUTCOME_NOTES = {
  undelivered: 'never delivered',
  late: 'arrives later',
  afterLast: 'arrives after the last line',
  held: 'held',
  lost: 'lost',
};

/** Returns for each line the numbers of the violation's steps that cite it. */
export function numberLines(lines: readonly DiagramRow[], steps: readonly ViolationStep[]): number[][] {
  const stepEvents = steps.map(({ events }) => new Set(events));
  return lines.map((line) =>
    stepEvents.flatMap((events, i) => (line.events.some((row) => events.has(row)) ? [i + 1] : [])),
  );
}

/** Puts lines into words. `stepsOfLines` is the result of `numberLines`. */
export function describeLines(
  history: History,
  lines: readonly DiagramRow[],
  stepsOfLines: readonly number[][],
  { focus, repeats }: Pick<Story, 'focus' | 'repeats'>,
): LineText[] {
  const withDiskEffect = (label: string, row: number) =>
    [label, describeDiskAtCrash(history, row)].filter(Boolean).join(': ');
  return lines.map((line, i) => {
    const { row, kind, arrows, events } = line;
    if (kind === 'faults') {
      const text = events.map((one) => withDiskEffect(labelEvent(history, one), one)).join('; ');
      return { subject: 'fault', text, context: describeEarlyEffect(history, line, lines[i - 1]), warnings: [] };
    }
    const isReceipt = kindNameAt(history, row) === 'node recv' && history.ref[row]! >= 0;
    const label = labelEvent(history, isReceipt ? history.ref[row]! : row, focus);
    const unread = describeUnread(history, lines, i, stepsOfLines);
    const [first] = arrows;
    if (first !== undefined && kind !== 'send') {
      const text = `receives ${kind === 'duplicate' ? 'a duplicate of ' : ''}${first.from}'s ${label}`;
      return { subject: first.to, text, context: [], warnings: unread };
    }
    const context = [...(followsTimer(history, row) ? ['on a timer'] : []), ...describeDiskBefore(history, row)];
    if (first === undefined) {
      const text = withDiskEffect(label, row);
      const warnings = [...describeRivalLeader(history, row), ...unread];
      return { subject: participantAt(history, row) ?? '', text, context, warnings };
    }
    const isClientRequest = history.ref[row]! < 0;
    // An error such as "key not found" is a result.
    const hasResult = line.events.some((one) => {
      const completion = findCompletion(history, one);
      return completion !== undefined && kindNameAt(history, completion) === 'client ok';
    });
    return {
      subject: `${first.from} → ${arrows.map(({ to }) => to).join(', ')}`,
      text: label,
      context: [
        ...context,
        ...(isClientRequest && !hasResult && isRejection(history, row) ? ['gets an error'] : []),
        ...describeRepeats(history, repeats.get(row) ?? []),
      ],
      warnings: [
        ...describeDelays(line),
        ...describeOutcomes(history, line, stepsOfLines.slice(i + 1)),
        ...describeLateReply(history, row),
        ...unread,
      ],
    };
  });
}

/** A reply to a request that its client has given up would be mistaken for the reply to that client's latest one. */
function describeLateReply(history: History, reply: number): string[] {
  const request = history.ref[reply]!;
  if (request < 0 || history.processes[history.process[request]!]?.role !== 'client') return [];
  const invoke = history.kindOf('client', 'invoke');
  let row = request;
  while (row >= 0 && (history.kind[row] !== invoke || history.process[row] !== history.process[request])) row--;
  const completion = row < 0 ? undefined : findCompletion(history, row);
  if (completion === undefined || completion > reply || kindNameAt(history, completion) !== 'client info') return [];
  return [`answers #${request}, ${labelEvent(history, request)}, which its client had given up`];
}

function describeRepeats(history: History, repeats: readonly number[]): string[] {
  if (repeats.length === 0) return [];
  const until = hasRealTimes(history) ? ` until ${Math.ceil(history.time[repeats.at(-1)!]! / 1e6)} ms` : '';
  return [`${repeats.length + 1} times${until}`];
}

/** A fault that a message triggers is recorded between that message's send and its loss, and so below its arrow. */
function describeEarlyEffect(history: History, line: DiagramRow, previous: DiagramRow | undefined): string[] {
  if (previous?.kind !== 'send') return [];
  const span = faultSpansOf(history).find(({ begin }) => begin === line.row);
  const isHit = previous.arrows.some(({ why }) => why === span?.name);
  return isHit && history.time[line.row] === history.time[previous.row] ? ['starting with the message above'] : [];
}

/** Warns that a node may not have read a message when, in the last step, it answered an earlier request. */
function describeUnread(
  history: History,
  lines: readonly DiagramRow[],
  index: number,
  stepsOfLines: readonly number[][],
): string[] {
  const { kind, events, arrows } = lines[index]!;
  // A late message gets the warning on the line of its arrival.
  if (kind === 'send' && arrows.every(({ outcome }) => outcome !== 'delivered')) return [];
  // Another client's request matters only if it is a step.
  if (history.header.clients.includes(arrows[0]?.from ?? '') && stepsOfLines[index]!.length === 0) return [];
  const reply = stepsOfLines.findLastIndex((steps) => steps.length > 0);
  if (reply <= index || !events.some((event) => mayBeUnreadAt(history, event, lines[reply]!.row))) return [];
  return [`${participantAt(history, lines[reply]!.row)} may not have read it by step ${stepsOfLines[reply]![0]}`];
}

/** Points out that another node had already become leader in the term in which a node takes over. */
function describeRivalLeader(history: History, row: number): string[] {
  const lead = history.kindOf('node', 'lead');
  const { term } = history.kind[row] === lead ? history.body(row) : {};
  if (typeof term !== 'number') return [];
  for (let other = history.kind.indexOf(lead); other < row; other = history.kind.indexOf(lead, other + 1)) {
    const rival = participantAt(history, other)!;
    if (rival !== participantAt(history, row) && history.body(other).term === term)
      return [`${rival} also became leader in term ${term}`];
  }
  return [];
}

/** Whether a message was sent before the partition or crash that dropped it had begun. */
function precedesFault(history: History, send: number, why: string, to: string): boolean {
  const spans = faultSpansOf(history).filter(
    ({ name, nodes, end }) => name === why && end > send && (why !== 'down' || nodes.includes(to)),
  );
  return spans.length > 0 && spans.every(({ begin }) => history.time[begin]! > history.time[send]!);
}

/** Returns notes such as `lost`, `to n2 held (partition)` or `arrives after step 2`. */
function describeOutcomes(history: History, { arrows, row }: DiagramRow, laterSteps: readonly number[][]): string[] {
  return describeArrows(arrows, ({ to, outcome, why = '', linesCrossed = 0, isAfterLast, isUnread, delay }) => {
    if (outcome === 'undelivered' && isUnread) return 'delivered, but never read';
    const overtakingStep = laterSteps.slice(0, linesCrossed).flat().at(-1);
    if (outcome === 'delivered' && overtakingStep === undefined) return undefined;
    if (outcome === 'late' && delay !== undefined && !isAfterLast) return undefined;
    const reason = why === '' || why === 'loss' ? '' : ` (${truncateText(why, 30)})`;
    const when = outcome === 'lost' && precedesFault(history, row, why, to) ? ' in flight' : '';
    return outcome === 'delivered'
      ? `arrives after step ${overtakingStep}`
      : `${OUTCOME_NOTES[outcome === 'late' && isAfterLast ? 'afterLast' : outcome]}${when}${reason}`;
  });
}

function describeDelays({ arrows }: DiagramRow): string[] {
  return describeArrows(arrows, ({ delay }) =>
    delay === undefined ? undefined : `delayed by ${formatElapsed(delay)}`,
  );
}

/** Returns each distinct note once, with its receivers unless it applies to all. */
function describeArrows(
  arrows: readonly DiagramArrow[],
  describe: (arrow: DiagramArrow) => string | undefined,
): string[] {
  const receivers = new Map<string, string[]>();
  for (const arrow of arrows) {
    const note = describe(arrow);
    if (note !== undefined) receivers.set(note, [...(receivers.get(note) ?? []), arrow.to]);
  }
  return [...receivers].map(([note, names]) =>
    names.length === arrows.length ? note : `to ${names.join(', ')} ${note}`,
  );
}
