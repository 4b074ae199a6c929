import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { awaitsService } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import type { Episode } from '../../../system/faults/fault.js';

/** Returns the episodes that began. `start` is in ns from the start of the workload. */
export function readEpisodes(log: History): (Episode & { start: number })[] {
  const origin = workloadStartTime(log);
  return Array.from(rowsOfKind(log, 'run', 'episode'), (row) => ({
    ...(log.body(row) as unknown as Episode),
    start: log.time[row]! - origin,
  }));
}

/** A workload that waits for service has its whole schedule postponed. */
function readLateStart(log: History): { from: number; start: number }[] {
  if (!awaitsService(Object(log.header.scenario))) return [];
  return Array.from(rowsOfKind(log, 'run', 'warmed-up').slice(0, 1), (row) => ({
    from: 0,
    start: log.time[row]! - workloadStartTime(log),
  }));
}

/** Steps have no episodes, so each fault is postponed by as long as the schedule had stood still before it. */
export function withActualTimes(faults: readonly ScenarioFields[], log: History): ScenarioFields[] {
  const episodes = [...readLateStart(log), ...readEpisodes(log)];
  function postpone(fields: ScenarioFields, key: string): ScenarioFields {
    const time = parseDuration(fields[key]) ?? 0;
    const { from = 0, start = 0 } = episodes.findLast((episode) => episode.from <= time) ?? {};
    return start === from ? fields : { ...fields, [key]: formatScenarioDuration(time - from + start) };
  }
  return faults.map((fault) =>
    fault.when ? { ...fault, when: postpone(fault.when as ScenarioFields, 'since') } : postpone(fault, 'at'),
  );
}
