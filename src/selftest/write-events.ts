import type { EventLine } from '../history/event.js';
import type { History } from '../history/history.js';
import { createRecorder } from '../history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { EditableEvent } from './history-editor.js';
import { createClockRecomputer } from './recompute-clocks.js';

/** An event where it now stands: as before, gone from there, or put there. */
export interface EventPlacement {
  event: EditableEvent;
  as: 'before' | 'gone' | 'put';
}

/**
 * Records events in the order in which they stand, with all numbers that follow from it. What speaks of a message or a
 * delivery that is gone is left out. `follows`: clocks follow, too.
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
  for (const { event, as } of placements) {
    if (as !== 'put') numbers.pass(event);
    if (as === 'gone') continue;
    const line = lineOf(event);
    if (!numbers.add(line, event, as === 'put')) continue;
    clocks?.follow(line, event);
    time = event.time;
    if (event.v === 'run' && event.k.endsWith('settled')) isSettled = event.k === 'settled';
    recorder.record(line);
  }
  recorder.seal({ settled: isSettled });
  return sink.bytes();
}

function createRenumberer(history: History) {
  const { processes } = history;
  /** By id: the life of who published or got it, and its number there. */
  const known = new Map<number, { process: number; number: number }>();
  const seqs = processes.map(() => 0);
  /** By process, of each delivery: the number that it had; of one that was put there, that of the one before. */
  const deliveries: number[][] = processes.map(() => []);
  /** How many had come in the history. */
  const originalCount = processes.map(() => 0);
  const ops = new Map<string, number>();
  /** By process: the last number that it gave a message, and by how much it is ahead; by id: the number of a message. */
  const lastIds = processes.map(() => -1);
  const ahead = processes.map(() => 0);
  const messageIds = new Map<number, number>();

  /** By process: what its last event claims to have consumed. */
  const consumed = processes.map(() => 0);

  /** What was consumed by then, in the new numbers; what was put there had seen what the event before it had. */
  function seenBy({ seen, process }: EditableEvent, isInserted: boolean): number | undefined {
    if (seen < 0) return undefined;
    if (isInserted) return consumed[process];
    let count = deliveries[process].length;
    while (count > 0 && deliveries[process][count - 1] > seen) count--;
    return (consumed[process] = count + Math.max(0, seen - originalCount[process]));
  }

  /** A message that was put there takes the next number, and those after it move up. */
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
    const body = { ...JSON.parse(String(line.body)), msg_id: line.msgId };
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
    /** An event has gone by, there or not. */
    pass({ v, k, id, process }: EditableEvent): void {
      if (v === 'relay' && k === 'deliver') originalCount[process] = history.seq[id];
    },
    /** Adds its numbers to a line; false: what it speaks of is not there. */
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

/** Events about a message of somebody else. */
const LINKS = ['deliver', 'hold', 'drop'];

/** No spread: there are many, and a spread costs ten times the literal. */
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
