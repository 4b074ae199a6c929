import { gzipSync } from 'node:zlib';
import { computeConsumption } from '../../history/consumption.js';
import { NODE_KINDS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { listServers } from '../../history/member-lists.js';
import { maskData, maskDocument, maskReportText } from '../../history/output-masking.js';
import { hasRealTimes } from '../event-times.js';
import { findReceipt } from '../explanation/messages.js';
import type { NodeLog } from '../node-log.js';
import { shownBodyOf, shownBodyTextOf } from '../shown-body.js';
import { findFaultBands } from './fault-bands.js';
import { totalMoneyOverTime } from './money-totals.js';
import {
  EVENT_SEPARATOR,
  EVENTS_PER_BLOCK,
  PACKED_COLUMNS,
  type PackedMetadata,
  type PackedTraffic,
  REASON_SEPARATOR,
} from './packed-format.js';
import { placeLogs } from './place-logs.js';

/** What a timeline shows. Events are given by their index in the history. */
export interface TimelineContent {
  /** In ascending order. */
  rows: ArrayLike<number>;
  witness: ReadonlySet<number>;
  /** The events on which the timeline opens. It selects the last one in this list. */
  focus: readonly number[];
  openingFault?: number | undefined;
  logs: readonly NodeLog[];
  traffic?: PackedTraffic | undefined;
}

/** Encodes the events as data blocks for the timeline script. */
export function packHistory(
  history: History,
  { rows, witness, focus, openingFault, logs, traffic }: TimelineContent,
): string {
  const { length } = rows;
  const positions = new Int32Array(history.length).fill(-1);
  for (let i = 0; i < length; i++) positions[rows[i]!] = i;
  const consumedAt = findConsumingEvents(history);
  const deliver = history.kindOf('relay', 'deliver');
  const distance = (i: number, row: number) => (row < 0 || positions[row]! < 0 ? 0 : Math.abs(i - positions[row]!));
  const transactions = new Map<number, number>([[-1, -1]]);
  const transactionNumber = (tx: number): number => {
    if (!transactions.has(tx)) transactions.set(tx, transactions.size);
    return transactions.get(tx)!;
  };
  const columnValue: Record<(typeof PACKED_COLUMNS)[number], (row: number, i: number) => number> = {
    row: (row, i) => row - (i === 0 ? 0 : rows[i - 1]!),
    kind: (row) => history.kind[row]!,
    process: (row) => history.process[row]!,
    type: (row) => history.type[row]!,
    to: (row) => history.to[row]!,
    seq: (row) => history.seq[row]!,
    tx: (row) => transactionNumber(history.tx[row]!),
    ref: (row, i) => distance(i, history.ref[row]!),
    consumedAt: (row, i) => distance(i, consumedAt[row]!),
    receipt(row) {
      const place = history.kind[row] === deliver ? findReceipt(history, row) : row;
      return place === Infinity ? -1 : 2 * (place - row);
    },
  };
  const toPositions = (events: readonly number[]) => events.map((row) => positions[row]!).filter((at) => at >= 0);
  const focusPositions = toPositions(focus);
  const [faultPosition] = toPositions(openingFault === undefined ? [] : [openingFault]);
  const contents: PackedMetadata = {
    length,
    kinds: history.kinds,
    processes: history.processes,
    types: history.types.map(maskReportText),
    participants: history.participants,
    nodes: listServers(history.header),
    witness: toPositions([...witness]),
    focus: focusPositions,
    openingFault: faultPosition,
    hasTimes: hasRealTimes(history),
    isSimulated: history.header.host === 'sim',
    faults: findFaultBands(history, rows),
    logs: placeLogs(history, logs, rows[faultPosition ?? focusPositions.at(-1) ?? length - 1] ?? 0),
    traffic: maskDocument(traffic),
  };
  const times = Float64Array.from(rows, (row, i) => history.time[row]! - (i === 0 ? 0 : history.time[rows[i - 1]!]!));
  const parts = [dataBlock('contents', Buffer.from(JSON.stringify(contents))), dataBlock('time', bytesOf(times))];
  const money = totalMoneyOverTime(history).filter(([row], i) => i === 0 || positions[row]! >= 0);
  parts.push(dataBlock('money-at', bytesOf(Int32Array.from(money, ([row]) => Math.max(0, positions[row]!)))));
  parts.push(dataBlock('money', bytesOf(Float64Array.from(money, ([, total]) => total))));
  for (const name of PACKED_COLUMNS) parts.push(dataBlock(name, bytesOf(Int32Array.from(rows, columnValue[name]))));
  for (let from = 0; from < length; from += EVENTS_PER_BLOCK)
    parts.push(dataBlock('bodies', Buffer.from(serializeBodies(history, rows, from))));
  return parts.join('\n');
}

/**
 * Maps each delivery to the receiver's first event after it may have read the message, or to -1. That event can be the
 * end of the process. A node may exit on a message before it reports that it has read it.
 */
export function findConsumingEvents(history: History): Int32Array {
  const consumedAt = new Int32Array(history.length).fill(-1);
  const { count, at, delivery } = computeConsumption(history, 'may');
  for (let i = 0; i < count; i++) consumedAt[delivery[i]!] = at[i]!;
  const { kind, process, seen } = history;
  const [exit, crash, stop] = ['exit', 'crash', 'stop'].map((k) => history.kindOf('run', k));
  const deliver = history.kindOf('relay', 'deliver');
  const recv = history.kindOf('node', NODE_KINDS.recv);
  const reportsReads = new Uint8Array(history.processes.length);
  const ends = new Int32Array(history.processes.length).fill(-1);
  for (let row = 0; row < history.length; row++) {
    const p = process[row]!;
    if (seen[row]! >= 0 || kind[row] === recv) reportsReads[p] = 1;
    if (kind[row] === exit || ((kind[row] === crash || kind[row] === stop) && reportsReads[p] === 0)) ends[p] = row;
  }
  for (let row = 0; row < history.length; row++)
    if (kind[row] === deliver && consumedAt[row]! < 0 && ends[process[row]!]! > row)
      consumedAt[row] = ends[process[row]!]!;
  return consumedAt;
}

function serializeBodies(history: History, rows: ArrayLike<number>, from: number): string {
  const bodies: string[] = [];
  for (let i = from; i < Math.min(from + EVENTS_PER_BLOCK, rows.length); i++) {
    const why = history.why(rows[i]!);
    bodies.push(
      bodyAsJson(history, rows[i]!) + (why === '' ? '' : `${REASON_SEPARATOR}${JSON.stringify(maskData(why))}`),
    );
  }
  return bodies.join(EVENT_SEPARATOR);
}

/** The text of an imported event is its entry in the log, which may be EDN and has the log's own fields. */
function bodyAsJson(history: History, row: number): string {
  if (history.header.host !== 'import') return shownBodyTextOf(history, row);
  return JSON.stringify(shownBodyOf(history, row));
}

function bytesOf({ buffer, byteOffset, byteLength }: Float64Array | Int32Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

function dataBlock(name: string, bytes: Buffer): string {
  return `<script type="application/gzip" data-name="${name}">${gzipSync(bytes).toString('base64')}</script>`;
}
