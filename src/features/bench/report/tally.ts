import { build } from 'hdr-histogram-js';
import type { MeasuredOperation } from '../../../report/measured-operations.js';
import type { OperationFigures } from './figures.js';

/** Counts operations and summarizes their latencies, in memory that does not depend on their number. */
export interface OperationTally {
  add(operation: MeasuredOperation): void;
  figures(): OperationFigures;
}

/** The mean, minimum and maximum are exact. Percentiles are nearest-rank, with three significant digits. */
export function createOperationTally(): OperationTally {
  const histogram = build({ numberOfSignificantValueDigits: 3 });
  let count = 0;
  let ok = 0;
  let sum = 0;
  let min = Infinity;
  let max = 0;
  const toMs = (ns: number): number | null => (count === 0 ? null : Math.round(ns) / 1e6);
  // The histogram returns the upper edge of a bucket, which can exceed every recorded value.
  const percentile = (rank: number) => toMs(Math.min(histogram.getValueAtPercentile(rank), max));
  return {
    add({ start, end, outcome }) {
      const latency = Math.max(0, Math.round(end - start));
      histogram.recordValue(latency);
      count++;
      if (outcome === 'ok') ok++;
      sum += latency;
      min = Math.min(min, latency);
      max = Math.max(max, latency);
    },
    figures: () => ({
      transactions: count,
      ok,
      failed: count - ok,
      latencyMs: {
        mean: toMs(sum / count),
        min: toMs(min),
        max: toMs(max),
        p50: percentile(50),
        p95: percentile(95),
        p99: percentile(99),
        p999: percentile(99.9),
      },
    }),
  };
}
