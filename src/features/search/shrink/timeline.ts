import {
  clientOperationsOf,
  ENDED_FAIL,
  ENDED_OK,
  listClientTurns,
} from '../../../../checkers/evidence/calls/operations.js';
import { runMilestonesOf } from '../../../../checkers/evidence/events/incarnations.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { faultInstancesOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import type { History } from '../../../history/history.js';
import { formatScenarioDuration, parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import type { PlannedOperation, ShrinkCandidate } from './candidate.js';
import type { FailingRun } from './candidate-tester.js';
import { withSources } from './sources.js';

/** What a failing candidate did up to its violation. Times are in ns from the start of the workload. */
export interface FailureTimeline {
  /** The candidate that ran. It supplies everything but the operations and the faults. */
  candidate: ShrinkCandidate;
  operations: readonly TimedOperation[];
  faults: readonly TimedFault[];
  /** The times of the events that prove the violation, ascending. Those after the workload are left out. */
  witnessTimes: readonly number[];
  /** The time of the violation, or the end of the workload if that is earlier. */
  end: number;
  /** What completed the violation: a result that a client got, another event, or anything after the workload. */
  endedBy: 'client' | 'event' | 'settling';
  /** How long the system took to complete its first operation, for example because it had to elect a leader. */
  warmUp: number;
}

export interface TimedOperation {
  planned: PlannedOperation;
  /** Whether the violation cites the operation. */
  isWitness: boolean;
  /** When it began and ended. Absent if it is not cited and has certainly had no effect. */
  period?: { from: number; to: number };
}

export interface TimedFault {
  entry: ScenarioFields;
  /** When the fault first began, and when it last ended. */
  from: number;
  to: number;
}

/** One activation of a fault. `begin` and `end` are indexes of events. */
export interface ActiveFault {
  /** The position among the scenario's `faults`, from 1. The faults of steps and generators follow those. */
  number: number;
  kind: string;
  /** The options with their actual targets. */
  options: ScenarioFields;
  /** The fault in the syntax of a scenario file, if a step or a generator began it. */
  entry: ScenarioFields | undefined;
  /** Whether it hit a single message, and so ended at once. */
  isStrike: boolean;
  begin: number;
  /** Undefined if the run ended first. */
  end: number | undefined;
}

/** Leaves out the operations and faults that began after the violation, or never. They cannot have caused it. */
export function readFailureTimeline(candidate: ShrinkCandidate, { log, violation }: FailingRun): FailureTimeline {
  const start = workloadStartTime(log);
  const timeOf = (row: number): number => Math.max(0, log.time[row]! - start);
  const { healed } = runMilestonesOf(log);
  const workloadEnd = healed < 0 ? log.length - 1 : healed;
  const last = Math.min(violation.events.at(-1) ?? Infinity, workloadEnd);
  const { ending, end } = clientOperationsOf(log);
  const firstSuccess = end.find((row, i) => ending[i] === ENDED_OK && row <= last);
  return {
    candidate,
    operations: readOperations(candidate.operations, log, last, new Set(violation.events), timeOf),
    faults: readFaults(candidate.faults, log, last, timeOf),
    witnessTimes: violation.events.filter((row) => row < workloadEnd).map(timeOf),
    end: timeOf(last),
    endedBy: last === workloadEnd ? 'settling' : log.kinds[log.kind[last]!]!.v === 'client' ? 'client' : 'event',
    warmUp: firstSuccess === undefined ? 0 : timeOf(firstSuccess),
  };
}

function readOperations(
  operations: readonly PlannedOperation[],
  log: History,
  last: number,
  witness: ReadonlySet<number>,
  timeOf: (row: number) => number,
): TimedOperation[] {
  const { invoke, end, ending } = clientOperationsOf(log);
  const byClient = listClientTurns(log);
  const witnessTransactions = new Set([...witness].map((row) => log.tx[row]!).filter((tx) => tx >= 0));
  return operations.flatMap((planned, position): TimedOperation[] => {
    // A client performs its operations in the order in which they are listed.
    const i = byClient.get(planned.client)?.shift()?.attempts[0];
    // A candidate needs one operation, even if the violation precedes all of them.
    if (i === undefined || invoke[i]! > last) return position === 0 ? [{ planned, isWitness: false }] : [];
    const isWitness = witness.has(invoke[i]!) || witness.has(end[i]!) || witnessTransactions.has(log.tx[invoke[i]!]!);
    if (ending[i] === ENDED_FAIL && !isWitness) return [{ planned, isWitness }];
    return [{ planned, isWitness, period: { from: timeOf(invoke[i]!), to: timeOf(end[i]! < 0 ? last : end[i]!) } }];
  });
}

function readFaults(
  faults: readonly ScenarioFields[],
  log: History,
  last: number,
  timeOf: (row: number) => number,
): TimedFault[] {
  const byNumber = Map.groupBy(readFaultPeriods(log), ({ number }) => number);
  return faults.flatMap((entry, i) => {
    const periods = byNumber.get(i + 1) ?? [];
    const first = periods[0]?.begin;
    if (first === undefined || first > last) return [];
    const lastEnd = periods.findLast(({ end }) => end !== undefined)?.end;
    return [{ entry, from: timeOf(first), to: timeOf(lastEnd ?? last) }];
  });
}

/** Returns every activation of a fault, in order. */
export function readFaultPeriods(log: History): ActiveFault[] {
  // What a power loss destroys follows from its number, which changes when a candidate declares it.
  const withStream = (entry: ScenarioFields | undefined, stream: number) =>
    entry && 'power-loss' in entry ? { stream, ...entry } : entry;
  return faultInstancesOf(log).map(({ fault, kind, options, begin, end }) => ({
    number: fault,
    kind,
    options,
    entry: withStream(log.body(begin).entry as ScenarioFields | undefined, fault),
    isStrike: begin === end,
    begin,
    end: end < log.length ? end : undefined,
  }));
}

/** Returns the time in ns from the last client event of the workload until faults were healed. */
export function measureTailNs(history: History): number {
  const { kind, kinds, time } = history;
  const healed = kind.lastIndexOf(history.kindOf('run', 'healed'));
  const last = kind.findLastIndex((eventKind, row) => row < healed && kinds[eventKind]!.v === 'client');
  return last < 0 ? 0 : time[healed]! - time[last]!;
}

/** Converts a timeline to a candidate whose faults are not healed before the violation is due. */
export function timelineToCandidate(timeline: FailureTimeline): ShrinkCandidate {
  const { candidate, end, endedBy, warmUp } = timeline;
  const operations = withSources(
    timeline.operations.map(({ planned }) => planned),
    candidate.operations,
  );
  // In another run the event may come later, by about as long as the system takes to get going.
  const untilEvent = Math.ceil((end + warmUp - (operations.at(-1)?.after ?? 0)) / 1e6) * 1e6;
  const tailNs = { client: 0, event: Math.max(0, untilEvent), settling: candidate.tailNs ?? 0 }[endedBy];
  return { ...candidate, operations, faults: timeline.faults.map(({ entry }) => entry), tailNs };
}

/** Removes the time from `from` to `to`, with everything that lies within it. What follows moves forward. */
export function removeInterval(timeline: FailureTimeline, from: number, to: number): FailureTimeline {
  // Whole milliseconds keep the times of faults readable.
  const length = Math.floor((to - from) / 1e6) * 1e6;
  if (length <= 0) return timeline;
  const start = Math.floor(from / 1e6) * 1e6;
  const move = (time: number): number => (time <= start ? time : Math.max(start, time - length));
  const isWithin = (first: number, last: number): boolean => first >= start && last < start + length;
  return {
    ...timeline,
    operations: timeline.operations
      .filter(({ planned: { after } }) => !isWithin(after, after))
      .map(({ planned, isWitness }) => ({ planned: { ...planned, after: move(planned.after) }, isWitness })),
    faults: timeline.faults.filter((fault) => !isWithin(fault.from, fault.to)).map((fault) => moveFault(fault, move)),
    witnessTimes: timeline.witnessTimes.map(move),
    end: move(timeline.end),
  };
}

function moveFault({ entry, from, to }: TimedFault, move: (time: number) => number): TimedFault {
  const moved: Record<string, unknown> = { ...entry };
  const [at, lasts] = [entry.at, entry.for].map((text) => parseDuration(text));
  const when = entry.when as { nth?: number; since?: string } | undefined;
  if (at !== undefined) {
    moved.at = formatScenarioDuration(move(at));
    if (lasts !== undefined) moved.for = formatScenarioDuration(Math.max(1, move(at + lasts) - move(at)));
  } else if (when?.since !== undefined) {
    moved.when = { ...when, since: formatScenarioDuration(move(parseDuration(when.since)!)) };
  } else if (when?.nth !== undefined && from > 0) {
    // This assumes that the matches are spread evenly over time.
    moved.when = { ...when, nth: Math.max(1, Math.ceil((when.nth * move(from)) / from)) };
  }
  return { entry: moved, from: move(from), to: move(to) };
}
