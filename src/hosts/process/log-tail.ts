import { findUnfinishedTrace } from '../../support/text/stack-traces.js';

/** How much of the end of a log is quoted in messages. */
const TAIL_LENGTH = 2048;
const TRACE_START_LENGTH = 1536;
/** How much of a log's end `quoteLogTail` reads. Go prints the stacks of all goroutines after a fatal error. */
export const LOG_WINDOW_BYTES = 128 * 1024;

/**
 * Returns the last lines of a log. If they are the end of a stack trace, its first lines come before them, because those name
 * the crash. A partial first line is dropped, unless it is the only one.
 */
export function quoteLogTail(log: string): string {
  const tail = log.slice(-TAIL_LENGTH).trimEnd();
  const cut = tail.indexOf('\n');
  if (log.length < TAIL_LENGTH || cut < 0) return tail.trimStart();
  const trace = findUnfinishedTrace(log.slice(-LOG_WINDOW_BYTES, cut - TAIL_LENGTH).split('\n')).join('\n');
  if (trace === '') return `...${tail.slice(cut)}`;
  if (trace.length <= TRACE_START_LENGTH) return trace + tail.slice(cut);
  return `${trace.slice(0, TRACE_START_LENGTH).replace(/\n.*$/, '')}\n...${tail.slice(cut)}`;
}

/** Keeps as much of a stream as `quoteLogTail` reads. */
export function createLogWindow(): { append(bytes: Uint8Array): void; text(): string } {
  let chunks: Buffer[] = [];
  let size = 0;
  return {
    append(bytes) {
      chunks.push(Buffer.from(bytes.subarray(-LOG_WINDOW_BYTES)));
      size += bytes.length;
      if (size > LOG_WINDOW_BYTES) [chunks, size] = [[Buffer.concat(chunks).subarray(-LOG_WINDOW_BYTES)], 0];
    },
    text: () => Buffer.concat(chunks).toString(),
  };
}
