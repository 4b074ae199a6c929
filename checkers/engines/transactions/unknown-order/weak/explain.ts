import { mergeTimeEdges, mergeTimeEdgesInCycle } from '../../merge-time-edges.js';
import type { DependencyEdge } from '../../result.js';
import { CONSTRAINT_KIND, type ConstraintGraph, findConstraintPath, type OutgoingEdges } from '../constraint-graph.js';
import type { ReadsFromIndex } from '../reads-from.js';
import { findWriteOfKey, findWriteOfVersion } from '../reads-from.js';

/** What is needed to convert constraint edges to dependency edges with their micro-operations and justifications. */
export interface WeakExplainContext {
  graph: ConstraintGraph;
  out: OutgoingEdges;
  index: ReadsFromIndex;
  family: 'read-committed' | 'read-atomic' | 'causal';
}

export function explainWeakCycle(context: WeakExplainContext, cycle: readonly number[]): DependencyEdge[] {
  return mergeTimeEdgesInCycle(
    cycle.map((edge) => explainEdge(context, edge)),
    context.index.log,
  );
}

/** Returns the path that makes t2 visible to `read`. */
function explainVisibility(context: WeakExplainContext, t2: number, read: number): DependencyEdge[] {
  const { graph, out, index, family } = context;
  const t3 = index.owner[read]!;
  const path = findConstraintPath(graph, out, t2, t3, (edge) => {
    if (graph.kind[edge] === CONSTRAINT_KIND.ww) return false;
    if (family === 'causal') return true;
    return (
      graph.to[edge] === t3 &&
      (family === 'read-atomic' || (graph.kind[edge] === CONSTRAINT_KIND.wr && graph.cause[edge]! < read))
    );
  });
  if (path !== undefined)
    return mergeTimeEdges(
      path.map((edge) => explainEdge(context, edge)),
      index.log,
    );
  // t2 is earlier in the reader's session, but is not its direct predecessor.
  return [{ from: t2, to: t3, type: 'so' }];
}

/** Builds the cycle for a read of the initial state by a transaction to which a writer of the key was visible. */
export function explainStaleInitialRead(context: WeakExplainContext, read: number, writer: number): DependencyEdge[] {
  const { index } = context;
  const key = index.log.key[read]!;
  const back: DependencyEdge = {
    from: index.owner[read]!,
    to: writer,
    type: 'rw',
    by: [read, findWriteOfKey(index, writer, key)],
  };
  return [...explainVisibility(context, writer, read), back];
}

function explainEdge(context: WeakExplainContext, edge: number): DependencyEdge {
  const { graph, index } = context;
  const from = graph.from[edge]!;
  const to = graph.to[edge]!;
  const read = graph.cause[edge]!;
  switch (graph.kind[edge]) {
    case CONSTRAINT_KIND.wr:
      return { from, to, type: 'wr', by: [findWriteOfVersion(index, from, read), read] };
    case CONSTRAINT_KIND.ww: {
      const key = index.log.key[read]!;
      const by: [number, number] = [findWriteOfKey(index, from, key), findWriteOfVersion(index, to, read)];
      return { from, to, type: 'ww', by, shownBy: read, because: explainVisibility(context, from, read) };
    }
    default:
      return { from, to, type: 'so' };
  }
}
