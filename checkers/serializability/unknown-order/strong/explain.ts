import { mergeTimeEdges, mergeTimeEdgesInCycle } from '../../merge-time-edges.js';
import type { DependencyEdge } from '../../result.js';
import { findConstraintPath, type OutgoingEdges } from '../constraint-graph.js';
import { findWriteOfKey, findWriteOfVersion } from '../weak/explain.js';
import { CONSTRAINT_KIND } from '../weak/infer-constraints.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';

/**
 * A cycle over the points of a problem, as edges between transactions, each inferred one with what forces it: the same edge is
 * the same object wherever it is a reason.
 */
export function explainPointCycle(
  problem: OrderingProblem,
  out: OutgoingEdges,
  cycle: readonly number[],
): DependencyEdge[] {
  const { graph, index } = problem;
  const explained = new Map<number, DependencyEdge>();
  // Edges whose reasons are still to be found.
  const unjustified: { edge: DependencyEdge; edgeId: number; from: number; to: number }[] = [];
  const begin = cycle.findIndex((edge) => transactionOfPoint(problem, graph.from[edge]!) >= 0);
  const edges = mergeTimeEdgesInCycle(explain([...cycle.slice(begin), ...cycle.slice(0, begin)]), index.log);
  for (const { edge, edgeId, from, to } of unjustified) {
    // What was there before the edge.
    const path = findConstraintPath(graph, out, from, to, (other) => other < edgeId);
    edge.because = path === undefined ? [] : mergeTimeEdges(explain(path), index.log);
  }
  return edges;

  function explain(path: readonly number[]): DependencyEdge[] {
    const steps: DependencyEdge[] = [];
    for (let i = 0; i < path.length; i++) {
      const first = path[i]!;
      // Over helpers, to the next point.
      while (transactionOfPoint(problem, graph.to[path[i]!]!) < 0) i++;
      const from = transactionOfPoint(problem, graph.from[first]!);
      const to = transactionOfPoint(problem, graph.to[path[i]!]!);
      if (from !== to) steps.push(edgeOf(first, from, to));
    }
    return steps;
  }

  function edgeOf(edgeId: number, from: number, to: number): DependencyEdge {
    // Over helpers the same edge leads to several.
    const known = explained.get(edgeId);
    if (known?.to === to) return known;
    const edge = createEdge(edgeId, from, to);
    explained.set(edgeId, edge);
    return edge;
  }

  function createEdge(edgeId: number, from: number, to: number): DependencyEdge {
    const why = graph.cause[edgeId]!;
    const key = index.log.key;
    switch (graph.kind[edgeId]) {
      case CONSTRAINT_KIND.wr:
        return { from, to, type: 'wr', by: [findWriteOfVersion(index, from, why), why] };
      case CONSTRAINT_KIND.ww: {
        const by: [number, number] = [findWriteOfKey(index, from, key[why]!), findWriteOfVersion(index, to, why)];
        const edge: DependencyEdge = { from, to, type: 'ww', by, shownBy: why };
        unjustified.push({
          edge,
          edgeId,
          from: commitPoint(problem, from),
          to: beginPoint(problem, index.owner[why]!),
        });
        return edge;
      }
      case CONSTRAINT_KIND.overlap: {
        const by: [number, number] = [findWriteOfKey(index, from, why), findWriteOfKey(index, to, why)];
        const edge: DependencyEdge = { from, to, type: 'ww', by };
        unjustified.push({ edge, edgeId, from: beginPoint(problem, from), to: commitPoint(problem, to) });
        return edge;
      }
      case CONSTRAINT_KIND.rw: {
        const by: [number, number] = [why, findWriteOfKey(index, to, key[why]!)];
        const edge: DependencyEdge = { from, to, type: 'rw', by };
        if (index.log.version[why]! < 0) return edge;
        unjustified.push({
          edge,
          edgeId,
          from: commitPoint(problem, sourceOf(why, from)),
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
