import type { History } from '../../../src/history/history.js';
import { rowsOfKind } from './event-index.js';

/** The workload starts when the last node becomes ready, or after `given`. */
export function workloadStartTime(history: History): number {
  const [given] = rowsOfKind(history, 'run', 'given');
  if (given !== undefined) return history.time[given]!;
  const ready = history.kindOf('run', 'ready');
  const nodes = new Set<string>();
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== ready) continue;
    nodes.add(history.processes[history.process[row]!]!.participant);
    if (nodes.size === history.header.nodes.length) return history.time[row]!;
  }
  return 0;
}
