import type { History } from '../../../history/history.js';
import type { BenchmarkFigures } from './figures.js';
import { countNeverStarted, findMeasuredPeriod, measuredOperations, recordedWorkload } from './operations.js';

export type Throughput = Pick<BenchmarkFigures, 'tps' | 'targetTps'>;

/** Returns the throughput of a workload with a rate, or undefined for any other history. It needs no histograms. */
export function measurePacedThroughput(history: History): Throughput | undefined {
  const targetTps = recordedRate(history);
  if (targetTps === null) return undefined;
  const period = findMeasuredPeriod(history);
  let transactions = countNeverStarted(history, period);
  let ok = 0;
  for (const { outcome } of measuredOperations(history, period)) {
    transactions++;
    if (outcome === 'ok') ok++;
  }
  return { tps: perSecond(ok, measuredDuration(period.end - period.start, transactions, targetTps)), targetTps };
}

export function recordedRate(history: History): number | null {
  const { rate } = recordedWorkload(history);
  return typeof rate === 'number' ? rate : null;
}

/** N paced operations take up N intervals, although the workload ends as soon as the last one returns. In ns. */
export function measuredDuration(elapsedNs: number, transactions: number, targetTps: number | null): number {
  return targetTps ? Math.max(elapsedNs, (transactions * 1e9) / targetTps) : elapsedNs;
}

export function perSecond(count: number, durationNs: number): number {
  return durationNs > 0 ? (count * 1e9) / durationNs : 0;
}
