import type { Header } from '../../../history/header.js';
import type { History, Kind, Process } from '../../../history/history.js';
import { minimalHeader } from '../../../history/io/hand-written.js';

/**
 * The client events of an imported log, as growable columns. `start` and `length` locate each event's text in the log.
 */
export interface ImportedEvents {
  count: number;
  time: Float64Array;
  kind: Uint16Array;
  process: Int32Array;
  position: Int32Array;
  op: Int32Array;
  ref: Int32Array;
  start: Uint32Array;
  length: Uint32Array;
  readonly processes: Process[];
  /** For each process, the number of events and the number of operations so far. */
  readonly positions: number[];
  readonly ops: number[];
}

/** The kind indexes of imported events. The kind of a completion is its TX_OUTCOME plus 1. */
export const IMPORTED_KIND = { invoke: 0, ok: 1, fail: 2, info: 3 } as const;
const KINDS: readonly Kind[] = Object.keys(IMPORTED_KIND).map((k) => ({ v: 'client', k }));

export function createImportedEvents(): ImportedEvents {
  const capacity = 1024;
  return {
    count: 0,
    time: new Float64Array(capacity),
    kind: new Uint16Array(capacity),
    process: new Int32Array(capacity),
    position: new Int32Array(capacity),
    op: new Int32Array(capacity),
    ref: new Int32Array(capacity),
    start: new Uint32Array(capacity),
    length: new Uint32Array(capacity),
    processes: [],
    positions: [],
    ops: [],
  };
}

export function addImportedProcess(events: ImportedEvents, participant: string, life: number): number {
  events.positions.push(0);
  events.ops.push(0);
  return events.processes.push({ participant, life, role: 'client' }) - 1;
}

/**
 * Adds an event whose text is at [from, to) in the log, and returns its index. `ref` is its invoke, or -1 for an
 * invoke.
 */
export function addImportedEvent(
  events: ImportedEvents,
  kind: number,
  process: number,
  ref: number,
  time: number,
  from: number,
  to: number,
): number {
  const row = events.count++;
  if (row === events.time.length) grow(events, row * 2);
  events.time[row] = time;
  events.kind[row] = kind;
  events.process[row] = process;
  events.position[row] = events.positions[process]!++;
  events.op[row] = kind === IMPORTED_KIND.invoke ? ++events.ops[process]! : events.ops[process]!;
  events.ref[row] = ref;
  events.start[row] = from;
  events.length[row] = to - from;
  return row;
}

/** The header of an imported history, and how to get the bodies of its events from the log. */
export interface ImportDescription {
  header: Partial<Header>;
  bytes: Uint8Array;
  /** Converts the text of an event to its body. */
  body(row: number, text: string): Record<string, unknown>;
  /** Returns the text of an event. The default is the event's byte range in the log. */
  text?(row: number): string;
}

/** Builds an unsealed history that has only clients and no nodes. */
export function assembleImportedHistory(
  events: ImportedEvents,
  { header, bytes, body, text }: ImportDescription,
): History {
  const { count, processes } = events;
  const participants = [...new Set(processes.map(({ participant }) => participant))];
  const numbers = new Map(participants.map((name, number) => [name, number]));
  // Columns are never modified, so the unused ones can share an array.
  const absentIntegers = new Int32Array(count).fill(-1);
  const absentFloats = new Float64Array(count).fill(Number.NaN);
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

  function bodyText(row: number): string {
    return text?.(row) ?? buffer.toString('utf8', events.start[row]!, events.start[row]! + events.length[row]!);
  }

  return {
    header: { ...minimalHeader(), host: 'import', clients: participants, ...header },
    length: count,
    ending: 'unsealed',
    kinds: KINDS,
    processes,
    types: [],
    time: events.time.subarray(0, count),
    kind: events.kind.subarray(0, count),
    process: events.process.subarray(0, count),
    position: events.position.subarray(0, count),
    seq: events.op.subarray(0, count),
    seen: absentIntegers,
    handling: absentIntegers,
    claimedSeq: absentIntegers,
    ref: events.ref.subarray(0, count),
    type: absentIntegers,
    to: absentIntegers,
    msgId: absentFloats,
    inReplyTo: absentFloats,
    clock: absentFloats,
    tx: new Float64Array(count).fill(-1),
    participants,
    readings: new Map(),
    kindOf: (v, k) => KINDS.findIndex((kind) => kind.v === v && kind.k === k),
    typeOf: () => -1,
    participantOf: (name) => numbers.get(name) ?? -1,
    txName: () => '',
    bodyBytes: () => bytes,
    bodyStart: (row) => events.start[row]!,
    bodyLength: (row) => events.length[row]!,
    bodyText,
    body: (row) => (events.length[row] === 0 ? {} : body(row, bodyText(row))),
    why: () => '',
  };
}

function grow(events: ImportedEvents, capacity: number): void {
  for (const name of ['time', 'kind', 'process', 'position', 'op', 'ref', 'start', 'length'] as const) {
    const old = events[name];
    const larger = new (old.constructor as new (length: number) => typeof old)(capacity);
    larger.set(old as never);
    events[name] = larger as never;
  }
}
