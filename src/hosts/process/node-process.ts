import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { guardGroup, releaseGroup, signalGroup } from '../../nats/process-groups.js';
import type { ExitStatus } from '../host.js';
import { createOutputFile } from './output-file.js';

/** The operating system's side of a life: a process group of its own, and what it writes. */
export interface NodeProcess {
  /** Asks the group to go, and insists after two seconds. */
  stop(): void;
  kill(): void;
  /** SIGSTOP or SIGCONT to the group, for a fault of the scenario. */
  pause(paused: boolean): void;
  /** The same, for as long as the harness catches up with what it says. Neither ends the other. */
  throttle(held: boolean): void;
}

export interface NodeProcessOptions {
  /** Program and arguments; no shell reads them. */
  command: readonly string[];
  environment: Record<string, string>;
  /** `<folder>/<name>.out.log` and `.err.log` keep what it writes. */
  folder: string;
  name: string;
}

/** How long a process may take to stop. */
const STOP_TIMEOUT_MS = 2000;

/** How long streams that a stranger still holds open are read after the process has ended. */
const DRAIN_TIMEOUT_MS = 250;

/**
 * Starts a process in its own group. `ended` is called once, when the process is gone, its whole group was killed and
 * its output was read; also when it could not be started. Never from inside this call.
 */
export function startProcess(
  { command, environment, folder, name }: NodeProcessOptions,
  onExit: (status: ExitStatus) => void,
): NodeProcess {
  const [program, ...args] = command as [string, ...string[]];
  const out = createOutputFile(join(folder, `${name}.out.log`));
  const err = createOutputFile(join(folder, `${name}.err.log`));
  const child: ChildProcess = spawn(program, args, {
    detached: true,
    env: { ...inheritedEnvironment(), ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const { pid } = child;
  out.capture(child.stdout!);
  err.capture(child.stderr!);
  let planned = false;
  let hasExited = false;
  let killTimer: NodeJS.Timeout | undefined;
  const suspended = { paused: false, throttled: false };

  if (pid !== undefined) guardGroup(pid);

  function signal(what: NodeJS.Signals): void {
    planned = true;
    if (pid !== undefined && !hasExited) signalGroup(pid, what);
  }

  function setSuspended(cause: keyof typeof suspended, value: boolean): void {
    suspended[cause] = value;
    if (pid !== undefined && !hasExited)
      signalGroup(pid, suspended.paused || suspended.throttled ? 'SIGSTOP' : 'SIGCONT');
  }

  function finish(code: number | null, signalled: string | null, spawnError?: string): void {
    if (hasExited) return;
    hasExited = true;
    clearTimeout(killTimer);
    if (pid !== undefined) {
      // Whatever it left behind in its group goes with it.
      signalGroup(pid, 'SIGKILL');
      releaseGroup(pid);
    }
    const reportExit = () => {
      clearTimeout(drainTimer);
      child.removeListener('close', reportExit);
      out.close();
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
    child.once('close', reportExit);
  }

  child.on('error', (error: NodeJS.ErrnoException) => {
    if (pid === undefined) finish(null, null, `cannot run "${program}": ${describeSpawnError(error)}`);
  });
  child.on('exit', finish);

  return {
    stop() {
      signal('SIGTERM');
      // One that stands still hears nothing.
      signal('SIGCONT');
      killTimer ??= setTimeout(() => signal('SIGKILL'), STOP_TIMEOUT_MS);
    },
    kill: () => signal('SIGKILL'),
    pause: (paused) => setSuspended('paused', paused),
    throttle: (held) => setSuspended('throttled', held),
  };
}

/** What a node inherits: everything but what is meant for this program itself. */
function inheritedEnvironment(): Record<string, string> {
  const inherited: Record<string, string> = {};
  for (const [name, value] of Object.entries(process.env)) {
    if (value !== undefined && !name.startsWith('TOUCHSTONE_')) inherited[name] = value;
  }
  return inherited;
}

function describeSpawnError(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT') return 'no such program';
  return error.code === 'EACCES' ? 'it may not be executed' : error.message;
}
