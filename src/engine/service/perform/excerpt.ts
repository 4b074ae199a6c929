import type { NewEvent } from '../../../history/event.js';
import type { Header } from '../../../history/header.js';
import { createRecorder } from '../../../history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../../history/io/recorder/sinks.js';
import { lazyJsonText } from '../../../history/json/lazy-json.js';
import type { ReferenceEvent } from '../../../history/references.js';
import type { TrialEvent } from '../../../history/trials.js';

/**
 * A scenario that shares its members still gets a history of its own, so that every checker and report can read it like any other.
 * That is an excerpt of the members' whole history: their start, the preparation of its state, its serial runs and its trials. Times
 * stay as they were, so it has gaps. Everything that counts events is numbered again.
 */

/** The end is exclusive. */
export type RowRange = readonly [start: number, end: number];

export interface TimedEvent {
  time: number;
  event: NewEvent;
}

/** `goesOn` adds the events with which a run ends, for members that go on running. */
export function writeExcerpt(
  header: Header,
  events: readonly TimedEvent[],
  ranges: readonly RowRange[],
  goesOn: boolean,
): Uint8Array {
  const sink = memorySink();
  let time = 0;
  const recorder = createRecorder(header, sink, () => time);
  const newRows = new Map<number, number>();
  const renumberMessage = createMessageNumbering();
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b))
    for (let row = start; row < end; row++) {
      if (newRows.has(row)) continue;
      newRows.set(row, recorder.count);
      const { event } = events[row];
      const copy = event.v === 'relay' ? renumberMessage(event) : renumberRows(event, (old) => newRows.get(old) ?? 0);
      time = events[row].time;
      if (copy !== undefined) recorder.record(copy);
    }
  for (const k of goesOn ? ['settled', 'done'] : []) recorder.record({ v: 'run', k });
  recorder.seal({ settled: goesOn || events.some(({ event }) => event.k === 'settled') });
  return sink.bytes();
}

function renumberRows(event: NewEvent, renumber: (row: number) => number): NewEvent {
  const { v, k, body } = event;
  if (v !== 'run' || (k !== 'trial' && k !== 'reference')) return event;
  const fields = JSON.parse(
    typeof body === 'string' ? body : lazyJsonText(body as Exclude<typeof body, Uint8Array | string | undefined>),
  );
  if (k === 'trial') {
    const trial: TrialEvent = fields;
    trial.since = renumber(trial.since);
    for (const request of trial.requests) request.events = [renumber(request.events[0]), renumber(request.events[1])];
  } else {
    const { sources }: ReferenceEvent = fields;
    for (const [from, row] of Object.entries(sources)) sources[from] = renumber(row);
  }
  return { ...event, body: JSON.stringify(fields) };
}

/** The sends and deliveries of a process must be consecutive. One whose cause is left out, such as a late reply, is left out too. */
function createMessageNumbering(): (event: NewEvent) => NewEvent | undefined {
  const counts = new Map<string, number>();
  const next = (key: string) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key)!;
  const sends = new Map<string, number>();
  const requests = new Set<string>();
  return ({ handling: _handling, ...event }) => {
    const { k, node, life, to, msgId, inReplyTo } = event;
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
