import { type EventLine, HARNESS } from '../../../history/event.js';

/** How fast clients were served, as they saw it, in the time in which any of them was waiting. */
export function createPerformanceMeter() {
  /** By client, when it asked. */
  const invokedAt = new Map<string, number>();
  /** In ns. */
  const latencies: number[] = [];
  let okCount = 0;
  /** ns in which somebody was waiting for an answer, and since when somebody is. */
  let busyNs = 0;
  let busySince = 0;

  return {
    observe({ v, k, node }: EventLine, time: number): void {
      if (v !== 'client' || node === HARNESS) return;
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
      if (latencies.length === 0) return ['  nobody has asked for anything'];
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
