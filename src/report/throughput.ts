import type { History } from '../history/history.js';
import { formatThousands } from '../support/text/pluralize.js';
import { countNeverStarted, findMeasuredPeriod, measuredOperations, recordedWorkload } from './measured-operations.js';

export interface Throughput {
  /** Successful operations per second. */
  tps: number;
  /** The rate of a paced workload, or null for a closed loop. */
  targetTps: number | null;
}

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

/** A throughput below this share of the target misses it. The last operation's latency can cost a little. */
const TARGET_MET = 0.98;

export function formatThroughput({ tps, targetTps }: Throughput): string {
  if (targetTps === null) return `${formatRate(tps)}, with no rate limit`;
  const share = `${((100 * tps) / targetTps).toFixed(1)}% of the target of ${formatRate(targetTps)}`;
  return `${formatRate(tps)}, ${share}${tps < TARGET_MET * targetTps ? ' (missed)' : ''}`;
}

/** Formats operations per second: `7.5 tps`, `1,204 tps`. */
export function formatRate(tps: number): string {
  return `${tps < 100 ? Number(tps.toPrecision(3)) : formatThousands(Math.round(tps))} tps`;
}
