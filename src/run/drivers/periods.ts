import { sampleDuration } from '../../hosts/node-api/duration.js';
import type { ScenarioWorkload, WorkloadPeriod } from '../../scenario/scenario.js';

/** Returns the first of a workload's periods that includes a time. Times count from the start of the workload. */
export function periodAt({ periods }: Pick<ScenarioWorkload, 'periods'>, time: number): WorkloadPeriod | undefined {
  return periods?.find(({ from, to }) => from <= time && time < to);
}

/**
 * Returns how long a client thinks from `now` on. It starts again whenever a period begins or ends, or else it would sleep
 * through a short one.
 */
export function sampleThinkTime(
  workload: Pick<ScenarioWorkload, 'periods' | 'think'>,
  clientIndex: number,
  now: number,
  random: () => number,
): number {
  const changes = (workload.periods ?? []).flatMap(({ from, to }) => [from, to]);
  for (let start = now; ;) {
    const period = periodAt(workload, start);
    const isSilent = clientIndex >= (period?.senders ?? Infinity);
    const end = isSilent ? Infinity : start + sampleDuration((period ?? workload).think, random);
    const change = Math.min(...changes.filter((time) => time > start));
    if (end < change) return end - now;
    start = change;
  }
}
