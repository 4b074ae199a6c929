import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { compiledEntry } from '../../../support/package-root.js';

/**
 * The simulator blocks its thread while it waits for a link, so everything that needs an event loop runs in a second
 * thread, the monitor (monitor-worker.ts): it starts and reaps processes, and kills one that hangs. All calls block.
 */
export interface ProcessMonitor {
  /** Starts a process in its own group. Returns its ID, or the reason why it could not be started. */
  spawn(request: SpawnRequest): number | string;
  /** Kills the group of the process if it is still running, and waits for the exit. */
  reap(pid: number): ProcessEnd;
  /** Starts the clock for a hang. `stackSignal` is the number of the signal that asks for a stack trace, or 0. */
  watch(pid: number, isStarting: boolean, stackSignal: number): void;
  unwatch(): void;
  /** Continues the latest watch after `unwatch`, with the time that it had already counted. */
  resume(pid: number): void;
  /** Returns whether the monitor has declared the latest watched process hung. */
  hasTimedOut(): boolean;
  /** Returns whether a process has yet to be reaped. */
  hasChildren(): boolean;
  stop(): void;
}

export interface SpawnRequest {
  command: readonly string[];
  cwd: string;
  environment: Record<string, string>;
  /** The descriptor of the file that receives stdout and stderr. It stays open until `reap`. */
  output: number;
  /**
   * The FIFOs that the link reads and writes. The caller must have both ends open. The monitor holds the link's ends open
   * until the process exits, so the simulator waits for a link that has not opened them yet, but not for a dead one.
   */
  inPath: string;
  outPath: string;
  /** How long a step may compute, or sleep, before the process is considered hung. */
  stepLimitMs: number;
}

export interface ProcessEnd {
  code: number | null;
  signal: string | null;
  /** Set if the monitor killed the process. Completes the sentence "it ...". */
  hang?: string;
}

export type MonitorRequest = { spawn: SpawnRequest } | { reap: number };

/** Indices into the memory that the two threads share. It lets the simulator start a watch without a system call. */
export const MONITOR_SLOTS = { replies: 0, watches: 1, pid: 2, isStarting: 3, stackSignal: 4, timedOut: 5 } as const;

/** Only a monitor that has crashed takes this long. */
const REPLY_TIMEOUT_MS = 120_000;

export function startProcessMonitor(): ProcessMonitor {
  const shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(MONITOR_SLOTS).length));
  const { port1: port, port2 } = new MessageChannel();
  const worker = new Worker(compiledEntry('src/features/simulators/lockstep/monitor-worker.ts'), {
    workerData: { port: port2, shared },
    transferList: [port2],
    // The flags and NODE_OPTIONS of the user's test runner may load hooks, which can need the blocked thread.
    execArgv: [],
    env: {},
  });
  worker.unref();
  const children = new Set<number>();

  function call<Reply>(request: MonitorRequest): Reply {
    const replies = Atomics.load(shared, MONITOR_SLOTS.replies);
    port.postMessage(request);
    while (Atomics.load(shared, MONITOR_SLOTS.replies) === replies) {
      if (Atomics.wait(shared, MONITOR_SLOTS.replies, replies, REPLY_TIMEOUT_MS) === 'timed-out')
        throw new Error("the thread that monitors the simulator's processes does not respond");
    }
    return receiveMessageOnPort(port)!.message;
  }

  return {
    spawn(request) {
      const pid = call<number | string>({ spawn: request });
      if (typeof pid === 'number') children.add(pid);
      return pid;
    },
    reap(pid) {
      children.delete(pid);
      return call({ reap: pid });
    },
    hasChildren: () => children.size > 0,
    watch(pid, isStarting, stackSignal) {
      shared[MONITOR_SLOTS.watches]!++;
      shared[MONITOR_SLOTS.isStarting] = Number(isStarting);
      shared[MONITOR_SLOTS.stackSignal] = stackSignal;
      Atomics.store(shared, MONITOR_SLOTS.pid, pid);
    },
    unwatch: () => void Atomics.store(shared, MONITOR_SLOTS.pid, 0),
    resume: (pid) => void Atomics.store(shared, MONITOR_SLOTS.pid, pid),
    hasTimedOut: () => Atomics.load(shared, MONITOR_SLOTS.timedOut) === shared[MONITOR_SLOTS.watches],
    stop() {
      port.close();
      void worker.terminate();
    },
  };
}
