import { closeSync, openSync, readSync } from 'node:fs';

/** Measures for how long an overloaded or suspended machine has kept a run's processes from running. */
export interface LagMeter {
  /** Returns the total so far, in ns. It never decreases. */
  lagTime(): number;
  stop(): void;
}

/** Cumulative counters, in ns. */
export interface LagSample {
  time: number;
  /** The CPU time of the harness. */
  cpu: number;
  /** For each process: the time that it has spent waiting for a CPU. */
  waits: ReadonlyMap<number, number>;
}

const SAMPLE_INTERVAL = 50e6;

/** Waiting for a CPU stretches a timeout at most tenfold, so that nodes cannot prolong a run forever by using it up. */
export const MAX_WAIT_SHARE = 0.9;

/** `pids` returns the processes of the nodes that are running. */
export function startLagMeter(now: () => number, pids: () => number[]): LagMeter {
  let last = takeSample();
  let total = 0;
  const timer = setInterval(update, SAMPLE_INTERVAL / 1e6).unref();

  function takeSample(): LagSample {
    const { user, system } = process.cpuUsage();
    const waits = new Map([process.pid, ...pids()].map((pid) => [pid, readRunQueueWait(pid, pid)]));
    return { time: now(), cpu: (user + system) * 1e3, waits };
  }

  function update(): void {
    const sample = takeSample();
    total += lagBetween(last, sample);
    last = sample;
  }

  return {
    lagTime() {
      // After the machine has lagged, a timeout may fire before the overdue sample does.
      if (now() - last.time > SAMPLE_INTERVAL) update();
      return total;
    },
    stop: () => clearInterval(timer),
  };
}

/**
 * Returns the time lost between two samples: the longest wait for a CPU, or the time by which the harness overslept. A
 * node that sleeps, blocks or computes loses nothing, and neither does a harness that is late because it was busy.
 */
export function lagBetween(before: LagSample, after: LagSample): number {
  const elapsed = after.time - before.time;
  const overslept = elapsed - SAMPLE_INTERVAL - (after.cpu - before.cpu);
  const waits = [...after.waits].map(([pid, wait]) => wait - (before.waits.get(pid) ?? 0));
  return Math.round(Math.max(0, overslept, Math.min(Math.max(...waits), MAX_WAIT_SHARE * elapsed)));
}

/** readFileSync would allocate 64 KiB for each process and sample, because these files report no size. */
const statBuffer = Buffer.alloc(128);

/** Returns how long a thread has been runnable but not running, in ns. Only Linux reports that. */
export function readRunQueueWait(pid: number, thread: number): number {
  if (process.platform !== 'linux') return 0;
  try {
    const file = openSync(`/proc/${pid}/task/${thread}/schedstat`, 'r');
    try {
      return Number(statBuffer.toString('latin1', 0, readSync(file, statBuffer)).split(' ')[1]) || 0;
    } finally {
      closeSync(file);
    }
  } catch {
    // The process has just exited, or the kernel keeps no scheduler statistics.
    return 0;
  }
}
