import type { NewEvent } from './event.js';
import type { Header } from './header.js';

/** The destination for the bytes of a history. `write` must not keep a reference to the chunk. */
export interface HistorySink {
  write(chunk: Uint8Array): void;
  /** Makes everything written durable. It is called once. */
  close(): void;
}

export interface Recorder {
  /** Appends one event and returns its index. */
  record(event: NewEvent): number;
  /** The number of events recorded so far. */
  readonly count: number;
  /** Writes the buffered events to the sink, without a checkpoint. */
  flush(): void;
  /** Writes the final checkpoint (the seal) and closes the sink. Nothing may be recorded afterward. */
  seal(outcome: { settled: boolean }): void;
}

export type CreateRecorder = (header: Header, sink: HistorySink, now: () => number) => Recorder;
