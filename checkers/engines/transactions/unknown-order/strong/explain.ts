import { mergeTimeEdges, mergeTimeEdgesInCycle } from '../../merge-time-edges.js';
import type { DependencyEdge } from '../../result.js';
import { CONSTRAINT_KIND, findConstraintPath, type OutgoingEdges } from '../constraint-graph.js';
import { findWriteOfKey, findWriteOfVersion } from '../reads-from.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';

/**
 * Converts a cycle of points to edges between transactions, and attaches to each inferred edge the path that forces it.
 * An edge that appears in several justifications is the same object in all of them.
 */
export function explainPointCycle(
  problem: OrderingProblem,
  out: OutgoingEdges,
  cycle: readonly number[],
): DependencyEdge[] {
  const { graph, index } = problem;
  const explained = new Map<number, DependencyEdge>();
  // Edges that still need a justification.
  const unjustified: { edge: DependencyEdge; edgeId: number; from: number; to: number }[] = [];
  const begin = cycle.findIndex((edge) => transactionOfPoint(problem, graph.from[edge]!) >= 0);
  const edges = mergeTimeEdgesInCycle(explain([...cycle.slice(begin), ...cycle.slice(0, begin)]), index.log);
  for (const { edge, edgeId, from, to } of unjustified) {
    // Only edges that were added earlier may justify this one.
    const path = findConstraintPath(graph, out, from, to, (other) => other < edgeId);
    edge.because = path === undefined ? [] : mergeTimeEdges(explain(path), index.log);
  }
  return edges;

  function explain(path: readonly number[]): DependencyEdge[] {
    const steps: DependencyEdge[] = [];
    for (let i = 0; i < path.length; i++) {
      const first = path[i]!;
      // Skip over helpers to the next point.
      while (transactionOfPoint(problem, graph.to[path[i]!]!) < 0) i++;
      const from = transactionOfPoint(problem, graph.from[first]!);
      const to = transactionOfPoint(problem, graph.to[path[i]!]!);
      if (from !== to) steps.push(edgeOf(first, from, to));
    }
    return steps;
  }

  function edgeOf(edgeId: number, from: number, to: number): DependencyEdge {
    // Through helpers, one constraint can lead to several transactions.
    const known = explained.get(edgeId);
    if (known?.to === to) return known;
    const edge = createEdge(edgeId, from, to);
    explained.set(edgeId, edge);
    return edge;
  }

  function createEdge(edgeId: number, from: number, to: number): DependencyEdge {
    const cause = graph.cause[edgeId]!;
    const key = index.log.key;
    switch (graph.kind[edgeId]) {
      case CONSTRAINT_KIND.wr:
        return { from, to, type: 'wr', by: [findWriteOfVersion(index, from, cause), cause] };
      case CONSTRAINT_KIND.ww: {
        const by: [number, number] = [findWriteOfKey(index, from, key[cause]!), findWriteOfVersion(index, to, cause)];
        const edge: DependencyEdge = { from, to, type: 'ww', by, shownBy: cause };
        unjustified.push({
          edge,
          edgeId,
          from: commitPoint(problem, from),
          to: beginPoint(problem, index.owner[cause]!),
        });
        return edge;
      }
      case CONSTRAINT_KIND.overlap: {
        const by: [number, number] = [findWriteOfKey(index, from, cause), findWriteOfKey(index, to, cause)];
        const edge: DependencyEdge = { from, to, type: 'ww', by };
        unjustified.push({ edge, edgeId, from: beginPoint(problem, from), to: commitPoint(problem, to) });
        return edge;
      }
      case CONSTRAINT_KIND.rw: {
        const by: [number, number] = [cause, findWriteOfKey(index, to, key[cause]!)];
        const edge: DependencyEdge = { from, to, type: 'rw', by };
        if (index.log.version[cause]! < 0) return edge;
        unjustified.push({
          edge,
          edgeId,
          from: commitPoint(problem, sourceOf(cause, from)),
          to: commitPoint(problem, to),
        });
        return edge;
      }
      case CONSTRAINT_KIND.rt:
        return { from, to, type: 'rt' };
      default:
        return { from, to, type: 'so' };
    }
  }

  function sourceOf(read: number, reader: number): number {
    const { readFirst, readOp, readFrom } = index;
    for (let r = readFirst[reader]!; r < readFirst[reader + 1]!; r++) if (readOp[r] === read) return readFrom[r]!;
    return -1;
  }
}
