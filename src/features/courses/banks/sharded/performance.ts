import { ADMIN_CLIENT, type EventLine, HARNESS } from '../../../../history/event.js';
import { computeNodeCounters } from '../../counters/node-counters.js';
import { formatNodeCounters } from '../../counters/table.js';
import type { RecordedEvents } from '../../course/assignment.js';

/** Formats the counters of every node so far, under the names that the assignment gives the nodes. */
export function formatCountersPerNode(
  { history, length }: RecordedEvents,
  displayName: (node: string) => string,
): string[] {
  const counters = computeNodeCounters(history, length).map((one) => ({ ...one, node: displayName(one.node) }));
  return formatNodeCounters(counters).map((line) => `  ${line}`.trimEnd());
}

/** Measures client latency, and throughput over the time in which at least one operation was in flight. */
export function createPerformanceMeter() {
  /** When each client invoked its current operation. */
  const invokedAt = new Map<string, number>();
  /** In ns. */
  const latencies: number[] = [];
  let okCount = 0;
  /** The total time with an operation in flight, and the start of the current such period. */
  let busyNs = 0;
  let busySince = 0;

  return {
    observe({ v, k, node }: EventLine, time: number): void {
      if (v !== 'client' || node === HARNESS || node === ADMIN_CLIENT) return;
      if (k === 'invoke') {
        if (invokedAt.size === 0) busySince = time;
        invokedAt.set(node!, time);
        return;
      }
      if (k === 'ok') okCount++;
      latencies.push(time - invokedAt.get(node!)!);
      invokedAt.delete(node!);
      if (invokedAt.size === 0) busyNs += time - busySince;
    },
    lines(): string[] {
      if (latencies.length === 0) return ['  (no operations)'];
      const sorted = latencies.toSorted((a, b) => a - b);
      const ms = (ns: number) => `${(ns / 1e6).toFixed(2)} ms`;
      const percentile = (fraction: number) =>
        ms(sorted[Math.min(sorted.length - 1, Math.floor(fraction * sorted.length))]!);
      const seconds = Math.max(busyNs, 1) / 1e9;
      return [
        `  Throughput: ${(latencies.length / seconds).toFixed(1)} transactions/s`,
        `  Latency: average ${ms(sorted.reduce((sum, latency) => sum + latency, 0) / sorted.length)}, p50 ${percentile(0.5)}, p99 ${percentile(0.99)}`,
        `  Total: ${latencies.length} in ${seconds.toFixed(3)} s, ${okCount} answered`,
      ];
    },
  };
}
