import type { MeasuredOperation } from '../../../report/measured-operations.js';

export type TimedOutcome = Pick<MeasuredOperation, 'start' | 'end' | 'outcome'>;

/** How operations behave when nothing disturbs them. */
export interface OperationBaseline {
  /** An operation that takes longer is disturbed. */
  limitNs: number;
  /** The share of operations that fail without a fault, as some transfers do under contention. */
  failureShare: number;
}

/** The fewest successful operations before the first fault that can show what is normal. */
const MIN_BASELINE = 20;
const MAX_WINDOWS = 10;
const MIN_WINDOW_SIZE = 10;
const LIMIT_FACTOR = 3;

/** Returns undefined if too few operations succeeded before the first fault. `operations` are ordered by their end. */
export function learnBaseline(operations: Iterable<TimedOutcome>, firstFault: number): OperationBaseline | undefined {
  const before: number[] = [];
  const after: number[] = [];
  const failures: number[] = [];
  for (const { start, end, outcome } of operations) {
    if (end < firstFault) failures.push(outcome === 'fail' ? 1 : 0);
    if (outcome === 'ok') (end < firstFault ? before : after).push(end - start);
  }
  if (before.length < MIN_BASELINE) return undefined;
  const p99 = (latencies: number[]): number => quantile(latencies, 0.99);
  // The first election can delay everything before an early fault, so later operations may lower the limit.
  const later = after.length < MIN_BASELINE ? Infinity : calmLevel(after, p99);
  return {
    limitNs: LIMIT_FACTOR * Math.min(calmLevel(before, p99), later),
    failureShare: calmLevel(failures, (window) => window.reduce((sum, one) => sum + one) / window.length),
  };
}

/** Measures consecutive windows and returns the lower quartile, which a stall in most of the windows does not raise. */
function calmLevel(values: readonly number[], measure: (window: number[]) => number): number {
  const count = Math.min(MAX_WINDOWS, Math.floor(values.length / MIN_WINDOW_SIZE));
  const edge = (nth: number): number => Math.floor((values.length * nth) / count);
  const levels = Array.from({ length: count }, (_, nth) => measure(values.slice(edge(nth), edge(nth + 1))));
  return quantile(levels, 0.25);
}

function quantile(values: readonly number[], share: number): number {
  return Float64Array.from(values).sort()[Math.ceil(share * values.length) - 1]!;
}

/** The number of recent operations in which failures are counted. */
const RECENT = 20;

/** Returns a test for disturbed operations. It must be given every operation, in the order in which they ended. */
export function createDisturbanceTest({
  limitNs,
  failureShare,
}: OperationBaseline): (operation: TimedOutcome) => boolean {
  // Four standard deviations above the usual number. Nothing but failures is an outage at any share.
  const usual = RECENT * failureShare;
  const tolerated = Math.min(RECENT - 1, Math.ceil(usual + 4 * Math.sqrt(usual * (1 - failureShare))));
  const recent: TimedOutcome['outcome'][] = [];
  return ({ start, end, outcome }) => {
    if (recent.push(outcome) > RECENT) recent.shift();
    if (end - start > limitNs) return true;
    return outcome === 'fail' ? recent.filter((one) => one === 'fail').length > tolerated : outcome !== 'ok';
  };
}
