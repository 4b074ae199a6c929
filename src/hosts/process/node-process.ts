import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { watchChild } from '../../support/processes/child-processes.js';
import { guardGroup, releaseGroup, signalGroup } from '../../support/processes/process-groups.js';
import type { ExitStatus } from '../host.js';
import { createOutputFile } from './output-file.js';
import { spawnWithPipes } from './pipes.js';

/** The OS process of one incarnation. It has its own process group, and its output is logged. */
export interface NodeProcess {
  /** Undefined if the process could not be spawned. */
  readonly pid: number | undefined;
  /** Set if `hasPipes` was. */
  readonly pipes?: { stdin: Writable; stdout: Readable };
  /** Returns the last lines of stderr so far. Only a process on this machine has it. */
  stderrTail?(): string;
  /** Sends SIGTERM to the group, and SIGKILL two seconds later. */
  stop(): void;
  kill(): void;
  /** Sends SIGSTOP or SIGCONT to the group, for the `pause` fault. */
  pause(paused: boolean): void;
  /** Like `pause`, but for flow control. The process runs only while it is neither paused nor throttled. */
  throttle(throttled: boolean): void;
}

export interface NodeProcessOptions {
  /** Program and arguments. They are not passed through a shell. */
  command: readonly string[];
  /** All of it. The process inherits nothing else. */
  environment: Record<string, string>;
  /** Output is written to `<folder>/<name>.out.log` and `<folder>/<name>.err.log`. */
  folder: string;
  name: string;
  /** Whether the caller uses stdin and stdout. By default, stdin is empty and stdout is logged. */
  hasPipes?: boolean;
  /** The run's clock. If it is given, the times of the log lines are saved. */
  now?: (() => number) | undefined;
}

/** How long to keep reading output after the exit, if another process still holds the pipes open. */
const DRAIN_TIMEOUT_MS = 250;

/**
 * Starts a process in its own group. `onExit` is called exactly once, and never during this call: either after the process
 * has exited, its group has been killed and its output has been read, or after it has failed to start.
 */
export function startProcess(
  { command, environment, folder, name, now, hasPipes = false }: NodeProcessOptions,
  onExit: (status: ExitStatus) => void,
): NodeProcess {
  const [program, ...args] = command as [string, ...string[]];
  const out = hasPipes ? undefined : createOutputFile(join(folder, `${name}.out.log`), now);
  const err = createOutputFile(join(folder, `${name}.err.log`), now);
  const { child, streams } = spawnWithPipes(program, args, {
    detached: true,
    env: environment,
    stdio: [hasPipes ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  });
  const { pid } = child;
  const [stdin, stdout, stderr] = streams;
  const drained = Promise.all(
    [stdout, stderr].map((stream) => new Promise((resolve) => stream!.once('close', resolve))),
  );
  out?.capture(stdout!);
  // A write fails if the node has exited or closed its stdin. Its messages are then lost, as on a network.
  if (hasPipes) for (const pipe of [stdin!, stdout!]) pipe.on('error', () => {});
  err.capture(stderr!);
  let planned = false;
  let hasExited = false;
  const watched = watchChild(child);
  const suspended = { paused: false, throttled: false };

  if (pid !== undefined) guardGroup(pid);

  function stop(signal: NodeJS.Signals): void {
    planned = true;
    watched.stop(signal);
  }

  function setSuspended(cause: keyof typeof suspended, value: boolean): void {
    suspended[cause] = value;
    if (pid !== undefined && !hasExited)
      signalGroup(pid, suspended.paused || suspended.throttled ? 'SIGSTOP' : 'SIGCONT');
  }

  function finish(code: number | null, signalled: string | null, spawnError?: string): void {
    hasExited = true;
    if (pid !== undefined) {
      // Kill any children that the process left behind.
      signalGroup(pid, 'SIGKILL');
      releaseGroup(pid);
    }
    stdin?.destroy();
    let isReported = false;
    const reportExit = () => {
      if (isReported) return;
      isReported = true;
      clearTimeout(drainTimer);
      out?.close();
      stdout!.destroy();
      err.close();
      const stderrTail = spawnError ?? err.tail();
      onExit({
        code,
        signal: signalled,
        planned,
        ...(pid === undefined && { neverStarted: true }),
        ...(stderrTail !== '' && { stderrTail }),
      });
    };
    const drainTimer = setTimeout(reportExit, pid === undefined ? 0 : DRAIN_TIMEOUT_MS);
    void drained.then(reportExit);
  }

  void watched.exited.then(({ code, signal, error }) =>
    finish(code, signal, error && `cannot run "${program}": ${describeSpawnError(error)}`),
  );

  return {
    pid,
    ...(hasPipes && { pipes: { stdin: stdin!, stdout: stdout! } }),
    stderrTail: err.tail,
    stop: () => stop('SIGTERM'),
    kill: () => stop('SIGKILL'),
    pause: (paused) => setSuspended('paused', paused),
    throttle: (throttled) => setSuspended('throttled', throttled),
  };
}

export function describeSpawnError(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT') return 'no such program';
  return error.code === 'EACCES' ? 'permission denied' : error.message;
}
