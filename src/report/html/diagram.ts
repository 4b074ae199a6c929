import type { ViolationStep } from '../../../checkers/base/verdict.js';
import type { CapturedTraffic, TrafficExchange } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import { listServers } from '../../history/member-lists.js';
import { nemesisLogOf } from '../../history/nemesis-log.js';
import { truncateText } from '../../support/text/format-text.js';
import { formatThousands, pluralize } from '../../support/text/pluralize.js';
import { eventActor } from '../describe-event.js';
import { escapeTerminal, escapeXml } from '../escape.js';
import { hasRealTimes } from '../event-times.js';
import { listExchangeDetails } from '../exchange-text.js';
import { buildDiagramRows, type DiagramRow, placeExchange } from '../explanation/diagram-rows.js';
import { NO_FOCUS } from '../explanation/event-label.js';
import { faultSpansOf } from '../explanation/faults.js';
import { describeLines, numberLines } from '../explanation/line-text.js';
import { kindNameAt, participantAt } from '../explanation/messages.js';
import type { Story } from '../explanation/select-events.js';
import { type ExplanationStep, isExplainedByTraffic, type LineText } from '../explanation/step.js';
import { formatTimestamp } from '../format.js';
import { shownBodyTextOf } from '../shown-body.js';
import { isLongHeading, layOutHeadings } from './lane-headings.js';
import { clientsFirst, untangleLanes } from './lane-order.js';
import { renderLineMarks } from './story/marks.js';
import { describeOmissionCount, findOmissions, type Omission } from './story/omissions.js';

/** Up to this many nodes all get a lane, because a node that nobody talked to can be the point. */
const MAX_IDLE_LANES = 6;
const MAX_BODY_LENGTH = 20_000;

const NEMESIS_NOTE =
  "<small>Nemesis operations are not shown here, so event numbers may differ from the log's :index. Click a line for its log entry.</small>";

type DiagramOptions = Partial<Omit<Story, 'rows'>> & {
  steps?: readonly ViolationStep[];
  /** Steps of the kind `exchange`, and the traffic to which they refer. */
  exchanges?: readonly ExplanationStep[];
  traffic?: CapturedTraffic | undefined;
};

/**
 * Renders events as a sequence diagram: one lane per participant, time from top to bottom, messages as arrows and
 * faults as bands. Witness events are highlighted and carry the numbers of their steps. Each line opens to show the
 * full bodies. The diagram is plain HTML and SVG, because CI servers block scripts.
 */
export function renderSequenceDiagram(
  history: History,
  rows: readonly number[],
  witness: ReadonlySet<number>,
  { focus = NO_FOCUS, repeats = new Map(), steps = [], exchanges = [], traffic }: DiagramOptions = {},
): string {
  const recorded = buildDiagramRows(history, rows, focus);
  const described = describeLines(history, recorded, numberLines(recorded, steps), { focus, repeats });
  const exchangeOf = new Map(exchanges.map((step) => [toDiagramRow(history, step), step]));
  const lines = [...recorded, ...exchangeOf.keys()].sort((a, b) => a.at - b.at);
  const lanes = selectLanes(history, lines);
  const isShown = new Set(lines.flatMap(({ events }) => events));
  const spans = faultSpansOf(history).filter(({ begin }) => isShown.has(begin));
  const witnessLines = new Set(lines.flatMap(({ events }, i) => (events.some((row) => witness.has(row)) ? [i] : [])));
  const stepsOfLines = numberLines(lines, steps);
  const texts = lines.map((line) => exchangeOf.get(line) ?? described[recorded.indexOf(line)]!);
  const omissions = findOmissions(history, lines);
  const timestamps = lines.map((line) =>
    hasRealTimes(history) ? formatTimestamp(exchangeOf.get(line)?.time ?? history.time[Math.floor(line.at)]!) : '',
  );
  const rendered = lines.map((line, i) => {
    const isFault =
      line.kind === 'faults' ||
      (line.kind === 'event' && kindNameAt(history, line.row) === 'run lost-reply') ||
      spans.some(({ begin, end }) => begin === line.row || end === line.row);
    const index = exchangeOf.get(line)?.exchange?.index;
    const exchange = traffic?.exchanges[index ?? -1];
    // Among exchanges, the events that are omitted are mostly those that the exchanges stand for.
    const omitted = isExplainedByTraffic(exchanges) ? 0 : omissions[i]!.events;
    const classes = [witnessLines.has(i) && 'witness', isFault && 'fault', omitted > 0 && 'after-gap'];
    return [
      renderOmittedCrashes(omissions[i]!),
      `<details class="${classes.filter(Boolean).join(' ')}" data-events="${line.events.join(' ')}"${index === undefined ? '' : ` data-exchange="${index}"`}><summary>`,
      `<span class="omitted">${omitted === 0 ? '' : `+${formatOmitted(omitted)}`}</span>`,
      `<span class="marks">${renderLineMarks(history, { lines, lanes, spans, witnessLines }, i, stepsOfLines[i]!)}</span>`,
      `<span class="label">${renderLabel(texts[i]!)}</span>`,
      `<span class="time">${timestamps[i] === timestamps[i - 1] ? '' : timestamps[i]}</span>`,
      `</summary>${exchange === undefined ? renderBodies(history, line) : renderExchange(exchange)}</details>`,
    ].join('');
  });
  const { isCrowded, style } = layOutHeadings(lanes);
  return [
    `<div class="diagram" style="${style}">`,
    `${renderNodeLabels(history, lanes)}<div class="heads"><span></span><span class="lanes${isCrowded ? ' crowded' : ''}">${lanes.map((lane) => `<b${isLongHeading(lane) ? ' class="long"' : ''}>${escapeXml(lane)}</b>`).join('')}</span>`,
    `<small>Time runs down. ${isExplainedByTraffic(exchanges) ? '⇒ marks a reply.' : describeOmissionCount(history)} Click a line for its body.</small></div>`,
    ...rendered,
    nemesisLogOf(history).length > 0 ? NEMESIS_NOTE : '',
    '</div>',
  ].join('\n');
}

/** An exchange has no event, so its line gets a place between two. */
function toDiagramRow(history: History, { time, events, exchange, outcome }: ExplanationStep): DiagramRow {
  const arrow = { from: exchange!.from, to: exchange!.to, outcome: outcome ?? 'delivered' } as const;
  return { row: -1, at: placeExchange(history, time!), events, kind: 'exchange', arrows: [arrow] };
}

function renderExchange(exchange: TrafficExchange): string {
  return listExchangeDetails(exchange)
    .map(([heading, text]) => `<pre>${escapeXml(`${heading}: ${text}`)}</pre>`)
    .join('');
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
  const nodes = listServers(history.header);
  const involved = lines.flatMap(({ row, arrows }) => [
    ...arrows.flatMap(({ from, to }) => [from, to]),
    participantAt(history, row) ?? [],
  ]);
  const maxIdle = MAX_IDLE_LANES + Math.min(nodes.length - history.header.nodes.length, MAX_IDLE_LANES);
  const idle = nodes.length <= maxIdle && lines.some(({ arrows }) => arrows.length > 0) ? nodes : [];
  const lanes = [...new Set([...involved.flat(), ...idle])].sort(clientsFirst(nodes));
  return untangleLanes(
    lanes,
    lines.flatMap(({ arrows }) => arrows),
  );
}

function renderLabel({ subject, text, pageText = text, context, warnings }: LineText): string {
  return [
    subject !== '' && `<b>${escapeXml(subject)}</b>`,
    escapeXml(pageText),
    warnings.length > 0 && `<em>${escapeXml(warnings.join('; '))}</em>`,
    context.length > 0 && `<small>${escapeXml(context.join('; '))}</small>`,
  ]
    .filter(Boolean)
    .join(' ');
}

function renderBodies(history: History, { events }: DiagramRow): string {
  return [...events]
    .sort((a, b) => a - b)
    .map((row) => {
      const { v, k } = history.kinds[history.kind[row]!]!;
      const time = hasRealTimes(history) ? formatTimestamp(history.time[row]!) : '';
      const isDelivery = v === 'relay' && k === 'deliver' && history.ref[row]! >= 0;
      const body = truncateText(shownBodyTextOf(history, isDelivery ? history.ref[row]! : row), MAX_BODY_LENGTH);
      const to = history.participants[history.to[row]!];
      const words = [`#${row}`, time, eventActor(history, row), k, to && `to ${to}`, history.why(row), body];
      const textLines = words.filter(Boolean).join(' ').split(/\r?\n/);
      return `<pre>${escapeXml(textLines.map(escapeTerminal).join('\n'))}</pre>`;
    })
    .join('');
}
