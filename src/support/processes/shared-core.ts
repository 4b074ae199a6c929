import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/**
 * Keeps the simulator and the machines of one run on one core. They take turns thousands of times a second, and waking
 * another core for each turn takes a quarter of a cluster's run. Node.js cannot set an affinity, so this uses `taskset`.
 */

/** The position of `processor` among the fields after the name. See proc_pid_stat(5). */
const PROCESSOR_FIELD = 36;

let sharedCore: number | undefined;
let boundThread: ReturnType<typeof readThread>;

/** Returns the core to which this thread is bound, if it is. */
export function findSharedCore(): number | undefined {
  return sharedCore;
}

/**
 * Binds this thread to the core on which it runs, and returns the function that undoes that. Each run chooses anew, so the
 * kernel can still spread the workers of a search. Where binding is impossible, the run is only slower.
 */
export function bindToCurrentCore(): () => void {
  const thread = sharedCore === undefined ? readThread() : undefined;
  if (thread === undefined || !setAffinity(thread.id, thread.core)) return () => {};
  sharedCore = Number(thread.core);
  boundThread = thread;
  return () => {
    sharedCore = boundThread = undefined;
    setAffinity(thread.id, thread.allowed);
  };
}

/** Lifts the binding during `action`. A child would inherit it, and it hides the other cores from `availableParallelism`. */
export function withAllCores<Result>(action: () => Result): Result {
  const thread = boundThread;
  if (thread !== undefined) setAffinity(thread.id, thread.allowed);
  try {
    return action();
  } finally {
    if (thread !== undefined) setAffinity(thread.id, thread.core);
  }
}

/** Binds the main thread of a process that has no native link to do that. Returns the core, if there is a shared one. */
export function moveToSharedCore(pid: number): number | undefined {
  if (sharedCore !== undefined) setAffinity(String(pid), String(sharedCore));
  return sharedCore;
}

function readThread(): { id: string; core: string; allowed: string } | undefined {
  try {
    const [, id, fields] = /^(\d+) .*\) (.*)/s.exec(readFileSync('/proc/thread-self/stat', 'latin1'))!;
    const [, allowed] = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/thread-self/status', 'latin1'))!;
    return { id: id!, core: fields!.split(' ')[PROCESSOR_FIELD]!, allowed: allowed! };
  } catch {
    return undefined;
  }
}

function setAffinity(thread: string, cores: string): boolean {
  return spawnSync('taskset', ['--cpu-list', '--pid', cores, thread], { stdio: 'ignore' }).status === 0;
}
