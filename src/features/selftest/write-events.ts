import type { EventLine } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { createRecorder } from '../../history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../history/io/recorder/sinks.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import type { EditableEvent } from './editable-event.js';
import { createClockRecomputer } from './recompute-clocks.js';

/** An event's position in the edited history. A moved event appears twice: once as removed and once as inserted. */
export interface EventPlacement {
  event: EditableEvent;
  status: 'original' | 'removed' | 'inserted';
}

/**
 * Serializes events in the given order and renumbers them to match. Events that refer to a removed message or delivery
 * are omitted. With `recomputeClocks`, logical clocks are adjusted to the new order as well.
 */
export function writeEditedHistory(
  history: History,
  placements: readonly EventPlacement[],
  recomputeClocks: boolean,
): Uint8Array {
  const sink = memorySink();
  let time = 0;
  let isSettled = false;
  const recorder = createRecorder({ ...history.header, sealed: true }, sink, () => time);
  const numbers = createRenumberer(history);
  const clocks = recomputeClocks ? createClockRecomputer(history) : undefined;
  for (const { event, status } of placements) {
    if (status !== 'inserted') numbers.passOriginal(event);
    if (status === 'removed') continue;
    const line = lineOf(event);
    if (!numbers.add(line, event, status === 'inserted')) continue;
    clocks?.update(line, event);
    time = event.time;
    if (event.v === 'run' && event.k.endsWith('settled')) isSettled = event.k === 'settled';
    recorder.record(line);
  }
  recorder.seal({ settled: isSettled });
  return sink.bytes();
}

function createRenumberer(history: History) {
  const { processes } = history;
  /** For each written publication or delivery: its process and its new sequence or delivery number. */
  const known = new Map<number, { process: number; number: number }>();
  const seqs = processes.map(() => 0);
  /**
   * For each process: the original number of each written delivery. An inserted delivery repeats the previous number.
   */
  const deliveries: number[][] = processes.map(() => []);
  /** For each process: the number of deliveries up to this point in the original history. */
  const originalCount = processes.map(() => 0);
  const ops = new Map<string, number>();
  /** For each process: the last msg_id that it used, and how far its msg_ids have shifted because of added messages. */
  const lastIds = processes.map(() => -1);
  const ahead = processes.map(() => 0);
  /** The new msg_id of each message, by event id. */
  const messageIds = new Map<number, number>();

  /** For each process: the Ts-Seen of its last written event. */
  const consumed = processes.map(() => 0);

  /** Converts an event's Ts-Seen to the new numbering. An inserted event takes the value of the previous event. */
  function seenBy({ seen, process }: EditableEvent, isInserted: boolean): number | undefined {
    if (seen < 0) return undefined;
    if (isInserted) return consumed[process];
    let count = deliveries[process].length;
    while (count > 0 && deliveries[process][count - 1] > seen) count--;
    return (consumed[process] = count + Math.max(0, seen - originalCount[process]));
  }

  /** An added message takes the next msg_id, and the sender's later messages shift up by one. */
  function numberMessage(
    line: EventLine,
    { id, process, ref, msgId, inReplyTo }: EditableEvent,
    isInserted: boolean,
  ): void {
    if (msgId === undefined) return;
    if (isInserted && id < 0) ahead[process]++;
    line.msgId = isInserted && id < 0 ? lastIds[process] + 1 : msgId + ahead[process];
    lastIds[process] = line.msgId;
    messageIds.set(id, line.msgId);
    if (ref >= 0 || messageIds.has(ref)) line.inReplyTo = messageIds.get(ref) ?? inReplyTo;
    if (line.msgId === msgId && line.inReplyTo === inReplyTo) return;
    const body = { ...parseExactJson(String(line.body)), msg_id: line.msgId };
    line.body = JSON.stringify(inReplyTo === undefined ? body : { ...body, in_reply_to: line.inReplyTo });
  }

  function numberLink(line: EventLine, { k, id, ref, process }: EditableEvent, isInserted: boolean): boolean {
    const message = known.get(ref);
    if (message === undefined) return false;
    const { participant, life } = processes[message.process];
    line.from = participant;
    line.fromLife = life;
    line.fromSeq = message.number;
    if (k !== 'deliver') return true;
    const before = deliveries[process].at(-1) ?? 0;
    line.delivery = deliveries[process].push(isInserted ? before : Math.max(before, history.seq[id]));
    known.set(id, { process, number: line.delivery });
    return true;
  }

  return {
    /** Advances past an event's original position, whether or not the event is still there. */
    passOriginal({ v, k, id, process }: EditableEvent): void {
      if (v === 'relay' && k === 'deliver') originalCount[process] = history.seq[id];
    },
    /** Fills in a line's numbers. Returns false if the event refers to a message or delivery that was removed. */
    add(line: EventLine, event: EditableEvent, isInserted: boolean): boolean {
      const { v, k, id, ref, process, node = '' } = event;
      if (v === 'client') {
        if (k === 'invoke') ops.set(node, Math.max(id < 0 ? 0 : event.op!, (ops.get(node) ?? 0) + 1));
        line.op = ops.get(node)!;
        return true;
      }
      if (v === 'relay' && LINKS.includes(k)) return numberLink(line, event, isInserted);
      if (process < 0 || (v !== 'node' && v !== 'relay')) return true;
      if (v === 'node' && k === 'recv' && ref !== -1) {
        line.delivery = known.get(ref)?.number;
        if (line.delivery === undefined) return false;
        if (line.delivery !== event.body.delivery)
          line.body = JSON.stringify({ ...event.body, delivery: line.delivery });
      }
      line.seq = ++seqs[process];
      known.set(id, { process, number: line.seq });
      line.seen = seenBy(event, isInserted);
      if (event.ahead !== 0) line.claimedSeq = line.seq + event.ahead;
      if (k === 'send') numberMessage(line, event, isInserted);
      return true;
    },
  };
}

/** Relay events that refer to a message sent by another process. */
const LINKS = ['deliver', 'hold', 'drop'];

/** Uses an object literal, because this runs for every event and a spread is ten times slower. */
function lineOf(event: EditableEvent): EventLine {
  const { v, k, node, life, to, type, msgId, inReplyTo, clock, tx, fault, why, text, body } = event;
  const bodyText = text ?? (Object.keys(body).length > 0 ? JSON.stringify(body) : '');
  return {
    v,
    k,
    node,
    life,
    seq: undefined,
    to,
    type,
    msgId,
    inReplyTo,
    clock,
    tx,
    claimedSeq: undefined,
    seen: undefined,
    delivery: undefined,
    from: undefined,
    fromLife: undefined,
    fromSeq: undefined,
    op: undefined,
    fault,
    why,
    body: bodyText === '' ? undefined : bodyText,
  };
}
