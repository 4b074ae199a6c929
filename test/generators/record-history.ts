import type { Header } from '../../src/history/header.js';
import { createRecorder } from '../../src/history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../src/history/io/recorder/sinks.js';
import type { HistorySink, Recorder } from '../../src/history/recorder.js';

/** Nanoseconds from one event of a generated history to the next. */
const STEP_NS = 700;

/** Writes what `write` records to `sink` as a sealed history; returns how many events it has. */
export function recordHistoryTo(
  sink: HistorySink,
  header: Header,
  write: (recorder: Recorder) => void,
  settled = true,
): number {
  let time = 0;
  const recorder = createRecorder({ ...header, sealed: true }, sink, () => (time += STEP_NS));
  write(recorder);
  recorder.seal({ settled });
  return recorder.count;
}

/** The bytes of a sealed history of exactly so many events: what `write` leaves to be done is filled up with healings. */
export function recordHistoryBytes(
  events: number,
  header: Header,
  write: (recorder: Recorder) => void,
  settled = true,
): Uint8Array {
  const sink = memorySink();
  recordHistoryTo(
    sink,
    header,
    (recorder) => {
      write(recorder);
      while (recorder.count < events) recorder.record({ v: 'run', k: 'healed' });
    },
    settled,
  );
  return sink.bytes();
}
