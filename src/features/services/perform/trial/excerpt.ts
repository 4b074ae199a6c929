import type { NewEvent } from '../../../../history/event.js';
import type { Header } from '../../../../history/header.js';
import { createRecorder } from '../../../../history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../../../history/io/recorder/sinks.js';
import { parseExactJson } from '../../../../history/json/exact-json.js';
import { lazyJsonText } from '../../../../history/json/lazy-json.js';
import type { ReferenceEvent } from '../../../../history/references.js';
import type { TrialEvent } from '../../../../history/trial-events.js';

/**
 * A scenario that shares its members still gets a history of its own, so that every checker and report can read it like any other.
 * That is an excerpt of the members' whole history: their start, the preparation of its state, its serial runs and its trials. Times
 * stay as they were, so it has gaps. Everything that counts events is numbered again: in an excerpt of the events 0 to 9 and 500 to
 * 599, the index 500 becomes 10.
 *
 * A row is the index of an event in a history. Messages have sequence numbers of their own, which are also assigned again.
 */

/** A range of indexes of events in a history. The end is exclusive. */
export type EventRange = readonly [start: number, end: number];

export interface TimedEvent {
  time: number;
  event: NewEvent;
}

/**
 * Returns the bytes of a history file with the `events` in `ranges`, which may overlap. If the members are still running, it adds the
 * events with which a run ends, so that the excerpt reads like a complete run.
 */
export function writeExcerpt(
  header: Header,
  events: readonly TimedEvent[],
  ranges: readonly EventRange[],
  isStillRunning: boolean,
): Uint8Array {
  const sink = memorySink();
  let time = 0;
  const recorder = createRecorder(header, sink, () => time);
  /** The row of each copied event in the excerpt, by its row in the whole history. */
  const newRows = new Map<number, number>();
  const renumberMessage = createMessageNumbering();
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b))
    for (let row = start; row < end; row++) {
      if (newRows.has(row)) continue;
      newRows.set(row, recorder.count);
      const { event } = events[row];
      // The events of messages have the source `relay`. In the others, the index of an event that was not copied becomes 0.
      const copy = event.v === 'relay' ? renumberMessage(event) : renumberRows(event, (old) => newRows.get(old) ?? 0);
      time = events[row].time;
      if (copy !== undefined) recorder.record(copy);
    }
  if (isStillRunning) for (const k of ['settled', 'done']) recorder.record({ v: 'run', k });
  recorder.seal({ settled: isStillRunning || events.some(({ event }) => event.k === 'settled') });
  return sink.bytes();
}

/** Two kinds of event hold the indexes of other events in their bodies: the observation of a trial, and a resolved reference. */
function renumberRows(event: NewEvent, renumber: (row: number) => number): NewEvent {
  const { v, k, body } = event;
  if (v !== 'run' || (k !== 'trial' && k !== 'reference')) return event;
  const fields = parseExactJson(
    typeof body === 'string' ? body : lazyJsonText(body as Exclude<typeof body, Uint8Array | string | undefined>),
  );
  if (k === 'trial') {
    const trial: TrialEvent = fields;
    // `since` is the row of the trial's first event. A request's `events` are those of its invocation and its completion.
    trial.since = renumber(trial.since);
    for (const request of trial.requests) request.events = [renumber(request.events[0]), renumber(request.events[1])];
  } else {
    // A reference is an argument such as `{from: login.token}`. `sources` has the row of the request whose result has filled it in.
    const { sources }: ReferenceEvent = fields;
    for (const [from, row] of Object.entries(sources)) sources[from] = renumber(row);
  }
  return { ...event, body: JSON.stringify(fields) };
}

/**
 * Returns a function that renumbers the events of messages, because the sends and the deliveries of each process must be numbered
 * without gaps. It returns undefined for an event whose cause is not in the excerpt, such as a late reply to an earlier scenario.
 *
 * A send is an event such as `{node: 'c1', life: 1, seq: 40, to: 'n1'}`: the 40th send of c1 in its first incarnation (`life`). Its
 * delivery refers to it with `{from: 'c1', fromLife: 1, fromSeq: 40}`, and has a number of its own at the receiver (`delivery`). If this
 * is the first send of c1 in the excerpt, both `seq` and `fromSeq` become 1.
 */
function createMessageNumbering(): (event: NewEvent) => NewEvent | undefined {
  const counts = new Map<string, number>();
  function next(key: string): number {
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count;
  }
  /** The new number of each send, by its sender and its old number. */
  const sends = new Map<string, number>();
  /** The requests in the excerpt, by sender and message ID. A reply to any other request is dropped. */
  const requests = new Set<string>();
  // `handling` is dropped, because it refers to a delivery by its old number.
  return ({ handling: _handling, ...event }) => {
    const { k, node, life, to, msgId, inReplyTo } = event;
    // An event with `fromSeq` says what became of an earlier send. Any other is a send.
    if (event.fromSeq !== undefined) {
      const fromSeq = sends.get(`${event.from} ${event.fromLife} ${event.fromSeq}`);
      return fromSeq === undefined
        ? undefined
        : { ...event, fromSeq, ...(k === 'deliver' && { delivery: next(`to ${node} ${life}`) }) };
    }
    if (inReplyTo !== undefined && !requests.has(`${to} ${inReplyTo}`)) return undefined;
    if (msgId !== undefined) requests.add(`${node} ${msgId}`);
    const seq = next(`from ${node} ${life}`);
    sends.set(`${node} ${life} ${event.seq}`, seq);
    return { ...event, seq };
  };
}
