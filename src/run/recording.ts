import type { Header } from '../history/header.js';
import { createRecorder } from '../history/io/recorder/jsonl-recorder.js';
import type { HistorySink } from '../history/recorder.js';
import type { RunnerOptions } from './runner/runner.js';

/** Records a run to a sink, as bytes. */
export function sinkRecorderFactory(sink: HistorySink, header: Header): RunnerOptions['recorder'] {
  return (now, fail) => createRecorder(header, nonThrowingSink(sink, fail), now);
}

/**
 * A sink that never throws where something is recorded, for there a node may be at work, and would be blamed for a full
 * disk. `fail` is told of the first error; what comes after it is lost.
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
