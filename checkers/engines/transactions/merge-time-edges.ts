import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import type { DependencyEdge } from './result.js';

/**
 * Merges consecutive session and real-time edges of a path.
 *
 *     a -so-> b -so-> c     becomes     a -so-> c
 *     a -so-> b -rt-> c     becomes     a -rt-> c, because a completed before c was invoked
 */
export function mergeTimeEdges(path: readonly DependencyEdge[], log: Transactions): DependencyEdge[] {
  const merged: DependencyEdge[] = [];
  for (const edge of path) {
    const last = merged.at(-1);
    const type = last && mergedType(last, edge, log);
    if (type === undefined) merged.push(edge);
    else merged[merged.length - 1] = { from: last!.from, to: edge.to, type };
  }
  return merged;
}

/** Like mergeTimeEdges, but also merges the last edge of a cycle with the first. */
export function mergeTimeEdgesInCycle(cycle: readonly DependencyEdge[], log: Transactions): DependencyEdge[] {
  const begin = cycle.findIndex((edge, i) => !(isTimeEdge(edge) && isTimeEdge(cycle.at(i - 1)!)));
  return mergeTimeEdges([...cycle.slice(begin), ...cycle.slice(0, begin)], log);
}

function mergedType(
  first: DependencyEdge,
  next: DependencyEdge,
  { outcome, completed, invoked }: Transactions,
): DependencyEdge['type'] | undefined {
  if (!isTimeEdge(first) || !isTimeEdge(next)) return undefined;
  if (first.type === 'so' && next.type === 'so') return 'so';
  const ended = outcome[first.from] === TX_OUTCOME.ok ? completed[first.from]! : -1;
  return ended >= 0 && ended < invoked[next.to]! ? 'rt' : undefined;
}

function isTimeEdge({ type }: DependencyEdge): boolean {
  return type === 'so' || type === 'rt';
}
