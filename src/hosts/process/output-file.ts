import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { createMasker, listSecrets } from '../../support/secrets/redact.js';
import { createStreamRedactor } from '../../support/secrets/redact-bytes.js';
import { createBoundedLog } from './bounded-log.js';
import { createLineTimes, lineTimesPath } from './line-times.js';
import { createLogWindow, quoteLogTail } from './log-tail.js';

/** A history quotes the last lines of a process. They must not depend on the environment, nor hold a login that the run gave it. */
export function maskIssuedSecrets(tail: string): string {
  return tail && createMasker(listSecrets().filter(({ isIssued }) => isIssued)).mask(tail);
}

/** The log of one output stream of a process. The stream is read even past the limit, so the process never blocks. */
export interface OutputFile {
  capture(stream: Readable): void;
  /** Returns the last lines, trimmed. */
  tail(): string;
  /** Leaves the output so far out of `tail`. */
  resetTail(): void;
  close(): void;
}

/**
 * Creates the log file, or throws if that fails. Secrets are masked in the file. If `now` is given, the
 * times at which the lines arrived are saved beside the log when it is closed.
 */
export function createOutputFile(path: string, now?: () => number): OutputFile {
  const redact = createStreamRedactor();
  const file = openSync(path, 'w');
  const times = now && createLineTimes(now);
  const log = createBoundedLog((bytes) => {
    times?.append(bytes);
    write(bytes);
  });
  let isWritable = true;
  let closed = false;
  let end = createLogWindow();
  let source: Readable | undefined;

  function onData(chunk: Buffer): void {
    end.append(chunk);
    if (!closed) log.append(redact(chunk));
  }

  function write(bytes: Buffer): void {
    try {
      if (isWritable) writeSync(file, bytes);
    } catch {
      // If the disk is full, stop logging but let the run continue.
      isWritable = false;
    }
  }

  function saveTimes(text: string): void {
    try {
      // A node can write to this folder, and may have left a link or a pipe under that name.
      if (text !== '') writeFileSync(lineTimesPath(path), text, { flag: 'wx' });
    } catch {
      // A report then shows the log without times.
    }
  }

  return {
    capture(stream) {
      source = stream;
      stream.on('error', () => {});
      stream.on('data', onData);
    },
    tail: () => quoteLogTail(maskIssuedSecrets(end.text())),
    resetTail: () => void (end = createLogWindow()),
    close() {
      if (closed) return;
      log.append(redact());
      closed = true;
      write(log.ending());
      saveTimes(times?.text() ?? '');
      source?.destroy();
      closeSync(file);
    },
  };
}
