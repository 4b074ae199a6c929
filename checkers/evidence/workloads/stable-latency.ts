import type { History } from '../../../src/history/history.js';
import { findFinalPhase } from './final-phase.js';
import { workloadOf } from './objects.js';
import { indexElements } from './set-elements.js';

/**
 * Returns Maelstrom's stable latency of each stable element, in whole ms: the time from when the element was first
 * acknowledged or read until the last read that lacks it began. An element is stable if the read that began last has it,
 * and so does every final read. Any other is lost.
 * Returns undefined if the history has no set, or no clock. Takes time linear in the total size of the reads.
 */
export function stableLatencies(history: History): number[] | undefined {
  const sets = workloadOf(history, 'set');
  if (sets === undefined) return undefined;
  const recordedClock = history.header.host === 'import' ? undefined : (event: number) => history.time[event] / 1e9;
  const secondsAt = sets[0]?.log.secondsAt ?? recordedClock;
  if (secondsAt === undefined) return undefined;
  return sets.flatMap((set) => {
    const { log, operations } = set;
    const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
    const { byValue } = indexElements(operations, log.isPreloaded);
    // The elements that all reads after the current one have. No read lacks those that remain.
    let present = [...new Set(reads.at(-1)?.elements)].filter((value) => byValue.get(value)!.proof !== undefined);
    // Without time to converge, a final read that lacks an element is merely stale.
    const final = findFinalPhase(history, set);
    for (const read of final.hadTime === 'no' ? [] : final.reads) {
      const elements = new Set(read.elements);
      present = present.filter((one) => elements.has(one));
    }
    const latencies: number[] = [];
    for (const read of reads.toReversed()) {
      const elements = new Set(read.elements);
      for (const value of present.filter((one) => !elements.has(one))) {
        const seconds = secondsAt(read.invoke) - secondsAt(byValue.get(value)!.proof!.end);
        // Rounding to microseconds first keeps 0.3 - 0.1 from becoming 199 ms.
        latencies.push(Math.max(0, Math.floor(Math.round(seconds * 1e6) / 1000)));
      }
      present = present.filter((one) => elements.has(one));
    }
    return [...latencies, ...present.map(() => 0)];
  });
}
