import type { EventLine } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { parseExactJson } from '../../history/json/exact-json.js';

export type BodyFields = Readonly<Record<string, unknown>>;

/**
 * The fields of an event that do not depend on its position. Sequence and delivery numbers are recomputed on writing.
 */
type IntrinsicFields = Omit<
  EventLine,
  'seq' | 'claimedSeq' | 'seen' | 'delivery' | 'from' | 'fromLife' | 'fromSeq' | 'body'
>;

/** An event in a form that can be written back at any position. */
export interface EditableEvent extends Readonly<IntrinsicFields> {
  /**
   * The event's index in the original history, or a negative number for an added event. Moving it does not change its
   * id.
   */
  readonly id: number;
  readonly time: number;
  /** The index of the event's process in `history.processes`, or -1. */
  readonly process: number;
  readonly body: BodyFields;
  /** The original body text. Absent once the body has been edited. */
  readonly text?: string;
  /**
   * The event that this one refers to, or -1: the message for deliver, hold and drop; the delivery for recv; the invoke for
   * ok, fail and info; the request for a reply.
   */
  readonly ref: number;
  /** The reported Ts-Seen, in the delivery numbering of the original history, or -1 if there is none. */
  readonly seen: number;
  /** How far the node's own sequence number (Ts-Seq) is ahead of the recorded one. */
  readonly ahead: number;
}

/** Returns all events of a history, in order. */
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
    body: text === '' ? {} : parseExactJson(text),
    text,
    ref: history.ref[row],
    seen: history.seen[row],
    ahead: claimed < 0 ? 0 : claimed - history.seq[row],
  };
}
