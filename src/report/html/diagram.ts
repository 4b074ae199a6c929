import type { ViolationStep } from '../../../checkers/core/verdict.js';
import type { History } from '../../history/history.js';
import { nemesisLogOf } from '../../history/nemesis-log.js';
import { truncateText } from '../../support/format-text.js';
import { formatThousands, pluralize } from '../../support/pluralize.js';
import { escapeTerminal, escapeXml } from '../escape.js';
import { hasRealTimes } from '../event-times.js';
import { describeDiskAtCrash } from '../explanation/crash-label.js';
import { buildDiagramRows, type DiagramArrow, type DiagramRow } from '../explanation/diagram-rows.js';
import { type Focus, labelEvent, NO_FOCUS } from '../explanation/event-label.js';
import { faultSpansOf } from '../explanation/faults.js';
import { followsTimer, kindNameAt, mayBeUnreadAt, participantAt } from '../explanation/messages.js';
import type { Story } from '../explanation/select-events.js';
import { formatTimestamp } from '../format.js';
import { eventActor } from '../terminal/event-line.js';
import { clientsFirst, untangleLanes } from './lane-order.js';
import { renderLineMarks } from './story/marks.js';
import { describeOmissionCount, findOmissions, type Omission } from './story/omissions.js';

/** Up to this many nodes all get a lane, because a node that nobody talked to can be the point. */
const MAX_IDLE_LANES = 6;
const MAX_BODY_LENGTH = 20_000;

const OUTCOME_NOTES = {
  undelivered: 'never delivered',
  late: 'arrives later',
  afterLast: 'arrives after the last line',
  held: 'held',
  lost: 'lost',
};

const NEMESIS_NOTE =
  "<small>Nemesis operations are not shown here, so event numbers may differ from the log's :index. Click a line for its log entry.</small>";

type DiagramOptions = Partial<Omit<Story, 'rows'>> & { steps?: readonly ViolationStep[] };

/**
 * Renders events as a sequence diagram: one lane per participant, time from top to bottom, messages as arrows and
 * faults as bands. Witness events are highlighted and carry the numbers of their steps. Each line opens to show the
 * full bodies. The diagram is plain HTML and SVG, because CI servers block scripts.
 */
export function renderSequenceDiagram(
  history: History,
  rows: readonly number[],
  witness: ReadonlySet<number>,
  { focus = NO_FOCUS, times, steps = [] }: DiagramOptions = {},
): string {
  const lines = buildDiagramRows(history, rows, focus);
  const lanes = selectLanes(history, lines);
  const isShown = new Set(lines.flatMap(({ events }) => events));
  const spans = faultSpansOf(history).filter(({ begin }) => isShown.has(begin));
  const witnessLines = new Set(lines.flatMap(({ events }, i) => (events.some((row) => witness.has(row)) ? [i] : [])));
  const stepEvents = steps.map(({ events }) => new Set(events));
  const stepsOfLines = lines.map((line) =>
    stepEvents.flatMap((events, i) => (line.events.some((row) => events.has(row)) ? [i + 1] : [])),
  );
  const omissions = findOmissions(history, lines);
  const timestamps = lines.map(({ at }) =>
    hasRealTimes(history) ? formatTimestamp(history.time[Math.floor(at)]!) : '',
  );
  const rendered = lines.map((line, i) => {
    const isFault = line.kind === 'faults' || spans.some(({ begin, end }) => begin === line.row || end === line.row);
    const omitted = omissions[i]!.events;
    const classes = [witnessLines.has(i) && 'witness', isFault && 'fault', omitted > 0 && 'after-gap'];
    return [
      renderOmittedCrashes(omissions[i]!),
      `<details class="${classes.filter(Boolean).join(' ')}" data-events="${line.events.join(' ')}"><summary>`,
      `<span class="omitted">${omitted === 0 ? '' : `+${formatOmitted(omitted)}`}</span>`,
      `<span class="marks">${renderLineMarks(history, { lines, lanes, spans, witnessLines }, i, stepsOfLines[i]!)}</span>`,
      `<span class="label">${renderLabel(history, line, focus, times?.get(line.row) ?? 1, stepsOfLines.slice(i + 1))}${renderEarlyEffect(history, line, lines[i - 1])}${renderUnread(history, lines, i, stepsOfLines)}</span>`,
      `<span class="time">${timestamps[i] === timestamps[i - 1] ? '' : timestamps[i]}</span>`,
      `</summary>${renderBodies(history, line)}</details>`,
    ].join('');
  });
  const isCrowded = lanes.length > 12 || lanes.some((lane) => lane.length > (lanes.length > 6 ? 4 : 8));
  return [
    `<div class="diagram" style="--lanes:${lanes.length}">`,
    `${renderNodeLabels(history, lanes)}<div class="heads"><span></span><span class="lanes${isCrowded ? ' crowded' : ''}">${lanes.map((lane) => `<b${lane.length > 5 ? ' class="long"' : ''}>${escapeXml(lane)}</b>`).join('')}</span>`,
    `<small>Time runs down. ${describeOmissionCount(history)} Click a line for its body.</small></div>`,
    ...rendered,
    nemesisLogOf(history).length > 0 ? NEMESIS_NOTE : '',
    '</div>',
  ].join('\n');
}

/** Names the numbers by which the nodes know each other, unless each is the number in the lane's name. */
function renderNodeLabels({ header }: History, lanes: readonly string[]): string {
  const labels = Object.entries(header.config.labels ?? {}).filter(([node]) => lanes.includes(node));
  if (labels.every(([node, label]) => node === `n${label}`)) return '';
  const names = labels.map(([node, label]) => `${node} is node ${label}`).join(', ');
  return `<p class="aside">Inside the program, ${escapeXml(truncateText(names, 200))}.</p>`;
}

/** The count has room for four digits. */
function formatOmitted(count: number): string {
  return count < 10_000 ? formatThousands(count) : count.toLocaleString('en-US', { notation: 'compact' });
}

function renderOmittedCrashes({ crashes, restarts }: Omission): string {
  const counts = [
    crashes > 0 && pluralize(crashes, 'crash', 'crashes'),
    restarts > 0 && pluralize(restarts, 'restart'),
  ];
  return crashes + restarts === 0 ? '' : `<p class="aside">Omitted here: ${counts.filter(Boolean).join(' and ')}</p>`;
}

function selectLanes(history: History, lines: readonly DiagramRow[]): string[] {
  const { nodes } = history.header;
  const involved = lines.flatMap(({ row, arrows }) => [
    ...arrows.flatMap(({ from, to }) => [from, to]),
    participantAt(history, row) ?? [],
  ]);
  const idle = nodes.length <= MAX_IDLE_LANES && lines.some(({ arrows }) => arrows.length > 0) ? nodes : [];
  const lanes = [...new Set([...involved.flat(), ...idle])].sort(clientsFirst(nodes));
  return untangleLanes(
    lanes,
    lines.flatMap(({ arrows }) => arrows),
  );
}

/** `laterSteps` are the step numbers of the lines that follow. */
function renderLabel(
  history: History,
  { row, kind, arrows, events }: DiagramRow,
  focus: Focus,
  times: number,
  laterSteps: readonly number[][],
): string {
  if (kind === 'faults') return `<b>fault</b> ${escapeXml(events.map((one) => labelEvent(history, one)).join('; '))}`;
  const isReceipt = kindNameAt(history, row) === 'node recv' && history.ref[row]! >= 0;
  const label = escapeXml(labelEvent(history, isReceipt ? history.ref[row]! : row, focus));
  const trigger = followsTimer(history, row) ? ' <small>on a timer</small>' : '';
  const [first] = arrows;
  if (first === undefined) {
    const actor = history.process[row]! < 0 ? '' : `<b>${escapeXml(participantAt(history, row)!)}</b> `;
    const disk = describeDiskAtCrash(history, row);
    return `${actor}${label}${disk === '' ? '' : `: ${disk}`}${trigger}${renderRivalLeader(history, row)}`;
  }
  if (kind !== 'send') {
    const what = kind === 'duplicate' ? '<em>receives a duplicate of</em>' : 'receives';
    return `<b>${escapeXml(first.to)}</b> ${what} ${escapeXml(first.from)}'s ${label}`;
  }
  const route = escapeXml(`${first.from} → ${arrows.map(({ to }) => to).join(', ')}`);
  const notes = [
    ...describeOutcomes(arrows, laterSteps),
    ...(times > 1 ? [`and ${pluralize(times - 1, 'similar message')}`] : []),
  ];
  return `<b>${route}</b> ${label}${trigger}${notes.length === 0 ? '' : ` <em>${escapeXml(notes.join('; '))}</em>`}`;
}

/** A fault that a message triggers is recorded between that message's send and its loss, and so below its arrow. */
function renderEarlyEffect(history: History, line: DiagramRow, previous: DiagramRow | undefined): string {
  if (line.kind !== 'faults' || previous?.kind !== 'send') return '';
  const span = faultSpansOf(history).find(({ begin }) => begin === line.row);
  const isHit = previous.arrows.some(({ why }) => why === span?.name);
  return isHit && history.time[line.row] === history.time[previous.row]
    ? ' <small>starting with the message above</small>'
    : '';
}

/** Warns that a node may not have read a message when, in the last step, it answered an earlier request. */
function renderUnread(
  history: History,
  lines: readonly DiagramRow[],
  index: number,
  stepsOfLines: readonly number[][],
): string {
  const { kind, events, arrows } = lines[index]!;
  // A late message gets the warning on the line of its arrival.
  if (kind === 'send' && arrows.every(({ outcome }) => outcome !== 'delivered')) return '';
  // Another client's request matters only if it is a step.
  if (history.header.clients.includes(arrows[0]?.from ?? '') && stepsOfLines[index]!.length === 0) return '';
  const reply = stepsOfLines.findLastIndex((steps) => steps.length > 0);
  if (reply <= index || !events.some((event) => mayBeUnreadAt(history, event, lines[reply]!.row))) return '';
  const node = escapeXml(participantAt(history, lines[reply]!.row)!);
  return ` <em>${node} may not have read it by step ${stepsOfLines[reply]![0]}</em>`;
}

/** Points out that another node had already become leader in the term in which a node takes over. */
function renderRivalLeader(history: History, row: number): string {
  const lead = history.kindOf('node', 'lead');
  const { term } = history.kind[row] === lead ? history.body(row) : {};
  if (typeof term !== 'number') return '';
  for (let other = history.kind.indexOf(lead); other < row; other = history.kind.indexOf(lead, other + 1)) {
    const rival = participantAt(history, other)!;
    if (rival !== participantAt(history, row) && history.body(other).term === term)
      return ` <em>${escapeXml(rival)} also became leader in term ${term}</em>`;
  }
  return '';
}

/** Returns notes such as `lost`, `to n2 held (partition)` or `arrives after step 2`. */
function describeOutcomes(arrows: readonly DiagramArrow[], laterSteps: readonly number[][]): string[] {
  const receivers = new Map<string, string[]>();
  for (const { to, outcome, why = '', linesCrossed = 0, isAfterLast } of arrows) {
    const overtakingStep = laterSteps.slice(0, linesCrossed).flat().at(-1);
    if (outcome === 'delivered' && overtakingStep === undefined) continue;
    const reason = why === '' || why === 'loss' ? '' : ` (${truncateText(why, 30)})`;
    const note =
      outcome === 'delivered'
        ? `arrives after step ${overtakingStep}`
        : `${OUTCOME_NOTES[outcome === 'late' && isAfterLast ? 'afterLast' : outcome]}${reason}`;
    receivers.set(note, [...(receivers.get(note) ?? []), to]);
  }
  return [...receivers].map(([note, names]) =>
    names.length === arrows.length ? note : `to ${names.join(', ')} ${note}`,
  );
}

function renderBodies(history: History, { events }: DiagramRow): string {
  return [...events]
    .sort((a, b) => a - b)
    .map((row) => {
      const { v, k } = history.kinds[history.kind[row]!]!;
      const time = hasRealTimes(history) ? formatTimestamp(history.time[row]!) : '';
      const isDelivery = v === 'relay' && k === 'deliver' && history.ref[row]! >= 0;
      const body = truncateText(history.bodyText(isDelivery ? history.ref[row]! : row), MAX_BODY_LENGTH);
      const to = history.participants[history.to[row]!];
      const words = [`#${row}`, time, eventActor(history, row), k, to && `to ${to}`, history.why(row), body];
      const textLines = words.filter(Boolean).join(' ').split(/\r?\n/);
      return `<pre>${escapeXml(textLines.map(escapeTerminal).join('\n'))}</pre>`;
    })
    .join('');
}
