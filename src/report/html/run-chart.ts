import type { Verdict } from '../../../checkers/base/verdict.js';
import type { History } from '../../history/history.js';
import { listServers } from '../../history/member-lists.js';
import { formatThousands } from '../../support/text/pluralize.js';
import { hasRealTimes } from '../event-times.js';
import { formatElapsed } from '../format.js';
import { findAxisBreaks } from './broken-axis.js';
import { createLogScale } from './chart-scale.js';
import { findFaultPeriods } from './fault-bands.js';
import { findLostAcknowledgements } from './lost-elements.js';
import { type ChartBand, type ChartPoints, createTimeAxis, renderTimeChart } from './time-chart.js';

/** With more rows than this, neighbours share one. */
const MAX_ROWS = 12;
/** Sizes in pixels. The rows divide the height of the plot among them, within these limits. */
const PLOT_HEIGHT = 160;
const MIN_ROW_HEIGHT = 24;
const MAX_ROW_HEIGHT = 90;
/** So few operations show no distribution, and so get low rows that leave room for the rest of the page. */
const FEW_OPERATIONS = 30;
const LOW_ROW_HEIGHT = 28;
/** With fewer, most of a run is idle, and its true proportions say more. */
const MIN_OPERATIONS_FOR_BREAKS = 10;

/** Rare outcomes come last, so that they are drawn on top. */
const OUTCOME_LABELS = { ok: 'ok', fail: 'failed', info: 'indeterminate' };
const BAND_PRIORITY = { violation: 2, crash: 1, other: 0 };
const CROSS = 'M-4 -4L4 4M-4 4L4 -4';
const TRIANGLE = 'M-5 -5H5L0 4z';

interface PlottedOperation {
  invoke: number;
  /** The completion, or the last event if the operation has none. */
  end: number;
  /** The event that a click selects. */
  event: number;
  outcome: string;
  /** The node at which it was invoked or, if the history does not say, its name. */
  place: string;
}

/** An event to point out, such as the one that concludes a violation. */
export interface RunLandmark {
  label: string;
  event: number;
  /** The event at which it ends, if it lasts. */
  until?: number | undefined;
}

/**
 * Renders the whole run at a glance: the latency and outcome of each operation by node, with the faults, the changes of
 * leader and the lost writes. Returns '' if there is none of these.
 */
export function renderRunChart(
  history: History,
  checks: readonly Verdict[],
  landmarks: readonly RunLandmark[],
): string {
  const operations = listOperations(history);
  const faults = findFaultPeriods(history);
  const roles = listRoleChanges(history);
  if (operations.length + faults.length === 0 && roles.every(({ events }) => events.length === 0)) return '';
  const hasTimes = hasRealTimes(history);
  const clock = createClock(history);
  const { names, rowOf } = assignRows(history, operations);
  const toPoint = ({ invoke, end, event, place }: PlottedOperation, at = invoke) => ({
    row: rowOf.get(place)!,
    at: clock.at(at),
    value: Math.max(clock.at(end) - clock.at(invoke), 0),
    event,
  });
  const countPoints = (label: string, style: string, points: ChartPoints['points']): ChartPoints => ({
    label: `${formatThousands(points.length)} ${label}`,
    style,
    points,
  });
  const byOutcome = Object.entries(OUTCOME_LABELS).map(([outcome, label]) =>
    countPoints(
      label,
      outcome,
      operations.filter((one) => one.outcome === outcome).map((one) => toPoint(one)),
    ),
  );
  const lostRows = findLostAcknowledgements(history, checks);
  const lost = operations.filter(({ event }) => lostRows.has(event)).map((one) => toPoint(one, one.end));
  const rolePoints = roles.map(({ role, events }) => ({
    label: `becomes ${role}`,
    style: 'role',
    shape: TRIANGLE,
    points: events.flatMap((event) => {
      const row = rowOf.get(history.processes[history.process[event]!]!.participant);
      return row === undefined ? [] : { row, at: clock.at(event), event };
    }),
  }));
  const bands: ChartBand[] = [
    ...landmarks.map(({ label, event, until = event }) => ({
      label,
      style: 'failure',
      start: clock.at(event),
      end: clock.at(until),
      event,
      priority: BAND_PRIORITY.violation,
    })),
    ...faults.map(({ label, from, to, nodes, fromTime, toTime, isCrash }) => {
      const rows = [...new Set(nodes.flatMap((node) => rowOf.get(node) ?? []))];
      const start = clock.at(from, fromTime);
      const end = clock.at(to, toTime);
      const event = Math.min(from, history.length - 1);
      const priority = isCrash ? BAND_PRIORITY.crash : BAND_PRIORITY.other;
      return { label, style: 'fault', start, end, rows: rows.length === 0 ? undefined : rows, event, priority };
    }),
  ];
  const maxRowHeight = operations.length <= FEW_OPERATIONS ? LOW_ROW_HEIGHT : MAX_ROW_HEIGHT;
  const latencies = byOutcome.flatMap(({ points }) => points.map(({ value }) => value!));
  const formatValue = hasTimes ? formatLatency : formatThousands;
  const longest = formatValue(latencies.reduce((a, b) => Math.max(a, b), 0));
  const points = [
    ...byOutcome,
    ...rolePoints,
    { ...countPoints('acknowledged, then lost', 'lost', lost), shape: CROSS },
  ];
  const breaks =
    hasTimes && operations.length >= MIN_OPERATIONS_FOR_BREAKS
      ? findAxisBreaks(listMarks(points, bands), clock.end)
      : [];
  const chart = renderTimeChart({
    title: 'Operations',
    valueLabel: `${hasTimes ? 'latency' : 'duration in events'} (log scale, up to ${longest})`,
    scale: createLogScale(latencies, { isTight: true }),
    formatValue,
    axis: hasTimes
      ? { ...createTimeAxis('time of invocation', clock.end), breaks }
      : { label: 'event number', end: clock.end, format: (row) => `#${row}` },
    rows: names,
    rowHeight: Math.round(Math.min(Math.max(PLOT_HEIGHT / names.length, MIN_ROW_HEIGHT), maxRowHeight)),
    points,
    bands,
  });
  const extent = `data-origin="${clock.origin}" data-length="${clock.end}" data-breaks="${JSON.stringify(breaks)}"`;
  return `<section id="run-chart" ${extent}>${chart}</section>`;
}

function listMarks(kinds: readonly ChartPoints[], bands: readonly ChartBand[]): number[] {
  const ofPoints = kinds.flatMap(({ points }) => points.map(({ at }) => at));
  return ofPoints.concat(bands.flatMap(({ start, end = start }) => [start, end]));
}

function formatLatency(ms: number): string {
  return ms < 1000 ? formatElapsed(ms * 1e6) : `${formatThousands(Number((ms / 1000).toPrecision(3)))} s`;
}

/** Positions events in milliseconds, or by their numbers if the history has no times. */
function createClock(history: History) {
  const { time, length } = history;
  const last = length - 1;
  if (!hasRealTimes(history)) return { origin: 0, end: last, at: (row: number) => Math.min(row, last) };
  const latest = time.subarray(0, length).reduce((a, b) => Math.max(a, b));
  // A log may count from the epoch, or be an excerpt.
  const origin = time[0]! > latest / 2 ? time[0]! : 0;
  const at = (row: number, ownTime = Number.NaN) =>
    (Math.min(Number.isNaN(ownTime) ? (time[row] ?? latest) : ownTime, latest) - origin) / 1e6;
  return { origin, end: (latest - origin) / 1e6, at };
}

function listOperations(history: History): PlottedOperation[] {
  const { kinds, kind, ref, length, header } = history;
  const byInvoke = new Map<number, number | undefined>();
  for (let row = 0; row < length; row++) {
    const { v, k } = kinds[kind[row]!]!;
    if (v !== 'client') continue;
    if (k === 'invoke') byInvoke.set(row, undefined);
    else if (byInvoke.has(ref[row]!)) byInvoke.set(ref[row]!, row);
  }
  return Array.from(byInvoke, ([invoke, end]) => ({
    invoke,
    end: end ?? length - 1,
    event: end ?? invoke,
    outcome: end === undefined ? 'info' : kinds[kind[end]!]!.k,
    place: findPlace(history, invoke, header.host === 'import' ? end : undefined),
  }));
}

/** A Jepsen client may add the `:node` only to the completion. Parsing an entry is slow, so its text is searched first. */
function findPlace(history: History, invoke: number, completion: number | undefined): string {
  const hasNode = completion !== undefined && history.bodyText(completion).includes('node');
  const { node } = hasNode ? history.body(completion) : {};
  if (typeof node === 'string') return node;
  const call = history.body(invoke);
  const place = call.at ?? call.node ?? call.do ?? call.f;
  return typeof place === 'string' ? place : 'other';
}

function listRoleChanges(history: History): { role: string; events: number[] }[] {
  const { roles = { leader: { gained: 'lead' } } } = history.header.spec;
  return Object.entries(roles).map(([role, { gained }]) => {
    const kind = history.kindOf('node', gained);
    const events: number[] = [];
    for (let row = 0; row < history.length; row++) if (history.kind[row] === kind) events.push(row);
    return { role, events };
  });
}

function assignRows({ header }: History, operations: readonly PlottedOperation[]) {
  const others = [...new Set(operations.map(({ place }) => place))].sort(
    new Intl.Collator('en', { numeric: true }).compare,
  );
  const places = [...new Set([...listServers(header), ...others])];
  const perRow = Math.ceil(places.length / MAX_ROWS) || 1;
  const names = Array.from({ length: Math.ceil(places.length / perRow) || 1 }, (_, row) => {
    const [first = '', ...rest] = places.slice(row * perRow, (row + 1) * perRow);
    return rest.length === 0 ? first : `${first}–${rest.at(-1)}`;
  });
  return { names, rowOf: new Map(places.map((place, i) => [place, Math.floor(i / perRow)])) };
}
