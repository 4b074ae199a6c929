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
  const unsampledLimitMs = Math.max(UNSAMPLED_FACTOR * limitMs, busyLimitMs);
  let previous: GroupSample | undefined;
  let busyMs = 0;
  let asleepMs = 0;
  let unsampledMs = 0;
  return () => {
    const current = sample();
    if (current === undefined) unsampledMs += HANG_CHECK_MS;
    else if (!current.isRunnable) asleepMs += HANG_CHECK_MS;
    else busyMs += Math.max(current.cpuMs - (previous ?? current).cpuMs, MIN_CPU_SHARE * HANG_CHECK_MS);
    previous = current;
    if (busyMs >= busyLimitMs) return `computed for ${busyLimitMs / 1000} s`;
    if (asleepMs >= limitMs) return `was blocked for ${limitMs / 1000} s of real time`;
    if (unsampledMs >= unsampledLimitMs) return `ran for ${unsampledLimitMs / 1000} s`;
    return undefined;
  };
}

/**
 * Returns a function that says whether this process and its descendants have computed for `limitMs` since this call. Where
 * processes cannot be inspected, it measures real time.
 */
export function createCpuBudget(
  limitMs: number,
  now = () => performance.now(),
  readCpuMs = () => sampleProcessTree(process.pid)?.cpuMs ?? now(),
): () => boolean {
  const end = readCpuMs() + limitMs;
  let leftMs = limitMs;
  let sampledAt = now();
  return () => {
    // A sample is slow, and the work is sequential, so the budget lasts at least as long in real time.
    if (leftMs > 0 && now() - sampledAt >= Math.max(leftMs, HANG_CHECK_MS))
      [leftMs, sampledAt] = [end - readCpuMs(), now()];
    return leftMs <= 0;
  };
}

/** Linux reports CPU time in hundredths of a second. */
const MS_PER_TICK = 10;

/** Inspects a process group. Returns undefined on systems without Linux's /proc. */
export function sampleProcessGroup(group: number): GroupSample | undefined {
  const stats = listProcesses()?.filter((stat) => stat.group === group);
  return stats && { cpuMs: sumCpuMs(stats, ({ ticks }) => ticks), isRunnable: stats.some(hasRunnableThread) };
}

/** Like `sampleProcessGroup`, for a process and its descendants. `cpuMs` includes those that have been waited for. */
export function sampleProcessTree(root: number): (GroupSample & { rootCpuMs: number }) | undefined {
  const all = listProcesses();
  if (all === undefined) return undefined;
  const tree = all.filter(({ pid }) => pid === root);
  const rootCpuMs = sumCpuMs(tree, ({ ticks }) => ticks);
  for (const { pid } of tree) tree.push(...all.filter(({ parent }) => parent === pid));
  const cpuMs = sumCpuMs(tree, ({ ticks, childTicks }) => ticks + childTicks);
  return { cpuMs, rootCpuMs, isRunnable: tree.some(hasRunnableThread) };
}

interface ProcessStat {
  pid: number;
  state: string;
  parent: number;
  group: number;
  ticks: number;
  childTicks: number;
}

function sumCpuMs(stats: readonly ProcessStat[], ticksOf: (stat: ProcessStat) => number): number {
  return stats.reduce((sum, stat) => sum + ticksOf(stat) * MS_PER_TICK, 0);
}

function listProcesses(): ProcessStat[] | undefined {
  return existsSync('/proc/self/stat') ? readStats('/proc') : undefined;
}

function hasRunnableThread({ pid }: ProcessStat): boolean {
  return readStats(`/proc/${pid}/task`).some(({ state }) => 'RD'.includes(state));
}

/** Reads the processes or threads in a folder, except those that have just exited. */
function readStats(folder: string): ProcessStat[] {
  const ids = unlessExited(() => readdirSync(folder)).filter((name) => /^\d+$/.test(name));
  return ids.flatMap((id) => unlessExited(() => [readStat(folder, Number(id))]));
}

function unlessExited<Item>(read: () => Item[]): Item[] {
  try {
    return read();
  } catch {
    return [];
  }
}

/** See proc_pid_stat(5). The fields are counted from the end of the command name, which may contain spaces. */
function readStat(folder: string, pid: number): ProcessStat {
  const text = readFileSync(`${folder}/${pid}/stat`, 'latin1');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const sumAt = (index: number) => Number(fields[index]) + Number(fields[index + 1]);
  return {
    pid,
    state: fields[0]!,
    parent: Number(fields[1]),
    group: Number(fields[2]),
    ticks: sumAt(11),
    childTicks: sumAt(13),
  };
}
