import type { Header } from '../history/header.js';
import { createRecorder } from '../history/io/recorder/jsonl-recorder.js';
import type { HistorySink } from '../history/recorder.js';
import type { RunnerOptions } from './runner/runner.js';

/** Returns a factory for a recorder that serializes the history to `sink`. */
export function sinkRecorderFactory(sink: HistorySink, header: Header): RunnerOptions['recorder'] {
  return (now, fail) => createRecorder(header, nonThrowingSink(sink, fail), now);
}

/**
 * Wraps a sink so that it never throws. Events are often recorded from within a node's handler, where a full disk would
 * look like a crash of that node. The first error goes to `fail`, and later writes are discarded.
 */
function nonThrowingSink(sink: HistorySink, fail: (error: Error) => void): HistorySink {
  let isBroken = false;
  function attempt(action: () => void): void {
    if (isBroken) return;
    try {
      action();
    } catch (error) {
      isBroken = true;
      fail(error as Error);
    }
  }
  return {
    write: (chunk) => attempt(() => sink.write(chunk)),
    close: () => attempt(() => sink.close()),
  };
}
