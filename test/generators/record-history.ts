import type { Header } from '../../src/history/header.js';
import { createRecorder } from '../../src/history/io/recorder/jsonl-recorder.js';
import { memorySink } from '../../src/history/io/recorder/sinks.js';
import type { HistorySink, Recorder } from '../../src/history/recorder.js';

/** The time between consecutive events of a generated history. */
const STEP_NS = 700;

/**
 * Calls `write` with a recorder whose output goes to `sink`, then appends the seal that marks the history as complete.
 * Returns the number of events.
 */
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

/** Returns a sealed history of exactly `events` events. If `write` records fewer, it is padded with `healed` events. */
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
