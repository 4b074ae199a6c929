import { MICRO_OP } from '../../../../src/history/transactions/model.js';
import { mergeTimeEdges, mergeTimeEdgesInCycle } from '../../merge-time-edges.js';
import type { DependencyEdge } from '../../result.js';
import { type ConstraintGraph, findConstraintPath, type OutgoingEdges } from '../constraint-graph.js';
import type { ReadsFromIndex } from '../reads-from.js';
import { CONSTRAINT_KIND } from './infer-constraints.js';

/** The edges of a graph of forced orders (weak.ts) as a proof: with the micro-operations and, for ww, what forces it. */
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

/** How t3, by the time of the read, had seen t2. */
export function explainVisibility(context: WeakExplainContext, t2: number, read: number): DependencyEdge[] {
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
  // Its own session, and not right before it.
  return [{ from: t2, to: t3, type: 'so' }];
}

/** A read of the start, by somebody who had seen a write of the key, as a cycle. */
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

/** The last write of a key by a transaction. */
export function findWriteOfKey({ log }: ReadsFromIndex, t: number, key: number): number {
  let op = log.first[t + 1]! - 1;
  while (log.micro[op] !== MICRO_OP.write || log.key[op] !== key) op--;
  return op;
}

/** The write by t of what was read. */
export function findWriteOfVersion({ log }: ReadsFromIndex, t: number, read: number): number {
  let op = log.first[t + 1]! - 1;
  while (log.micro[op] !== MICRO_OP.write || log.version[op] !== log.version[read]) op--;
  return op;
}
