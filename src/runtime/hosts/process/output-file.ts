import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { createMasker, listSecrets } from '../../../support/redact.js';
import { createStreamRedactor } from '../../../support/redact-bytes.js';
import { createBoundedLog } from './bounded-log.js';
import { createLineTimes, lineTimesPath } from './line-times.js';

/** How much of the end of a log is quoted in messages. */
export const LOG_TAIL_BYTES = 2048;

/** Trims the end of a log. If earlier output was cut off, the partial first line is dropped, unless it is the only one. */
export function trimLogTail(tail: string, isCut: boolean): string {
  const text = tail.trimEnd();
  return isCut && text.includes('\n') ? `...${text.slice(text.indexOf('\n'))}` : text.trimStart();
}

/** A history quotes the last lines of a process. They must not depend on the environment, nor hold a login that the run gave it. */
export function maskIssuedSecrets(tail: string): string {
  return tail && createMasker(listSecrets().filter(({ isIssued }) => isIssued)).mask(tail);
}

/** The log of one output stream of a process. The stream is read even past the limit, so the process never blocks. */
export interface OutputFile {
  capture(stream: Readable): void;
  /** Returns the last lines, trimmed. */
  tail(): string;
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
  let tail: Buffer = Buffer.alloc(0);
  let source: Readable | undefined;

  function onData(chunk: Buffer): void {
    const joined = chunk.length >= LOG_TAIL_BYTES ? chunk : Buffer.concat([tail, chunk]);
    tail = Buffer.from(joined.subarray(Math.max(0, joined.length - LOG_TAIL_BYTES)));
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
    tail: () => trimLogTail(maskIssuedSecrets(tail.toString('utf8')), tail.length === LOG_TAIL_BYTES),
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
