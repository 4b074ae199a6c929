import { type CoarseLevel, coarsenHypergraph, contractRegions } from './coarsen.js';
import type { Hypergraph } from './hypergraph.js';
import { findInitialPartition } from './initial-partition.js';
import { betterPartition, createPartition, type VertexPartition } from './partition.js';
import { refinePartition } from './refine.js';
import { relabelParts } from './relabel.js';
import type { SearchContext } from './search-context.js';

/** The effort of a search and of each initial partitioning, as multiples of the hypergraph's size. */
const SEARCH_EFFORT = 36;
const INITIAL_EFFORT = 1;
/** A smaller hypergraph gets the effort of this size, which buys it more attempts. */
const MIN_SIZE = 20_000;
const MAX_ATTEMPTS = 6;
/** Large cuts vary little between attempts, so the search ends once an attempt changes one by less than this share. */
const CONVERGED = 0.02;
const LARGE_CUT = 1000;

/**
 * Returns a partition that is at least as good as `current`. Each attempt partitions the hypergraph from scratch, and
 * is then combined with the best partition so far.
 */
export function searchPartition(current: VertexPartition, context: SearchContext): VertexPartition {
  const { graph } = current;
  const { goal, effort } = context;
  const size = Math.max(MIN_SIZE, graph.nets.pins.length + graph.vertexCount);
  let best = improvePartition(current, context);
  const deadline = effort.spent + SEARCH_EFFORT * size;
  for (let attempt = 0; attempt < MAX_ATTEMPTS && effort.spent < deadline; attempt++) {
    const fresh = relabelParts(partitionFromScratch(graph, context, INITIAL_EFFORT * size), goal);
    // Vertices on which both partitions agree are merged, so refinement chooses between the two region by region.
    const classOf = best.partOf.map((part, v) => part * graph.partCount + fresh.partOf[v]);
    const previous = best;
    best = runVCycle(graph, betterPartition(best, fresh, goal).partOf, classOf, context);
    if (best.cut >= LARGE_CUT && Math.abs(previous.cut - best.cut) < CONVERGED * best.cut) break;
  }
  return best;
}

/** Returns a partition that is at least as good. Unlike `refinePartition`, it can move whole groups of accounts. */
export function improvePartition({ graph, partOf }: VertexPartition, context: SearchContext): VertexPartition {
  return runVCycle(graph, partOf, partOf, context);
}

/** Returns a partition that is at least as good. It moves connected regions of a part as a whole. */
export function moveRegions({ graph, partOf }: VertexPartition, context: SearchContext): VertexPartition {
  const level = contractRegions(graph, partOf);
  return createPartition(graph, toFine(level, createRefined(level.graph, toCoarse(level, partOf), context)));
}

/** Coarsens as far as possible, partitions the result, and refines the partition at each level on the way back. */
function partitionFromScratch(graph: Hypergraph, context: SearchContext, initialEffort: number): VertexPartition {
  const level = coarsenHypergraph(graph, new Int32Array(graph.vertexCount), context);
  if (level === undefined) return findInitialPartition(graph, context, initialEffort);
  return createRefined(graph, toFine(level, partitionFromScratch(level.graph, context, initialEffort)), context);
}

/** Like `partitionFromScratch`, but carries `partOf` down to the coarsest level. Each class must lie in one part. */
function runVCycle(
  graph: Hypergraph,
  partOf: Int32Array,
  classOf: Int32Array,
  context: SearchContext,
): VertexPartition {
  const level = coarsenHypergraph(graph, classOf, context);
  if (level === undefined) return createRefined(graph, partOf.slice(), context);
  const coarse = runVCycle(level.graph, toCoarse(level, partOf), toCoarse(level, classOf), context);
  return createRefined(graph, toFine(level, coarse), context);
}

function toCoarse({ graph, groupOf }: CoarseLevel, values: Int32Array): Int32Array {
  const coarseValues = new Int32Array(graph.vertexCount);
  for (let v = 0; v < values.length; v++) coarseValues[groupOf[v]] = values[v];
  return coarseValues;
}

function toFine({ groupOf }: CoarseLevel, coarse: VertexPartition): Int32Array {
  return groupOf.map((group) => coarse.partOf[group]);
}

function createRefined(graph: Hypergraph, partOf: Int32Array, context: SearchContext): VertexPartition {
  const partition = createPartition(graph, partOf);
  context.effort.spent += graph.nets.pins.length;
  refinePartition(partition, context);
  return partition;
}
