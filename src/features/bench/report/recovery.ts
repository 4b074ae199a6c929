import { isFaultGenerator } from '../../../history/fault-kinds.js';
import type { History } from '../../../history/history.js';
import { type MeasuredPeriod, measuredOperations } from '../../../report/measured-operations.js';
import { findFirstIndex } from '../../../support/numbers.js';
import { createDisturbanceTest, learnBaseline, type TimedOutcome } from './baseline.js';
import type { FaultRecovery } from './figures.js';

interface Span {
  start: number;
  end: number;
}

interface RecordedFault {
  label: string;
  start: number;
  /** Absent if the fault hit a single message, or lasted until the end of the workload. */
  end?: number;
  isLasting: boolean;
}

/** Disturbed operations that are closer together than this belong to one disruption. */
const CALM_NS = 250e6;

/** Measures how long each fault of a history disturbed the clients. */
export function measureRecoveries(history: History, period: MeasuredPeriod): FaultRecovery[] {
  return computeRecoveries(findFaults(history, period), () => measuredOperations(history, period), period);
}

/**
 * A disruption belongs to a fault if it overlaps the fault or begins right after it. `operations` is called twice, and
 * must yield the operations in the order in which they ended.
 */
export function computeRecoveries(
  faults: readonly RecordedFault[],
  operations: () => Iterable<TimedOutcome>,
  period: Pick<MeasuredPeriod, 'origin' | 'end'>,
): FaultRecovery[] {
  if (faults.length === 0) return [];
  const baseline = learnBaseline(operations(), faults[0]!.start);
  // Without a baseline, no operation is known to be normal.
  const isDisturbed = baseline === undefined ? () => true : createDisturbanceTest(baseline);
  const disruptions: Span[] = [];
  let lastNormalEnd = -Infinity;
  for (const operation of operations()) {
    if (!isDisturbed(operation)) {
      if (operation.outcome === 'ok') lastNormalEnd = operation.end;
      continue;
    }
    let { start } = operation;
    while (disruptions.length > 0 && disruptions.at(-1)!.end + CALM_NS >= start)
      start = Math.min(start, disruptions.pop()!.start);
    disruptions.push({ start, end: operation.end });
  }
  const toMs = (time: number): number => (time - period.origin) / 1e6;
  return faults.map(({ label, start, end, isLasting }) => {
    const last = lastStartedBy(disruptions, (end ?? start) + CALM_NS);
    const normalFrom = Math.max(start, last?.end ?? start);
    // An outage for the whole of so short a fault would stay below the limit.
    const isTooShort =
      normalFrom === start && end !== undefined && baseline !== undefined && end - start <= baseline.limitNs;
    const isUnknown = baseline === undefined || isTooShort;
    return {
      label,
      startMs: toMs(start),
      ...(isLasting && { endMs: toMs(end ?? period.end) }),
      recoveryMs: !isUnknown && lastNormalEnd > normalFrom ? (normalFrom - start) / 1e6 : null,
      ...(baseline !== undefined && { latencyLimitMs: baseline.limitNs / 1e6 }),
      ...(isUnknown && {
        unknown: isTooShort
          ? 'the fault was shorter than the latency limit'
          : 'too few operations succeeded before the first fault to form a baseline',
      }),
    };
  });
}

/** Finds the last of the ordered spans that starts at or before `time`, by binary search. */
function lastStartedBy(spans: readonly Span[], time: number): Span | undefined {
  return spans[findFirstIndex(spans.length, (i) => spans[i]!.start > time) - 1];
}

/** Returns the faults in the order in which they began, except those that were over before the warm-up ended. */
function findFaults(history: History, period: MeasuredPeriod): RecordedFault[] {
  const faults: RecordedFault[] = [];
  const active = new Map<number, RecordedFault>();
  for (let row = 0; row < history.length && history.time[row]! <= period.end; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v !== 'fault' || k === 'missed') continue;
    const time = history.time[row]!;
    const number = history.seq[row]!;
    if (k === 'end') {
      const fault = active.get(number);
      if (fault !== undefined && time < period.end) fault.end = time;
      continue;
    }
    const { name, options } = history.body(row) as { name?: string; options?: { nodes?: unknown } };
    // The faults that `random` generates have their own events.
    if (isFaultGenerator(name) || (k === 'strike' && time < period.start)) continue;
    const targets = Array.isArray(options?.nodes) ? ` ${options.nodes.join(', ')}` : '';
    faults.push({ label: `${name}${targets}`, start: time, isLasting: k === 'begin' });
    if (k === 'begin') active.set(number, faults.at(-1)!);
  }
  return faults.filter(({ end = Infinity }) => end >= period.start);
}
