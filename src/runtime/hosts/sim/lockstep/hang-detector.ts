import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** The state of a process group at one instant. */
export interface GroupSample {
  /** The CPU time that its current members have used. */
  cpuMs: number;
  /** Whether any of its threads is running, or waiting for a CPU or a disk. */
  isRunnable: boolean;
}

export const HANG_CHECK_MS = 250;

/** A starting process may compute this many times longer than a step, because its command may compile the program. */
const STARTUP_FACTOR = 12;
/** A runnable process is assumed to get at least this share of a CPU, so that every wait ends. */
const MIN_CPU_SHARE = 0.02;
/** Where processes cannot be inspected, the limit is this many times longer, in real time. */
const UNSAMPLED_FACTOR = 3;

/**
 * Returns a function to call every HANG_CHECK_MS while a process owes a reply. Once the process has computed or slept for
 * `limitMs`, the function says so, completing the sentence "it ...". Time spent waiting for a CPU does not count, so load
 * does not cause a false alarm. Neither does suspending the machine, because checks are counted rather than timed.
 */
export function createHangDetector(
  limitMs: number,
  isStarting: boolean,
  sample: () => GroupSample | undefined,
): () => string | undefined {
  const busyLimitMs = isStarting ? STARTUP_FACTOR * limitMs : limitMs;
  let previous: GroupSample | undefined;
  let [busyMs, asleepMs, unsampledMs] = [0, 0, 0];
  return () => {
    const current = sample();
    if (current === undefined) unsampledMs += HANG_CHECK_MS;
    else if (!current.isRunnable) asleepMs += HANG_CHECK_MS;
    else busyMs += Math.max(current.cpuMs - (previous ?? current).cpuMs, MIN_CPU_SHARE * HANG_CHECK_MS);
    previous = current;
    if (busyMs >= busyLimitMs) return `computed for ${busyLimitMs / 1000} s`;
    if (asleepMs >= limitMs) return `was blocked for ${limitMs / 1000} s of real time`;
    if (unsampledMs >= UNSAMPLED_FACTOR * limitMs) return `ran for ${(UNSAMPLED_FACTOR * limitMs) / 1000} s`;
    return undefined;
  };
}

/** Linux reports CPU time in hundredths of a second. */
const MS_PER_TICK = 10;

/** Inspects a process group. Returns undefined on systems without Linux's /proc. */
export function sampleProcessGroup(group: number): GroupSample | undefined {
  if (!existsSync('/proc/self/stat')) return undefined;
  const sample = { cpuMs: 0, isRunnable: false };
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const stat = readStat(`/proc/${pid}`);
      if (stat.group !== group) continue;
      sample.cpuMs += stat.ticks * MS_PER_TICK;
      const threads = readdirSync(`/proc/${pid}/task`);
      sample.isRunnable ||= threads.some((thread) => 'RD'.includes(readStat(`/proc/${pid}/task/${thread}`).state));
    } catch {
      // The process or thread has just exited.
    }
  }
  return sample;
}

/** See proc_pid_stat(5). The fields are counted from the end of the command name, which may contain spaces. */
function readStat(folder: string): { state: string; group: number; ticks: number } {
  const text = readFileSync(`${folder}/stat`, 'latin1');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return { state: fields[0]!, group: Number(fields[2]), ticks: Number(fields[11]) + Number(fields[12]) };
}
