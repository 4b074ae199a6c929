import { createSplitMixRandom } from '../../../../test/support/transactions/random-transactions.js';
import {
  addConstraint,
  createConstraintGraph,
  findConstraintPath,
  indexOutgoingEdges,
  sortConstraintGraph,
} from './constraint-graph.js';

/** Every edge leads to a higher-numbered node, so a buggy search fails instead of looping forever. */
function acyclic(seed: number, nodes: number, edges: number) {
  const random = createSplitMixRandom(seed);
  // A small capacity forces the graph to grow.
  const graph = createConstraintGraph(nodes, 2);
  for (let e = 0; e < edges; e++) {
    const from = random(nodes - 1);
    addConstraint(graph, from, from + 1 + random(nodes - 1 - from), 0, e);
  }
  return graph;
}

/** The distance from `start` to every node, over the allowed edges. */
function distances(graph: ReturnType<typeof acyclic>, start: number, mayUse: (edge: number) => boolean): number[] {
  const distance = Array.from({ length: graph.nodes }, (_, node) => (node === start ? 0 : Infinity));
  for (const _ of distance)
    for (let e = 0; e < graph.edges; e++)
      if (mayUse(e)) distance[graph.to[e]!] = Math.min(distance[graph.to[e]!]!, distance[graph.from[e]!]! + 1);
  return distance;
}

test('findConstraintPath returns a shortest path over the allowed edges whenever one exists', () => {
  let found = 0;
  for (let seed = 0; seed < 200; seed++) {
    const nodes = 3 + (seed % 8);
    const graph = acyclic(seed, nodes, 2 + (seed % 20));
    const mayUse = (edge: number) => edge % 3 !== seed % 3;
    const distance = distances(graph, 0, mayUse);
    for (let to = 1; to < nodes; to++) {
      const path = findConstraintPath(graph, indexOutgoingEdges(graph), 0, to, mayUse);
      expect({ seed, to, length: path?.length ?? Infinity }).toEqual({ seed, to, length: distance[to] });
      if (path === undefined) continue;
      found++;
      expect(path.every(mayUse)).toBe(true);
      expect([0, ...path.map((edge) => graph.to[edge])]).toEqual([...path.map((edge) => graph.from[edge]), to]);
    }
  }
  expect(found).toBeGreaterThan(200);
});

test('sortConstraintGraph returns a topological order, which is incomplete if there is a cycle', () => {
  for (let seed = 0; seed < 100; seed++) {
    const graph = acyclic(seed, 12, 20);
    // Renumber the nodes so that numerical order is not already topological.
    const mixed = createConstraintGraph(12);
    for (let e = 0; e < graph.edges; e++)
      addConstraint(mixed, (graph.from[e]! * 5) % 12, (graph.to[e]! * 5) % 12, 0, 0);
    const order = [...sortConstraintGraph(mixed, indexOutgoingEdges(mixed))];
    expect([...order].sort((a, b) => a - b)).toEqual(Array.from({ length: 12 }, (_, node) => node));
    for (let e = 0; e < mixed.edges; e++)
      expect(order.indexOf(mixed.from[e]!)).toBeLessThan(order.indexOf(mixed.to[e]!));
    addConstraint(mixed, mixed.to[0]!, mixed.from[0]!, 0, 0);
    expect(sortConstraintGraph(mixed, indexOutgoingEdges(mixed)).length).toBeLessThan(12);
  }
});
