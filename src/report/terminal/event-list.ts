import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { Violation } from '../../../checkers/base/verdict.js';
import { NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { clipWireText } from '../../history/secret-fields.js';
import { escapeTerminal } from '../escape.js';
import { formatDetailLines } from '../explainer.js';
import { type ExplanationStep, isExplainedByTraffic } from '../explanation/step.js';
import { stepsInTimeOrder } from '../violations.js';
import { formatEventLine } from './event-line.js';
import { formatExplanationSteps, hasCauseSteps } from './explanation-steps.js';
import { formatFailureScreen } from './failure-screen.js';
import { PLAIN_LAYOUT, type TextLayout, wrapText } from './layout.js';

/** Selects events. An event must match every field that is set. */
export interface EventFilter {
  /** An inclusive range of event indexes. */
  events?: readonly [first: number, last: number];
  /** A node or client. Selects its own events and the deliveries to it. */
  node?: string;
  /** A transaction. Selects its operation, its messages and the replies to them. */
  txn?: string;
}

/** Returns the indexes of the matching events in ascending order. */
export function filterEvents(history: History, { events, node, txn }: EventFilter): number[] {
  const first = Math.max(events?.[0] ?? 0, 0);
  const last = Math.min(events?.[1] ?? history.length - 1, history.length - 1);
  const ofTxn = txn === undefined ? undefined : rowsOfTransaction(history, txn);
  const rows: number[] = [];
  for (let row = first; row <= last; row++) {
    if (node !== undefined && history.processes[history.process[row]!]?.participant !== node) continue;
    if (ofTxn !== undefined && ofTxn[row] !== 1) continue;
    rows.push(row);
  }
  return rows;
}

/** Formats events, one per line. If `marked` is given, those events get an arrow and gaps are shown as `...`. */
export function* formatEventList(
  history: History,
  rows: readonly number[],
  layout: TextLayout = PLAIN_LAYOUT,
  marked?: ReadonlySet<number>,
) {
  const indented = { ...layout, width: layout.width - 1 };
  for (let i = 0; i < rows.length; i++) {
    if (marked !== undefined && i > 0 && rows[i]! > rows[i - 1]! + 1) yield layout.palette.dim('   ...');
    yield ` ${formatEventLine(history, rows[i]!, indented, marked?.has(rows[i]!) ? '▶' : ' ')}`;
  }
}

/** Formats a violation: its summary, each step with its events, and what led to it. Traffic is cut to one screen, unless the layout is verbose. */
export function* formatViolationDetails(
  history: History,
  { checker, violation, number, of }: { checker: string; violation: Violation; number: number; of: number },
  explanation: readonly ExplanationStep[],
  layout: TextLayout = PLAIN_LAYOUT,
) {
  const { palette } = layout;
  const head = [
    palette.bold(`Violation ${number} of ${of}: ${escapeTerminal(findingIdOf(checker, violation))}`),
    ...wrapText('', 2, violation.summary, layout, 0).map(palette.bad),
  ];
  const hasTraffic = isExplainedByTraffic(explanation);
  const evidence = stepsInTimeOrder(violation).map(({ why, events }, i) => ({
    lines: wrapText(`${i + 1}. `, 3, hasTraffic ? clipWireText(why, Infinity) : why, layout),
    events,
  }));
  const { evidence: details = [], choices: tail = [] } = formatDetailLines(violation, layout) ?? {};
  if (hasTraffic && !layout.isVerbose) {
    head.push(...(details.length > 0 ? details : evidence.flatMap(({ lines }) => lines)));
    yield* formatFailureScreen({ head, steps: explanation, tail }, layout).trimEnd().split('\n');
    return;
  }
  yield* [...head, ...details, ...tail];
  yield palette.dim(`The evidence comes from ${EVIDENCE_SOURCES[violation.vantage] ?? 'the history'}.`);
  yield '';
  for (const step of evidence) {
    yield* step.lines;
    yield* formatEventList(history, step.events, layout);
  }
  if (explanation.every(({ proves }) => proves.length > 0) && !hasCauseSteps(explanation)) return;
  yield '';
  yield* formatExplanationSteps(explanation, 0, layout);
}

export const EVIDENCE_SOURCES: Record<string, string> = {
  client: "the clients' requests and replies",
  relay: 'the messages that the harness observed',
  node: "the nodes' local events",
  disk: "the contents of the nodes' disks",
  fault: 'the injected faults',
  run: "the harness's own events",
};

/** How many context events are shown on each side of a witness event, and roughly how many in total. */
const CONTEXT_EVENTS = 3;
const MAX_CONTEXT_EVENTS = 40;

/**
 * Returns the witness events, their causes, and the nearby events of the same participants (of all participants, if the
 * witness has none).
 */
export function contextRows(history: History, witness: readonly number[], radius = CONTEXT_EVENTS): number[] {
  const participants = new Set(participantsOf(history, new Set(witness)));
  const rows = new Set<number>();
  const isInformative = createInformativeFilter(history);
  const isRelevant = (row: number): boolean =>
    isInformative(row) &&
    (participants.size === 0 || participants.has(history.processes[history.process[row]!]?.participant ?? ''));
  for (const row of [...witness].sort((a, b) => a - b)) {
    if (rows.size > MAX_CONTEXT_EVENTS) break;
    rows.add(row);
    if (history.ref[row]! >= 0) rows.add(history.ref[row]!);
    for (const direction of [-1, 1]) {
      let found = 0;
      for (let near = row + direction; found < radius && near >= 0 && near < history.length; near += direction) {
        if (Math.abs(near - row) > 1000) break;
        if (!isRelevant(near)) continue;
        rows.add(near);
        found++;
      }
    }
  }
  return [...rows].sort((a, b) => a - b);
}

/** Returns a filter that hides disk events, nodes' bookkeeping events and background messages such as heartbeats. */
function createInformativeFilter({ kinds, kind, types, type, ref, header }: History): (row: number) => boolean {
  const internalKinds: readonly string[] = Object.values(NODE_KINDS);
  const isInternal = kinds.map(({ v, k }) => v === 'disk' || (v === 'node' && internalKinds.includes(k)));
  const isSend = kinds.map(({ v, k }) => v === 'relay' && k === 'send');
  const isBackground = types.map((name) => header.spec.background.includes(name));
  return (row) => {
    const sent = isSend[kind[row]!] ? row : ref[row]!;
    return !isInternal[kind[row]!] && !(sent >= 0 && isBackground[type[sent]!] === true);
  };
}

function participantsOf(history: History, rows: ReadonlySet<number>): string[] {
  const names = [...rows].map((row) => history.processes[history.process[row]!]?.participant);
  return [...new Set(names.filter((name) => name !== undefined))].sort();
}

/**
 * Marks each event of a transaction with 1. An event belongs to the transaction if it names it, even in a nested field
 * such as a batch of proposals, or if it delivers, replies to or completes an event that belongs to it.
 */
function rowsOfTransaction(history: History, name: string): Uint8Array {
  const member = new Uint8Array(history.length);
  let key = -1;
  for (let row = 0; row < history.length; row++) {
    const tx = history.tx[row]!;
    if (tx !== -1 && key === -1 && history.txName(tx) === name) key = tx;
    const cause = history.ref[row]!;
    const belongs = tx === -1 ? member[cause] === 1 || mentionsTransaction(history, row, name) : tx === key;
    member[row] = Number(belongs);
  }
  return member;
}

function mentionsTransaction(history: History, row: number, name: string): boolean {
  const before = history.bodyText(row).split(JSON.stringify(name)).slice(0, -1);
  return before.some((text) => /"tx"\s*:\s*$/.test(text));
}
