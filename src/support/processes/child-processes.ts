import { type ChildProcess, execFile } from 'node:child_process';
import { signalGroup } from './process-groups.js';

/** Time between a signal that a process may handle and SIGKILL. */
export const STOP_GRACE_MS = 2000;
/** Even SIGKILL does not end a process that is stuck in the kernel, or that belongs to another user. */
export const KILL_TIMEOUT_MS = 10_000;
/** The limit for a utility that normally takes a fraction of a second. */
export const UTILITY_TIMEOUT_MS = 60_000;

/**
 * Returns the options for running such a utility. The environment is explicit, because Jest gives each test file a copy
 * of `process.env`, which Node.js does not use by default.
 */
export function utilityOptions(env: NodeJS.ProcessEnv = process.env) {
  return { env, encoding: 'utf8', timeout: UTILITY_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
}

/** Returns what a system utility prints, even if it fails, as `ps` and `lsof` do when a process has exited. */
export function readUtilityOutput(program: string, args: readonly string[]): Promise<string> {
  const options = { ...utilityOptions({ PATH: `${process.env.PATH}:/bin:/usr/sbin` }), maxBuffer: 2 ** 26 };
  return new Promise((resolve) => execFile(program, args, options, (_error, stdout) => resolve(stdout)));
}

interface ChildExit {
  code: number | null;
  signal: string | null;
  /** Set if the process could not be started. */
  error?: NodeJS.ErrnoException;
}

/** A child that leads its own process group. */
interface WatchedChild {
  /** Never rejects. */
  exited: Promise<ChildExit>;
  /** Signals the group, and kills it after STOP_GRACE_MS. `exited` then resolves within KILL_TIMEOUT_MS, whatever happens. */
  stop(signal: NodeJS.Signals): void;
}

export function watchChild(child: ChildProcess): WatchedChild {
  const timers: NodeJS.Timeout[] = [];
  let isRunning = child.pid !== undefined;
  let resolveExited: (exit: ChildExit) => void;
  const exited = new Promise<ChildExit>((resolve) => (resolveExited = resolve));
  child.on('exit', (code, signal) => finish({ code, signal }));
  child.on('error', (error) => finish({ code: null, signal: null, error }));

  function finish(exit: ChildExit): void {
    isRunning = false;
    for (const timer of timers) clearTimeout(timer);
    resolveExited(exit);
  }

  function abandon(): void {
    child.unref();
    finish({ code: null, signal: 'SIGKILL' });
  }

  function stop(signal: NodeJS.Signals): void {
    if (!isRunning) return;
    signalGroup(child.pid!, signal);
    if (signal === 'SIGKILL') {
      timers.push(setTimeout(abandon, KILL_TIMEOUT_MS));
      return;
    }
    // A suspended process cannot handle the signal.
    signalGroup(child.pid!, 'SIGCONT');
    timers.push(setTimeout(() => stop('SIGKILL'), STOP_GRACE_MS));
  }

  return { exited, stop };
}
