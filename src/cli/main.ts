#!/usr/bin/env node
import { realpathSync } from 'node:fs';
import type { CliConsole } from './console.js';
import { handleCliError } from './error-handler.js';
import { EXIT } from './exit-code.js';
import { detectInvocation } from './invocation.js';
import { runCommandLine } from './program.js';

// What goes wrong is then told with its place in the sources, not in what the build has made of them.
if ((process.env.TOUCHSTONE_DEBUG ?? '') !== '') process.setSourceMapsEnabled(true);

/** What kept a result from being written. */
let writeError: Error | undefined;

/** The entry of the command line: gives the program this process's streams, and this process its exit code. */
const console: CliConsole = {
  out: createWriter(process.stdout, 'standard output'),
  err: createWriter(process.stderr, 'standard error'),
  columns(stream) {
    const { isTTY, columns } = stream === 'out' ? process.stdout : process.stderr;
    // A terminal may not know how wide it is.
    return isTTY === true ? columns || 80 : undefined;
  },
  env: process.env,
  interruptible,
  program: detectInvocation(process.cwd(), process.env.PATH, realpathSync(process.argv[1]!)),
};

process.on('uncaughtException', (error) => process.exit(handleCliError(error, console)));
process.on('unhandledRejection', (error) => process.exit(handleCliError(error, console)));

const code = await runCommandLine(process.argv.slice(2), console);
process.exitCode = code;
// What was written must be out before the process ends, also where stdout is a pipe.
for (const stream of [process.stdout, process.stderr]) await flush(stream);
process.exit(writeError === undefined ? code : handleCliError(writeError, console));

/** Resolves when all that was written has left, or cannot; errors of the stream have been told by then. */
function flush(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => setImmediate(resolve)));
}

/** The first interrupt ends the work in good order, the second at once. */
async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (): void => {
    if (controller.signal.aborted) process.exit(EXIT.interrupted);
    console.err('\nInterrupted: ending the run. Once more ends it at once.\n');
    controller.abort();
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}

/**
 * Writes until nobody reads any more (`touchstone list | head -1`): then it goes on in silence, for the exit code. What else
 * keeps a result from being written is told in the end.
 */
function createWriter(stream: NodeJS.WriteStream, name: string): (text: string) => void {
  let closed = false;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && !closed) writeError ??= Object.assign(error, { path: name });
    closed = true;
  });
  return (text) => {
    if (!closed) stream.write(text);
  };
}
