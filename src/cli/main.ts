import { realpathSync } from 'node:fs';
import { EXIT } from '../app/exit-code.js';
import { escapeTerminal } from '../report/escape.js';
import { observeActivities } from '../support/activity.js';
import { OLDEST_NODE_RELEASE } from '../support/package-root.js';
import { listenForSigterm } from '../support/processes/sigterm.js';
import { formatThrown } from '../support/user-code/format-thrown.js';
import { runningUserCheck } from '../support/user-code/user-code-guards.js';
import { translateExitCode } from './command-table.js';
import { type CliConsole, showActivity, wantsProgress } from './console.js';
import { handleCliError } from './error-handler.js';
import { detectInvocation } from './invocation.js';
import { runCommandLine } from './program.js';
import { createProgressTicker } from './progress/ticker.js';

// This module is the entry point of the CLI. It connects the commands to the process's streams, signals and exit code.

/** The first error that prevented output from being written. */
let writeError: Error | undefined;

const writeOut = createWriter(process.stdout, 'standard output');
const writeErr = createWriter(process.stderr, 'standard error');
const ticker = wantsProgress(process.env) ? createProgressTicker(writeErr) : undefined;

const console: CliConsole = {
  out: (text) => print(writeOut, text),
  err: (text) => print(writeErr, text),
  ticker,
  columns(stream) {
    const { isTTY, columns } = stream === 'out' ? process.stdout : process.stderr;
    // Some terminals report a width of 0.
    return isTTY === true ? columns || 80 : undefined;
  },
  openInput: () => ({
    stream: process.stdin,
    // With standard output redirected, the prompt goes to standard error.
    terminal: process.stdin.isTTY ? [process.stdout, process.stderr].find(({ isTTY }) => isTTY) : undefined,
  }),
  env: process.env,
  interruptible,
  program: detectInvocation(process.cwd(), process.env.PATH, realpathSync(process.argv[1]!)),
};

observeActivities((activity) => showActivity(console, activity), ticker?.setDetail);

const args = process.argv.slice(2);
const reportError = (error: unknown): number => translateExitCode(args, handleCliError(error, console));

process.on('exit', reportEarlyExit);
process.on('uncaughtException', (error) => exit(reportUncaught(error)));
process.on('unhandledRejection', (error) => exit(reportUncaught(error)));

void main();

async function main(): Promise<void> {
  const code = refuseUnsupportedPlatform() ?? (await runCommandLine(args, console));
  process.exitCode = code;
  // Writes to a pipe are asynchronous, and `process.exit` would discard them.
  for (const stream of [process.stdout, process.stderr]) await flush(stream);
  exit(writeError === undefined ? code : reportError(writeError));
}

function print(write: (text: string) => void, text: string): void {
  if (ticker === undefined) write(text);
  else ticker.aroundOutput(() => write(text));
}

function exit(code: number): never {
  process.off('exit', reportEarlyExit);
  return process.exit(code);
}

/** A timer or promise that a user's checker left behind can fail after the verdict was printed. */
function reportUncaught(error: unknown): number {
  const label = runningUserCheck.getStore();
  if (label === undefined) return reportError(error);
  console.err(
    `There is no valid verdict, because ${label} threw ${escapeTerminal(formatThrown(error))} after it had returned. ` +
      'It must be synchronous: remove its timers and promises.\n',
  );
  return translateExitCode(args, EXIT.undecided);
}

/** A user's module can end the process in ways that no guard around its calls sees, such as from a timer. */
function reportEarlyExit(code: number): void {
  console.err(
    `The process was ended with code ${code} before the command had finished, so there is no verdict. ` +
      'A system file, checker or model must not call process.exit(), or wait for something that never happens.\n',
  );
  process.exitCode = translateExitCode(args, EXIT.undecided);
}

/** Resolves when all pending writes have completed or failed, and the stream has emitted any error. */
function flush(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => setImmediate(resolve)));
}

/** The first SIGINT, SIGTERM or SIGHUP aborts the work cleanly. A second SIGINT or SIGTERM exits immediately. */
async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (): void => {
    if (controller.signal.aborted) exit(EXIT.interrupted);
    console.err('\nInterrupted: stopping the run. Interrupt again to exit immediately.\n');
    ticker?.flushNotice();
    controller.abort();
  };
  // A terminal that closes can send SIGHUP twice, and the second must not prevent the history from being sealed.
  const hangUp = (): void => controller.abort();
  process.on('SIGINT', interrupt).on('SIGHUP', hangUp);
  let isOver = false;
  const stopListening = listenForSigterm(() => (isOver ? exit(EXIT.interrupted) : interrupt()));
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', interrupt).off('SIGHUP', hangUp);
    isOver = true;
    // A SIGTERM that came while the work blocked this thread is delivered only by a full turn of the event loop.
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    stopListening();
  }
}

/**
 * Returns a function that writes to `stream`. If the reader closes the pipe, as in `touchstone list scenarios | head -1`,
 * the command continues without output so that its exit code is correct. Any other write error is reported at exit.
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

/**
 * Prints an error and returns an exit code on an old Node.js or on native Windows, and returns undefined elsewhere. The harness
 * needs POSIX process groups and signals to pause, crash and clean up nodes. WSL reports its platform as `linux`.
 */
function refuseUnsupportedPlatform(): number | undefined {
  if (Number.parseInt(process.versions.node, 10) < OLDEST_NODE_RELEASE) {
    console.err(`Touchstone needs Node.js ${OLDEST_NODE_RELEASE} or newer, but this is ${process.versions.node}.\n`);
    return EXIT.badInput;
  }
  if (process.platform !== 'win32') return undefined;
  console.err(
    'Touchstone does not run on native Windows, because it needs POSIX signals and process groups.\n' +
      'Use WSL instead: run "wsl --install", then install Node.js and Touchstone inside it.\n',
  );
  return EXIT.badInput;
}
