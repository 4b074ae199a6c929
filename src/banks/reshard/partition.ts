import type { Hypergraph } from './hypergraph.js';
import type { PartitionGoal } from './search-context.js';

/** An assignment of vertices to parts, with the totals that `moveVertex` keeps up to date. Part `p` is cluster `p`. */
export interface VertexPartition {
  graph: Hypergraph;
  partOf: Int32Array;
  /** The total vertex weight of each part. */
  load: Int32Array;
  /**
   * `affinity[v * partCount + p]` is the weight of the nets of `v` whose other pins are all in part `p`. Moving `v` from
   * `a` to `b` lowers the cut by its affinity to `b` minus its affinity to `a`.
   */
  affinity: Int32Array;
  cut: number;
  /** The number of touched accounts that are not in their home cluster. */
  displaced: number;
}

/** Takes ownership of `partOf`. */
export function createPartition(graph: Hypergraph, partOf: Int32Array): VertexPartition {
  const load = new Int32Array(graph.partCount);
  const affinity = new Int32Array(graph.vertexCount * graph.partCount);
  const partition = { graph, partOf, load, affinity, cut: 0, displaced: 0 };
  addVertices(partition);
  addNets(partition);
  return partition;
}

function addVertices(partition: VertexPartition): void {
  const { graph, partOf, load } = partition;
  const { vertexCount, partCount, vertexWeight, homeWeight } = graph;
  for (let v = 0; v < vertexCount; v++) {
    load[partOf[v]] += vertexWeight[v];
    partition.displaced += vertexWeight[v] - homeWeight[v * partCount + partOf[v]];
  }
}

function addNets(partition: VertexPartition): void {
  const { count, weight } = partition.graph.nets;
  for (let net = 0; net < count; net++) addNet(partition, net, weight[net]);
}

export function moveVertex(partition: VertexPartition, v: number, to: number): void {
  const { graph, partOf, load, affinity } = partition;
  const { partCount, incidenceStart, incidentNet, partner, homeWeight } = graph;
  const netWeight = graph.nets.weight;
  const from = partOf[v];
  for (let i = incidenceStart[v]; i < incidenceStart[v + 1]; i++) {
    const net = incidentNet[i];
    const weight = netWeight[net];
    const other = partner[i];
    if (other >= 0) {
      affinity[other * partCount + from] -= weight;
      affinity[other * partCount + to] += weight;
      if (partOf[other] === from) partition.cut += weight;
      if (partOf[other] === to) partition.cut -= weight;
    } else {
      addNet(partition, net, -weight);
      partOf[v] = to;
      addNet(partition, net, weight);
      partOf[v] = from;
    }
  }
  partOf[v] = to;
  load[from] -= graph.vertexWeight[v];
  load[to] += graph.vertexWeight[v];
  partition.displaced += homeWeight[v * partCount + from] - homeWeight[v * partCount + to];
}

/** Adds a net's share to the cut and the affinities. A negative weight removes it. */
function addNet(partition: VertexPartition, net: number, weight: number): void {
  const { graph, partOf, affinity } = partition;
  const { start, pins } = graph.nets;
  const first = start[net];
  const end = start[net + 1];
  // If all pins but one share a part, it is the part of the first pin or of the second.
  const a = partOf[pins[first]];
  const b = partOf[pins[first + 1]];
  let outsideA = 0;
  let outsideB = 0;
  for (let i = first; i < end; i++) {
    if (partOf[pins[i]] !== a) outsideA++;
    if (partOf[pins[i]] !== b) outsideB++;
  }
  if (outsideA > 0) partition.cut += weight;
  for (let i = first; i < end; i++) {
    const part = partOf[pins[i]];
    if (outsideA === (part === a ? 0 : 1)) affinity[pins[i] * graph.partCount + a] += weight;
    else if (outsideB === (part === b ? 0 : 1)) affinity[pins[i] * graph.partCount + b] += weight;
  }
}

/** Returns the total load above the parts' limits. */
export function overloadOf({ load }: VertexPartition, limits: Int32Array): number {
  let overload = 0;
  for (let p = 0; p < load.length; p++) overload += Math.max(0, load[p] - limits[p]);
  return overload;
}

/** Returns the number of moves, including the untouched accounts that have to make room. */
export function moveCountOf(partition: VertexPartition, goal: PartitionGoal): number {
  return partition.displaced + overloadOf(partition, goal.freeLoad);
}

/** The quality of a partition. Lower is better, and each field decides only if those before it are equal. */
export interface PartitionScore {
  /** How far the partition exceeds the balance bound and the limit on moves. A plan must have 0. */
  excess: number;
  /** The cut, plus `minGain` for each move. */
  cost: number;
  /** The number of moves. With a `minGain` it is the cut, so that a move that saves exactly that much is made. */
  tieBreak: number;
}

export function scorePartition(partition: VertexPartition, goal: PartitionGoal): PartitionScore {
  const moves = moveCountOf(partition, goal);
  return {
    excess: overloadOf(partition, goal.maxLoad) + Math.max(0, moves - goal.maxMoves),
    cost: partition.cut + goal.minGain * moves,
    tieBreak: goal.minGain > 0 ? partition.cut : moves,
  };
}

export function isBetterScore(a: PartitionScore, b: PartitionScore): boolean {
  return (a.excess - b.excess || a.cost - b.cost || a.tieBreak - b.tieBreak) < 0;
}

/** Returns the better partition, or `a` if they are equally good. */
export function betterPartition(a: VertexPartition, b: VertexPartition, goal: PartitionGoal): VertexPartition {
  return isBetterScore(scorePartition(b, goal), scorePartition(a, goal)) ? b : a;
}
