import { createGainBuckets, queueVertex, topVertex, unqueueVertex } from './gain-buckets.js';
import type { Hypergraph } from './hypergraph.js';
import { betterPartition, createPartition, moveVertex, type VertexPartition } from './partition.js';
import { refinePartition } from './refine.js';
import { relabelParts } from './relabel.js';
import { type SearchContext, shuffledVertices } from './search-context.js';

const MAX_INITIAL_ATTEMPTS = 12;

/** Partitions the coarsest hypergraph: the best of several refined attempts, as many as `effort` allows. */
export function findInitialPartition(graph: Hypergraph, context: SearchContext, effort: number): VertexPartition {
  const deadline = context.effort.spent + effort;
  const attempt = () => {
    const partition = relabelParts(growParts(graph, context), context.goal);
    refinePartition(partition, context);
    return partition;
  };
  let best = attempt();
  for (let n = 1; n < MAX_INITIAL_ATTEMPTS && context.effort.spent < deadline; n++)
    best = betterPartition(best, attempt(), context.goal);
  return relabelParts(best, context.goal);
}

/**
 * Greedy growing. All vertices start in one part. Each other part starts from a random vertex, and takes the neighbor
 * that is most strongly attached to it until it is full enough.
 */
function growParts(graph: Hypergraph, context: SearchContext): VertexPartition {
  const { vertexCount, partCount, vertexWeight, incidenceStart, incidentNet, nets } = graph;
  const { maxLoad } = context.goal;
  const [rest, ...growing] = shuffledVertices(partCount, context);
  const partition = createPartition(graph, new Int32Array(vertexCount).fill(rest));
  const { partOf, load, affinity } = partition;
  const evenShare = load[rest] / maxLoad.reduce((sum, max) => sum + max, 0);
  const seeds = shuffledVertices(vertexCount, context);
  let nextSeed = 0;
  for (const part of growing) {
    // Full parts often have the lowest cut, but they leave less freedom, so both are tried.
    const targetLoad = maxLoad[part] * (context.randomBelow(2) === 0 ? 1 : evenShare);
    const frontier = createGainBuckets(vertexCount, 1);
    while (load[part] < targetLoad) {
      while (nextSeed < vertexCount && partOf[seeds[nextSeed]] !== rest) nextSeed++;
      if (nextSeed === vertexCount) break;
      const neighbor = topVertex(frontier, 0);
      const v = neighbor >= 0 ? neighbor : seeds[nextSeed];
      if (load[part] + vertexWeight[v] > maxLoad[part]) break;
      unqueueVertex(frontier, v);
      moveVertex(partition, v, part);
      for (let i = incidenceStart[v]; i < incidenceStart[v + 1]; i++)
        for (let pin = nets.start[incidentNet[i]]; pin < nets.start[incidentNet[i] + 1]; pin++) {
          const u = nets.pins[pin];
          if (partOf[u] === rest)
            queueVertex(frontier, 0, u, affinity[u * partCount + part] - affinity[u * partCount + rest]);
        }
    }
  }
  context.effort.spent += 3 * nets.pins.length + vertexCount;
  return partition;
}
