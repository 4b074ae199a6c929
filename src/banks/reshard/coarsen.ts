import { contractHypergraph, type Hypergraph } from './hypergraph.js';
import { type SearchContext, shuffledVertices } from './search-context.js';

/** Coarsening stops at this many vertices per part. */
const COARSEST_PER_PART = 50;
/** A group weighs at most this many average vertices of its level, so that no level is skipped. */
const MAX_GROWTH = 6;
/** An even part holds at least this many of the heaviest groups, so that the parts can still be balanced. */
const MIN_GROUPS_PER_PART = 30;
const PROPAGATION_ROUNDS = 2;

/** A smaller hypergraph, and the vertex in it that each vertex of the finer one became. */
export interface CoarseLevel {
  graph: Hypergraph;
  groupOf: Int32Array;
}

/**
 * Merges vertices that transact with each other. Only vertices of the same class are merged. Returns undefined if the
 * hypergraph is small enough or hardly shrinks.
 */
export function coarsenHypergraph(
  graph: Hypergraph,
  classOf: Int32Array,
  context: SearchContext,
): CoarseLevel | undefined {
  const { vertexCount, partCount, vertexWeight } = graph;
  if (vertexCount <= COARSEST_PER_PART * partCount) return undefined;
  const totalWeight = vertexWeight.reduce((sum, weight) => sum + weight, 0);
  const maxWeight = Math.ceil(
    Math.min((MAX_GROWTH * totalWeight) / vertexCount, totalWeight / (MIN_GROUPS_PER_PART * partCount)),
  );
  const groupOf = propagateLabels(graph, classOf, maxWeight, context);
  const groupCount = renumber(groupOf);
  if (groupCount > 0.9 * vertexCount) return undefined;
  context.effort.spent += 2 * graph.nets.pins.length;
  return { graph: contractHypergraph(graph, groupOf, groupCount), groupOf };
}

/** Merges each set of vertices that are in the same part and connected within it, however heavy it is. */
export function contractRegions(graph: Hypergraph, partOf: Int32Array): CoarseLevel {
  const { vertexCount, incidenceStart, incidentNet, nets } = graph;
  const groupOf = new Int32Array(vertexCount).fill(-1);
  let groupCount = 0;
  for (let first = 0; first < vertexCount; first++) {
    if (groupOf[first] >= 0) continue;
    groupOf[first] = groupCount++;
    const region = [first];
    for (const v of region)
      for (let i = incidenceStart[v]; i < incidenceStart[v + 1]; i++)
        for (let pin = nets.start[incidentNet[i]]; pin < nets.start[incidentNet[i] + 1]; pin++) {
          const other = nets.pins[pin];
          if (groupOf[other] >= 0 || partOf[other] !== partOf[v]) continue;
          groupOf[other] = groupOf[v];
          region.push(other);
        }
  }
  return { graph: contractHypergraph(graph, groupOf, groupCount), groupOf };
}

/** Label propagation: each vertex in turn joins the group that it has the most transactions with, if there is room. */
function propagateLabels(graph: Hypergraph, classOf: Int32Array, maxWeight: number, context: SearchContext) {
  const { vertexCount, vertexWeight } = graph;
  const groupOf = vertexWeight.map((_, v) => v);
  const groupWeight = vertexWeight.slice();
  const rating = new Float64Array(vertexCount);
  const rated = new Int32Array(vertexCount);
  const order = shuffledVertices(vertexCount, context);
  for (let round = 0; round < PROPAGATION_ROUNDS; round++) {
    for (let nth = 0; nth < vertexCount; nth++) {
      const v = order[nth];
      const count = rateGroups(graph, v, groupOf, rating, rated);
      let best = groupOf[v];
      let bestRating = 0;
      groupWeight[best] -= vertexWeight[v];
      for (let i = 0; i < count; i++) {
        const group = rated[i];
        const value = rating[group];
        rating[group] = 0;
        // A group is named after the vertex that founded it, and keeps that vertex's class.
        if (value <= bestRating || classOf[group] !== classOf[v] || groupWeight[group] + vertexWeight[v] > maxWeight)
          continue;
        best = group;
        bestRating = value;
      }
      groupOf[v] = best;
      groupWeight[best] += vertexWeight[v];
    }
    context.effort.spent += graph.nets.pins.length;
  }
  return groupOf;
}

/**
 * Adds the weight of each net of `v` to the ratings of the other pins' groups, in equal shares. Lists those groups in
 * `rated`, and returns their number.
 */
function rateGroups(graph: Hypergraph, v: number, groupOf: Int32Array, rating: Float64Array, rated: Int32Array) {
  const { incidenceStart, incidentNet, partner } = graph;
  const { start, pins, weight } = graph.nets;
  let count = 0;
  for (let i = incidenceStart[v]; i < incidenceStart[v + 1]; i++) {
    const net = incidentNet[i];
    if (partner[i] >= 0) {
      const group = groupOf[partner[i]];
      if (rating[group] === 0) rated[count++] = group;
      rating[group] += weight[net];
      continue;
    }
    for (let pin = start[net]; pin < start[net + 1]; pin++) {
      if (pins[pin] === v) continue;
      const group = groupOf[pins[pin]];
      if (rating[group] === 0) rated[count++] = group;
      rating[group] += weight[net] / (start[net + 1] - start[net] - 1);
    }
  }
  return count;
}

/** Numbers the groups from 0 without gaps, and returns how many there are. */
function renumber(groupOf: Int32Array): number {
  const numberOf = new Int32Array(groupOf.length).fill(-1);
  let count = 0;
  for (let v = 0; v < groupOf.length; v++) {
    if (numberOf[groupOf[v]] < 0) numberOf[groupOf[v]] = count++;
    groupOf[v] = numberOf[groupOf[v]];
  }
  return count;
}
