import { cpus } from 'node:os';
import type { History } from '../../../history/history.js';
import { formatRate } from '../../../report/throughput.js';
import type { RunProgress } from '../../../run/runner/progress.js';
import { formatThousands } from '../../../support/text/pluralize.js';

/** Returns a function that describes a running benchmark: elapsed time, operations done, and the recent rate. */
export function createBenchProgress(): (progress: RunProgress) => string {
  let sample: RunProgress | undefined;
  let rate = '';
  return (progress) => {
    const { time, completed, planned, stage } = progress;
    sample ??= progress;
    if (time - sample.time >= RATE_INTERVAL_NS) {
      rate = `, ${formatRate(((completed - sample.completed) * 1e9) / (time - sample.time))}`;
      sample = progress;
    }
    const detail = stage ?? (planned === undefined ? undefined : `${planned} planned`);
    return `${Math.floor(time / 1e9)} s, ${formatThousands(completed)} done${rate}${detail ? ` (${detail})` : ''}`;
  };
}

const RATE_INTERVAL_NS = 1e9;

/** Cumulative busy and total times, in any unit. */
interface Usage {
  busy: number;
  total: number;
}

export interface LoadSample {
  eventLoop: Usage;
  machine: Usage;
}

export function sampleLoad(): LoadSample {
  const { active, idle } = performance.eventLoopUtilization();
  const machine = { busy: 0, total: 0 };
  for (const { times } of cpus()) {
    const busy = times.user + times.nice + times.sys + times.irq;
    machine.busy += busy;
    machine.total += busy + times.idle;
  }
  return { eventLoop: { busy: active, total: active + idle }, machine };
}

/** The percentage of time from which a resource counts as saturated. */
const SATURATED = 90;

/** Returns a warning for each resource of the harness that was saturated between two samples. */
export function findBottlenecks(first: LoadSample, last: LoadSample): string[] {
  const [eventLoop, machine] = (['eventLoop', 'machine'] as const).map((key) =>
    Math.round((100 * (last[key].busy - first[key].busy)) / (last[key].total - first[key].total)),
  ) as [number, number];
  const warnings: string[] = [];
  if (eventLoop >= SATURATED)
    warnings.push(
      `the harness was a bottleneck: its event loop was ${eventLoop}% busy, so the nodes may be faster than these figures`,
    );
  if (machine >= SATURATED)
    warnings.push(
      `the machine was a bottleneck: its CPUs, which the nodes share with the harness, were ${machine}% busy`,
    );
  return warnings;
}

/** Warns if the run recorded that its processes waited for a CPU. This also detects the CPU limit of a container. */
export function findMachineLag(history: History): string[] {
  const done = history.kind.lastIndexOf(history.kindOf('run', 'done'), history.length - 1);
  const why = done < 0 ? '' : history.why(done);
  return why === '' ? [] : [`${why}; the latencies include such stalls`];
}
