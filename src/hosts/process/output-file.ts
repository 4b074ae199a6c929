import { closeSync, openSync, writeSync } from 'node:fs';
import type { Readable } from 'node:stream';

/** Bytes of a stream that are kept. */
const MAX_LOG_BYTES = 4 * 1024 * 1024;
const TAIL_BYTES = 2048;

/** What a process says on one stream: always read, so that it never waits for us, and kept up to a limit. */
export interface OutputFile {
  capture(stream: Readable): void;
  /** The last lines, trimmed. */
  tail(): string;
  close(): void;
}

/** Makes the file. Throws when it cannot be made. */
export function createOutputFile(path: string): OutputFile {
  const file = openSync(path, 'w');
  let remaining = MAX_LOG_BYTES;
  let closed = false;
  let tail: Buffer = Buffer.alloc(0);
  let source: Readable | undefined;

  function onData(chunk: Buffer): void {
    const joined = chunk.length >= TAIL_BYTES ? chunk : Buffer.concat([tail, chunk]);
    tail = Buffer.from(joined.subarray(Math.max(0, joined.length - TAIL_BYTES)));
    if (closed || remaining === 0) return;
    const notice = chunk.length > remaining ? `\n[touchstone keeps no more than ${MAX_LOG_BYTES} bytes of this]\n` : '';
    try {
      writeSync(file, chunk.subarray(0, remaining));
      writeSync(file, notice);
      remaining -= Math.min(chunk.length, remaining);
    } catch {
      // A full disk costs a log, not a run.
      remaining = 0;
    }
  }

  return {
    capture(stream) {
      source = stream;
      stream.on('error', () => {});
      stream.on('data', onData);
    },
    tail: () => tail.toString('utf8').trim(),
    close() {
      if (closed) return;
      closed = true;
      source?.destroy();
      closeSync(file);
    },
  };
}
