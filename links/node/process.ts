/** Gives each incarnation the behavior of a process of its own: environment, output, exit and uncaught exceptions. */
import { Console } from 'node:console';
import fs from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { Writable } from 'node:stream';
import { inspect, parseEnv } from 'node:util';
import { summarizeException } from '../../src/support/user-code/call-site.js';
import {
  endIncarnation,
  incarnation,
  perIncarnation,
  refuse,
  requireOwnProcess,
  sendFrame,
  unwind,
} from './incarnation.js';
import { replaceAccessor, replaceProperties, type Untyped } from './real.js';
import { refuseMissingMembers } from './stand-in.js';
import { outputFrameOf, stdinStream } from './stdio.js';

/** A preloaded ts-node replaces `process.emit` with a function that exits on an uncaught exception. */
const emit: Untyped = Object.getPrototypeOf(process).emit.bind(process);
const IGNORED_SIGNALS = ['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGWINCH'];

const status = perIncarnation(() => ({ exiting: false }));

const OUTPUT_STREAM = Object.create(Writable.prototype);
// In a real process, a pipe is a socket.
refuseMissingMembers(OUTPUT_STREAM, Socket.prototype, 'an output stream');

/** Only the global console has these. They do nothing without an inspector. */
const { profile, profileEnd, timeStamp, context, createTask } = console as Untyped;
const CONSOLE_EXTRAS = { Console, profile, profileEnd, timeStamp, context, createTask };

function createOutputStream(fd: number): Writable {
  const stream = new Writable({
    decodeStrings: false,
    write(chunk, _encoding, done) {
      sendFrame(outputFrameOf(fd), chunk);
      done();
    },
  });
  Object.setPrototypeOf(stream, OUTPUT_STREAM);
  const writeToStream: Untyped = stream.write;
  /** Plain text needs none of the stream's bookkeeping, which includes a tick after each write. */
  function write(...args: unknown[]): boolean {
    if (args.length > 1 || typeof args[0] !== 'string' || stream.writableCorked > 0 || !stream.writable)
      return writeToStream.apply(stream, args);
    sendFrame(outputFrameOf(fd), args[0]);
    return true;
  }
  // Programs call this private method so that no output is lost at exit. Simulated writes always block.
  return Object.assign(stream, { fd, write, _handle: { setBlocking: () => 0 } });
}

const stdout = perIncarnation(() => createOutputStream(1));
const stderr = perIncarnation(() => createOutputStream(2));

/** Runs the 'exit' listeners and ends the incarnation. `cause` describes an uncaught exception. */
export function exitProgram(code: number | string | undefined, cause?: string): void {
  if (incarnation.ended) return;
  if (code !== undefined) process.exitCode = code;
  if (!status().exiting) {
    status().exiting = true;
    try {
      emit('exit', Number(process.exitCode ?? 0));
    } catch (error) {
      reportUncaught(error);
    }
  }
  endIncarnation(`exit ${Number(process.exitCode ?? 0) & 0xff}`, cause);
}

/** Passes an exception to the program's 'uncaughtException' listeners, or ends the incarnation if there are none. */
export function reportUncaught(error: Untyped, origin = 'uncaughtException'): void {
  if (incarnation.ended) return;
  try {
    emit('uncaughtExceptionMonitor', error, origin);
    if (!emit('uncaughtException', error, origin)) exitProgram(1, logException(error));
  } catch (listenerError) {
    endIncarnation('exit 7', logException(listenerError));
  }
}

/** Prints an exception, and returns a one-line description with its file and line. */
function logException(error: Untyped): string {
  sendFrame('log', `${inspect(error)}\n`);
  return summarizeException(error);
}

function kill(pid: number, signal: string | number = 'SIGTERM'): true {
  if (pid !== process.pid) refuse('sends a signal to another process');
  const [name, number] = Object.entries(constants.signals).find((entry) => entry.includes(signal)) ?? [];
  if (name === undefined) return true;
  if (name !== 'SIGKILL' && process.listenerCount(name) > 0) {
    incarnation.completions.push(() => emit(name, name, number));
  } else if (!IGNORED_SIGNALS.includes(name)) {
    endIncarnation(`exit ${128 + number!}`);
    unwind();
  }
  return true;
}

/** `onUncaught` is called when an exception has interrupted Node.js's nextTick or microtask queue. */
export function installProcess(onUncaught: () => void): void {
  // The default of 10 frames often ends inside a package, before the user's own line.
  Error.stackTraceLimit = 30;
  replaceAccessor(process, 'stdin', stdinStream);
  replaceAccessor(process, 'stdout', stdout);
  replaceAccessor(process, 'stderr', stderr);
  definePerIncarnation(process, {
    env: () => ({ ...incarnation.launch.env, ...incarnation.env }),
    argv: () => [...incarnation.launch.argv],
    execArgv: () => [...incarnation.launch.execArgv],
    // Programs put the PID in the names of temporary files, and those appear in the history.
    pid: () => 1000 + (incarnation.seed % 30_000),
    // The listeners. Without Node.js's own 'newListener' hook, the program's signal listeners never catch a real signal.
    _events: () => Object.create(null),
    _eventsCount: () => 0,
    _maxListeners: () => undefined,
  });
  definePerIncarnation(globalThis, { console: () => Object.assign(new Console(stdout(), stderr()), CONSOLE_EXTRAS) });
  installWebStorage();
  replaceProperties(process, {
    exit(code?: number) {
      exitProgram(code ?? undefined);
      unwind();
    },
    abort: () => kill(process.pid, 'SIGABRT'),
    kill,
    loadEnvFile(path = '.env') {
      for (const [name, value] of Object.entries(parseEnv(fs.readFileSync(path, 'utf8')))) process.env[name] ??= value;
    },
    // Node.js reports uncaught exceptions through this method. A listener would not do, since the program can remove it.
    emit(name: string, ...args: Untyped[]) {
      if (name === 'uncaughtException') {
        reportUncaught(args[0], args[1]);
        onUncaught();
        return true;
      }
      // `reportUncaught` emits it.
      if (name === 'uncaughtExceptionMonitor') return true;
      if (name === 'warning' && args[0]?.name !== 'ExperimentalWarning') sendFrame('log', `${args[0]}\n`);
      return incarnation.ended || emit(name, ...args);
    },
  });
}

/** Node.js keeps both storages in SQLite. `localStorage` is undefined unless `--localstorage-file` names its file. */
function installWebStorage(): void {
  const [openLocal, openSession] = ['localStorage', 'sessionStorage'].map(
    (name) => Object.getOwnPropertyDescriptor(globalThis, name)?.get,
  );
  if (openLocal === undefined || openSession === undefined) return;
  definePerIncarnation(globalThis, {
    localStorage: () => openLocal.call(globalThis) && refuse('uses localStorage, which writes files from native code,'),
    sessionStorage() {
      requireOwnProcess();
      const storage = openSession.call(globalThis);
      incarnation.cleanups.push(() => storage.clear());
      return storage;
    },
  });
}

/** Gives each incarnation its own value of these properties, which it may also assign. */
function definePerIncarnation(target: object, initialValues: Record<string, () => unknown>): void {
  for (const [key, create] of Object.entries(initialValues)) {
    const cell = perIncarnation(() => ({ value: create() }));
    replaceAccessor(
      target,
      key,
      () => cell().value,
      (value) => (cell().value = value),
    );
  }
}
