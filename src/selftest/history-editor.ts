import type { EventLine } from '../history/event.js';
import type { History } from '../history/history.js';
import { type EventPlacement, writeEditedHistory } from './write-events.js';

export type BodyFields = Readonly<Record<string, unknown>>;

/** What a line says of itself. Numbers that follow from its place among the others are not in it. */
type IntrinsicFields = Omit<
  EventLine,
  'seq' | 'claimedSeq' | 'seen' | 'delivery' | 'from' | 'fromLife' | 'fromSeq' | 'body'
>;

/** An event as it can be written again, wherever it then stands. */
export interface EditableEvent extends Readonly<IntrinsicFields> {
  /** Its row in the history; of one that was added, a negative number. It stays the same when the event is moved. */
  readonly id: number;
  readonly time: number;
  /** The life whose event it is: a place among the history's processes, or -1. */
  readonly process: number;
  readonly body: BodyFields;
  /** The body as it was read; absent where it was changed. */
  readonly text?: string;
  /** deliver, hold, drop: the message; recv: the delivery; ok, fail, info: the invoke; an answer: what it answers. Else -1. */
  readonly ref: number;
  /** Up to which delivery it claims to have consumed all, as they were numbered in the history; -1: no word of it. */
  readonly seen: number;
  /** By how much the number that its node gave it is ahead of the one that it was recorded with. */
  readonly ahead: number;
}

/** All events of a history, in order. */
export function editableEventsOf(history: History): readonly EditableEvent[] {
  return Array.from({ length: history.length }, (_, row) => eventAt(history, row));
}

function eventAt(history: History, row: number): EditableEvent {
  const { v, k } = history.kinds[history.kind[row]];
  const process = history.process[row];
  const owner = history.processes[process];
  const text = history.bodyText(row);
  const claimed = history.claimedSeq[row];
  const number = (value: number) => (Number.isNaN(value) ? undefined : value);
  return {
    id: row,
    time: history.time[row],
    process,
    v,
    k,
    node:
      owner?.participant ?? (history.ref[row] >= 0 ? history.participants[history.to[history.ref[row]]] : undefined),
    life: owner?.life,
    to: history.participants[history.to[row]],
    type: history.types[history.type[row]],
    msgId: number(history.msgId[row]),
    inReplyTo: number(history.inReplyTo[row]),
    clock: number(history.clock[row]),
    tx: history.tx[row] < 0 ? undefined : history.txName(history.tx[row]),
    op: v === 'client' ? history.seq[row] : undefined,
    fault: v === 'fault' && history.seq[row] >= 0 ? history.seq[row] : undefined,
    why: history.why(row) || undefined,
    body: text === '' ? {} : JSON.parse(text),
    text,
    ref: history.ref[row],
    seen: history.seen[row],
    ahead: claimed < 0 ? 0 : claimed - history.seq[row],
  };
}

/** A copy of a history in which something is changed. What hangs on it by number follows by itself. */
export interface HistoryEditor {
  /** An event as it now is. */
  at(id: number): EditableEvent;
  /** Changes an event itself. */
  set(id: number, change: Partial<EditableEvent>): void;
  /** Changes fields of its body, and the claims that the relay copies out of it; undefined takes one away. */
  setBody(id: number, fields: BodyFields): void;
  /** Takes it out; of a message also its deliveries. */
  drop(id: number): void;
  /** It stands after the one in that row, and after what was put there before. -1: at the beginning. */
  move(id: number, after: number): void;
  /** A new event like another one, after that row. Answers its id. */
  add(like: EditableEvent, change: Partial<EditableEvent>, after: number): number;
  /** The whole, sealed anew. */
  bytes(): Uint8Array;
}

/** The claims that the relay copies out of what nodes and clients publish. */
function claimsIn(
  { v, k }: EditableEvent,
  { type, msg_id, in_reply_to, clock, tx }: BodyFields,
): Partial<EditableEvent> {
  if (v !== 'relay' && v !== 'node') return {};
  const number = (value: unknown) => (Number.isSafeInteger(value) ? (value as number) : undefined);
  const text = (value: unknown) => (typeof value === 'string' ? value : undefined);
  const claims = { clock: number(clock), tx: text(tx) };
  return k === 'send' ? { ...claims, type: text(type), msgId: number(msg_id), inReplyTo: number(in_reply_to) } : claims;
}

/** `follows`: clocks are those that follow from the order in which the events then stand. */
export function createHistoryEditor(
  history: History,
  events: readonly EditableEvent[],
  recomputeClocks: boolean,
): HistoryEditor {
  const changed = new Map<number, EditableEvent>();
  /** Not where they stood. */
  const removed = new Set<number>();
  const inserted = new Map<number, number[]>();
  // -1 stands for none.
  let added = 1;
  const at = (id: number) => changed.get(id) ?? events[id];
  const set = (id: number, change: Partial<EditableEvent>) => void changed.set(id, { ...at(id), ...change });
  const insert = (id: number, after: number) => void inserted.set(after, [...(inserted.get(after) ?? []), id]);

  return {
    at,
    set,
    setBody(id, fields) {
      const event = at(id);
      const body = Object.fromEntries(Object.entries({ ...event.body, ...fields }).filter(([, v]) => v !== undefined));
      set(id, { body, text: undefined, ...claimsIn(event, body) });
    },
    drop: (id) => void removed.add(id),
    move(id, after) {
      removed.add(id);
      insert(id, after);
    },
    add(like, change, after) {
      const id = -++added;
      const event = { ...like, text: undefined, ...change, id };
      changed.set(id, { ...event, ...claimsIn(event, event.body) });
      insert(id, after);
      return id;
    },
    bytes() {
      const put = (row: number): EventPlacement[] =>
        (inserted.get(row) ?? []).map((id) => ({ event: at(id), as: 'put' }));
      const placements = put(-1);
      for (let row = 0; row < events.length; row++) {
        placements.push({ event: at(row), as: removed.has(row) ? 'gone' : 'before' });
        if (inserted.has(row)) placements.push(...put(row));
      }
      return writeEditedHistory(history, placements, recomputeClocks);
    },
  };
}
