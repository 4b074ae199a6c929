import { createPartition, type VertexPartition } from './partition.js';
import type { PartitionGoal } from './search-context.js';

/**
 * Gives each part to the cluster for which the fewest accounts move in total. The cut stays the same. If the clusters
 * have different limits, staying within them comes first.
 */
export function relabelParts(partition: VertexPartition, { maxLoad, freeLoad }: PartitionGoal): VertexPartition {
  const { graph, partOf, load } = partition;
  const { vertexCount, partCount, homeWeight } = graph;
  const overloadCost = 2 * load.reduce((sum, weight) => sum + weight, 1);
  const cost = Array.from(load, (weight) =>
    Array.from(maxLoad, (max, cluster) => {
      const evicted = Math.max(0, weight - freeLoad[cluster]);
      return weight + evicted + overloadCost * Math.max(0, weight - max);
    }),
  );
  for (let v = 0; v < vertexCount; v++)
    for (let cluster = 0; cluster < partCount; cluster++)
      cost[partOf[v]][cluster] -= homeWeight[v * partCount + cluster];
  const clusterOf = cheapestAssignment(cost);
  if (clusterOf.every((cluster, part) => cluster === part)) return partition;
  return createPartition(
    graph,
    partOf.map((part) => clusterOf[part]),
  );
}

/** The Hungarian algorithm: returns a distinct column for each row of a square matrix, at the lowest total cost. */
export function cheapestAssignment(cost: readonly (readonly number[])[]): number[] {
  const size = cost.length;
  // Column `size` is a placeholder that holds the row being added.
  const rowOf = new Array<number>(size + 1).fill(-1);
  const rowPotential = new Array<number>(size).fill(0);
  const columnPotential = new Array<number>(size + 1).fill(0);
  for (let added = 0; added < size; added++) {
    // Dijkstra's algorithm finds the cheapest chain of reassignments that ends in a free column.
    const distance = new Array<number>(size).fill(Number.POSITIVE_INFINITY);
    const cameFrom = new Array<number>(size).fill(size);
    const visited = new Set<number>();
    let column = size;
    rowOf[size] = added;
    while (rowOf[column] >= 0) {
      visited.add(column);
      const row = rowOf[column];
      let nearest = -1;
      for (let other = 0; other < size; other++) {
        if (visited.has(other)) continue;
        const reduced = cost[row][other] - rowPotential[row] - columnPotential[other];
        if (reduced < distance[other]) [distance[other], cameFrom[other]] = [reduced, column];
        if (nearest < 0 || distance[other] < distance[nearest]) nearest = other;
      }
      const step = distance[nearest];
      for (const other of visited) {
        rowPotential[rowOf[other]] += step;
        columnPotential[other] -= step;
      }
      for (let other = 0; other < size; other++) distance[other] -= step;
      column = nearest;
    }
    for (; column !== size; column = cameFrom[column]) rowOf[column] = rowOf[cameFrom[column]];
  }
  return cost.map((_, row) => rowOf.indexOf(row));
}
