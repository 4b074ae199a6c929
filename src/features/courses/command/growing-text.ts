import type { Readable } from 'node:stream';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { UsageError } from '../../../app/usage-error.js';
import { decodeAssignmentText, MAX_TEXT_BYTES, STANDARD_INPUT, textTooLargeError } from '../inputs/read-text.js';

/** Standard input, of which more may arrive. */
export interface GrowingText {
  /** Returns the complete lines so far, and whether the input has ended. Throws UsageError or AssignmentInputError. */
  read(): { text: string; isComplete: boolean };
  /** Resolves when `read` has something new, or when `signal` is aborted. */
  waitForMore(signal?: AbortSignal): Promise<void>;
  /** Resolves when the input has ended, or has begun and then paused. */
  waitForPause(): Promise<void>;
  close(): void;
}

/** A program that writes a file to a pipe does not pause for this many ms. A person or a dialog does. */
const PAUSE_MS = 100;

export function openGrowingText(stream: Readable): GrowingText {
  const chunks: Buffer[] = [];
  let size = 0;
  let isComplete = false;
  let failure: Error | undefined;
  let hasNews = false;
  let wake = () => {};

  function notify(): void {
    hasNews = true;
    wake();
  }

  function fail(error: Error): void {
    failure = error;
    stream.destroy();
    notify();
  }

  async function waitForMore(signal?: AbortSignal): Promise<void> {
    if (hasNews || signal?.aborted) return;
    await new Promise<void>((resolve) => {
      wake = resolve;
      signal?.addEventListener('abort', wake);
    });
    signal?.removeEventListener('abort', wake);
  }

  stream.on('data', (data: Buffer | string) => {
    const chunk = Buffer.from(data);
    size += chunk.length;
    if (size > MAX_TEXT_BYTES) return fail(textTooLargeError(STANDARD_INPUT));
    chunks.push(chunk);
    if (chunk.includes(10)) notify();
  });
  stream.on('end', () => {
    isComplete = true;
    notify();
  });
  stream.on('error', ({ message }) => fail(new UsageError(`--input cannot read ${STANDARD_INPUT}: ${message}.`)));

  return {
    read() {
      if (failure !== undefined) throw failure;
      hasNews = false;
      const bytes = Buffer.concat(chunks.splice(0));
      chunks.push(bytes);
      // UTF-16 cannot be split at a newline byte, and terminals do not send it.
      const end = isComplete ? bytes.length : bytes.includes(0) ? 0 : bytes.lastIndexOf(10) + 1;
      return { text: decodeAssignmentText(bytes.subarray(0, end), STANDARD_INPUT).text, isComplete };
    },
    waitForMore,
    async waitForPause() {
      await waitForMore();
      for (let before = -1; !isComplete && failure === undefined && size > before;) {
        before = size;
        await setTimeout(PAUSE_MS);
        // On a busy machine, the timer can fire before the data that has already arrived is read.
        await setImmediate();
      }
    },
    close: () => void stream.destroy(),
  };
}
