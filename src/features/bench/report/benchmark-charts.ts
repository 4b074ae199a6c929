import { createLinearScale, createLogScale } from '../../../report/html/chart-scale.js';
import { type ChartLine, createTimeAxis, renderTimeChart } from '../../../report/html/time-chart.js';

/** The operations that ended in one interval. The latencies are null if there were none. */
interface ChartInterval {
  startMs: number;
  endMs: number;
  ok: number;
  failed: number;
  p50Ms: number | null;
  p99Ms: number | null;
  maxMs: number | null;
}

export interface BenchmarkChartOptions {
  /** The rate of a paced workload. */
  targetTps?: number | null;
  /** Defaults to the start of the first interval, for a series that leaves the warm-up out. */
  warmupEndMs?: number;
  /** When accounts were migrated. */
  resharding?: { startMs: number; endMs: number };
}

/** Renders throughput and latency over time as a section of a report page. Times count from the workload's start. */
export function renderBenchmarkCharts(
  series: readonly ChartInterval[],
  faults: readonly { label: string; startMs: number; endMs?: number }[],
  { targetTps = null, warmupEndMs = series[0]?.startMs ?? 0, resharding }: BenchmarkChartOptions = {},
): string {
  const heading = '<section><h2>Throughput and latency over time</h2>';
  const intervals = series.filter(({ startMs, endMs }) => endMs > startMs);
  const endMs = intervals.at(-1)?.endMs;
  if (endMs === undefined) return `${heading}<p>No operations were measured.</p></section>`;

  const line = (label: string, style: string, read: (interval: ChartInterval) => number | null): ChartLine => ({
    label,
    style,
    steps: intervals.map((interval) => ({ start: interval.startMs, end: interval.endMs, value: read(interval) })),
  });
  const perSecond = (key: 'ok' | 'failed') => (one: ChartInterval) => (one[key] * 1000) / (one.endMs - one.startMs);
  const throughput = [line('successful', 'ok', perSecond('ok'))];
  if (intervals.some(({ failed }) => failed > 0)) throughput.push(line('failed', 'failed', perSecond('failed')));
  if (targetTps !== null)
    throughput.push(line(`target (${targetTps.toLocaleString('en-US')}/s)`, 'target', () => targetTps));
  const latency = [
    line('max', 'max', ({ maxMs }) => maxMs),
    line('p99', 'p99', ({ p99Ms }) => p99Ms),
    line('p50', 'p50', ({ p50Ms }) => p50Ms),
  ];
  const bands = [
    ...(warmupEndMs > 0 ? [{ label: 'warm-up (not measured)', style: 'warmup', startMs: 0, endMs: warmupEndMs }] : []),
    ...(resharding
      ? [{ label: 'migration', style: 'migration', startMs: resharding.startMs, endMs: resharding.endMs }]
      : []),
    ...faults.filter(({ startMs }) => startMs <= endMs).map((fault) => ({ ...fault, style: 'fault' })),
  ].map(({ label, style, startMs, endMs: end }) => ({ label, style, start: startMs, end }));
  const axis = createTimeAxis('time since the workload started', endMs);
  const maxRate = valuesOf(throughput).reduce((a, b) => Math.max(a, b));

  return [
    heading,
    '<p class="rule">Each operation counts in the interval in which it ended. A gap in latency means that none ended.</p>',
    renderTimeChart({
      title: 'Throughput',
      valueLabel: 'operations per second',
      scale: createLinearScale(maxRate),
      axis,
      lines: throughput,
      bands,
    }),
    renderTimeChart({
      title: 'Latency',
      valueLabel: 'ms (log scale)',
      scale: createLogScale(valuesOf(latency)),
      axis,
      lines: latency,
      bands,
    }),
    '</section>',
  ].join('\n');
}

function valuesOf(lines: readonly ChartLine[]): number[] {
  return lines.flatMap(({ steps }) => steps.flatMap(({ value }) => value ?? []));
}
