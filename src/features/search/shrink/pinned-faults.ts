import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { isRequestPattern } from '../../../../checkers/evidence/faults/futile-faults.js';
import { faultKindOfEntry } from '../../../history/fault-kinds.js';
import type { History } from '../../../history/history.js';
import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { streamOfActivation } from '../../../system/faults/fault.js';
import { FAULTS } from '../../../system/faults/registry.js';
import { readFaultPeriods, type TimedFault } from './timeline.js';

/** The options of a fault that name its targets. */
interface BoundTargets {
  nodes?: string[];
  clients?: unknown;
  form?: { groups?: string[][]; oneWay?: boolean };
}

/**
 * Returns each fault that began, with its actual time and targets in place of triggers and roles. It then does the same
 * when the faults before it are removed. One that waits for a decoded request keeps its trigger, because no time is exact enough.
 */
export function pinFaults(declared: readonly ScenarioFields[], log: History): TimedFault[] {
  const start = workloadStartTime(log);
  return readFaultPeriods(log).flatMap((period, i, periods) => {
    const { number, kind, options, isStrike, begin, end = log.length - 1, entry = declared[number - 1] } = period;
    if (entry === undefined || isStrike || FAULTS[kind]!.generator !== undefined) return [];
    const { aims } = faultKindOfEntry(entry) ?? {};
    const key = aims === 'on' ? aims : kind;
    const { when, ...untriggered } = entry;
    const pinned = isRequestPattern(log, Object(when))
      ? entry
      : { ...untriggered, ...(aims !== 'group' && { [key]: pinTargets(kind, entry[key], options) }) };
    // The `end` event also waits for the cluster to recover.
    const length = Math.min(log.time[end]! - log.time[begin]!, parseDuration(entry.for) ?? Infinity);
    const from = log.time[begin]! - start;
    const earlier = periods.slice(0, i).filter((other) => other.number === number).length;
    const damage = kind === 'power-loss' && { stream: streamOfActivation(Number(entry.stream ?? number), earlier) };
    return [timeFault({ ...pinned, ...damage }, from, from + length)];
  });
}

/** Gives a fault a period, which is widened to whole milliseconds. */
export function timeFault(entry: ScenarioFields, begin: number, end: number): TimedFault {
  const { at: _at, for: _for, when, until: _until, ...rest } = entry;
  const from = Math.max(0, Math.floor(begin / 1e6) * 1e6);
  const to = Math.max(from + 1e6, Math.ceil(end / 1e6) * 1e6);
  const hasLength = entry.for !== undefined || !faultKindOfEntry(entry)?.endsByItself;
  const length = hasLength && { for: formatScenarioDuration(to - from) };
  return { entry: { ...formatStart(Object(when), from), ...length, ...rest }, from, to };
}

/** With fewer operations before it, a request may come this many ns earlier. */
const REQUEST_SLACK = 300e6;

function formatStart({ since: _since, ...when }: ScenarioFields, time: number): ScenarioFields {
  if (when.message === undefined) return { at: formatScenarioDuration(time) };
  const since = time - REQUEST_SLACK - (parseDuration(when.after) ?? 0);
  return { when: { ...when, nth: 1, ...(since > 0 && { since: formatScenarioDuration(since) }) } };
}

function pinTargets(name: string, written: unknown, { nodes, clients, form }: BoundTargets): unknown {
  if (name === 'skew') return { ...(written as object), node: nodes![0] };
  if (form?.groups === undefined) return clients === undefined ? (nodes ?? written) : written;
  if (form.oneWay) return { oneWay: form.groups };
  const [side] = form.groups;
  const isIsolated = clients === true || 'isolate' in (written as object);
  return isIsolated ? { isolate: side!.length === 1 ? side![0] : side } : form.groups;
}
