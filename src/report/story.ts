import type { Violation } from '../../checkers/verdict/verdict.js';
import { NODE_KINDS } from '../history/event.js';
import type { History } from '../history/history.js';
import { forTerminal } from './escape.js';
import { eventLine } from './event-line.js';
import { hung, PAPER, type Page } from './page.js';

/** Which events a story is about; what is given narrows it down together. */
export interface Selection {
  /** First and last row, both included. */
  events?: readonly [first: number, last: number];
  /** A node or a client: what it did and what reached it. */
  node?: string;
  /** A transaction: its operation, its messages, and all that answered them. */
  txn?: string;
}

/** The rows of a selection, ascending. */
export function select(history: History, { events, node, txn }: Selection): number[] {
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

/** The story of some rows, a line each; a gap in it shows as a line of its own. */
export function* story(history: History, rows: readonly number[], page: Page = PAPER, marked?: ReadonlySet<number>) {
  const indented = { ...page, width: page.width - 1 };
  for (let i = 0; i < rows.length; i++) {
    if (marked !== undefined && i > 0 && rows[i]! > rows[i - 1]! + 1) yield page.paint.faint('   ...');
    yield ` ${eventLine(history, rows[i]!, indented, marked?.has(rows[i]!) ? '▶' : ' ')}`;
  }
}

/** The story of a violation: what is wrong, the argument step by step with its events, and what happened around it. */
export function* violationStory(
  history: History,
  { checker, violation, number, of }: { checker: string; violation: Violation; number: number; of: number },
  page: Page = PAPER,
) {
  const { paint } = page;
  yield paint.strong(`Violation ${number} of ${of}: ${forTerminal(`${checker}/${violation.rule}`)}`);
  yield* hung('', 2, violation.summary, page, 0).map(paint.bad);
  yield paint.faint(`The proof rests on ${WORD_OF[violation.vantage] ?? 'the history'}.`);
  yield '';
  for (const [index, step] of violation.steps.entries()) {
    yield* hung(`${index + 1}. `, 3, step.why, page);
    yield* story(history, step.events, page);
  }
  const { rows, witness } = around(history, violation);
  if (rows.length === 0) return;
  yield '';
  const who = involved(history, witness);
  yield* hung('', 2, `Around it${who.length === 0 ? '' : `, for ${who.join(', ')}`}:`, page, 0).map(paint.strong);
  yield* story(history, rows, page, witness);
}

/** The events that prove a violation. */
export function witnessOf({ events, steps }: Violation): Set<number> {
  return new Set([...events, ...steps.flatMap((step) => step.events)]);
}

/** The same, and among what others they stand. */
export function around(history: History, violation: Violation): { rows: number[]; witness: ReadonlySet<number> } {
  const witness = witnessOf(violation);
  return { rows: surroundings(history, [...witness]), witness };
}

export const WORD_OF: Record<string, string> = {
  client: 'what clients asked and were answered',
  relay: 'messages that the harness itself saw',
  node: "the nodes' own reports",
  disk: "what the nodes' disks held",
  fault: 'the faults that were injected',
  run: 'what the harness itself did',
};

/** How many events of the participants involved are shown on each side of a witness, and in all. */
const REACH = 3;
const MOST = 40;

/**
 * The witnesses, what caused them, and what the participants involved, or else all of them, did just before and after; and where clients
 * are the witnesses, what nodes did for the transaction in question, and who of them fell meanwhile.
 */
export function surroundings(history: History, witness: readonly number[], reach = REACH): number[] {
  const who = new Set(involved(history, new Set(witness)));
  const rows = new Set<number>();
  const isTold = tellsOf(history);
  const isTheirs = (row: number): boolean =>
    isTold(row) && (who.size === 0 || who.has(history.processes[history.process[row]!]?.participant ?? ''));
  for (const row of [...witness].sort((a, b) => a - b)) {
    if (rows.size > MOST) break;
    rows.add(row);
    if (history.ref[row]! >= 0) rows.add(history.ref[row]!);
    for (const direction of [-1, 1]) {
      let found = 0;
      for (let near = row + direction; found < reach && near >= 0 && near < history.length; near += direction) {
        if (Math.abs(near - row) > 1000) break;
        if (!isTheirs(near)) continue;
        rows.add(near);
        found++;
      }
    }
  }
  const isByClients = witness.every((row) => history.processes[history.process[row]!]?.role === 'client');
  for (const row of isByClients ? workOn(history, witness) : []) if (rows.size <= MOST) rows.add(row);
  return [...rows].sort((a, b) => a - b);
}

/** What goes on within a node, and what it says all the time, tells little to who looks for a cause. */
function tellsOf({ kinds, kind, types, type, ref, header }: History): (row: number) => boolean {
  const inner: readonly string[] = Object.values(NODE_KINDS);
  const isInner = kinds.map(({ v, k }) => v === 'disk' || (v === 'node' && inner.includes(k)));
  const isSaid = kinds.map(({ v, k }) => v === 'relay' && k === 'send');
  const isBackground = types.map((name) => header.spec.background.includes(name));
  return (row) => {
    const sent = isSaid[kind[row]!] ? row : ref[row]!;
    return !isInner[kind[row]!] && !(sent >= 0 && isBackground[type[sent]!] === true);
  };
}

/** What nodes did for the transactions of some events, and which of them fell while they did. */
function workOn({ length, tx, ref, kinds, kind, process, processes }: History, witness: readonly number[]): number[] {
  const wanted = new Set(witness.flatMap((row) => [tx[row]!, tx[ref[row]!] ?? -1]).filter((one) => one !== -1));
  const rows: number[] = [];
  let last = -1;
  for (let row = 0; wanted.size > 0 && row < length; row++) {
    const isNodes = processes[process[row]!]?.role === 'node';
    const { v, k } = kinds[kind[row]!]!;
    if (isNodes && wanted.has(tx[row]!) && (v === 'node' || k === 'send')) last = rows.push(row);
    else if (isNodes && last >= 0 && v === 'run' && (k === 'crash' || k === 'exit')) rows.push(row);
  }
  return rows.slice(0, Math.max(last, 0));
}

function involved(history: History, rows: ReadonlySet<number>): string[] {
  const names = [...rows].map((row) => history.processes[history.process[row]!]?.participant);
  return [...new Set(names.filter((name) => name !== undefined))].sort();
}

/**
 * 1 for every row that belongs to a transaction: it names it, be it deep within, as a batch of proposals does, or it delivers,
 * answers or completes one that does.
 */
function rowsOfTransaction(history: History, name: string): Uint8Array {
  const member = new Uint8Array(history.length);
  let key = -1;
  for (let row = 0; row < history.length; row++) {
    const tx = history.tx[row]!;
    if (tx !== -1 && key === -1 && history.txName(tx) === name) key = tx;
    const cause = history.ref[row]!;
    const isOf = tx === -1 ? member[cause] === 1 || namesWithin(history, row, name) : tx === key;
    member[row] = Number(isOf);
  }
  return member;
}

function namesWithin(history: History, row: number, name: string): boolean {
  const before = history.bodyText(row).split(JSON.stringify(name)).slice(0, -1);
  return before.some((text) => /"tx"\s*:\s*$/.test(text));
}
