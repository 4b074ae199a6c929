/** Returns the indexes of a node's neighbors. Those outside 0..count-1 are discarded afterwards. */
type Neighbors = (index: number, count: number) => number[];

/** A tree that is filled level by level. */
function treeOf(fanOut: number): Neighbors {
  return (index) => [
    Math.floor((index - 1) / fanOut),
    ...Array.from({ length: fanOut }, (_, child) => index * fanOut + child + 1),
  ];
}

const TOPOLOGIES = {
  grid(index, count) {
    const width = Math.ceil(Math.sqrt(count));
    const column = index % width;
    return [index + width, index - width, column < width - 1 ? index + 1 : -1, column > 0 ? index - 1 : -1];
  },
  line: (index) => [index - 1, index + 1],
  total: (_, count) => Array.from({ length: count }, (_, other) => other),
  tree: treeOf(2),
  tree2: treeOf(2),
  tree3: treeOf(3),
  tree4: treeOf(4),
} satisfies Record<string, Neighbors>;

export type TopologyName = keyof typeof TOPOLOGIES;
export const TOPOLOGY_NAMES = Object.keys(TOPOLOGIES) as TopologyName[];

/** Returns the neighbors of every node, as in a `topology` request. */
export function buildTopology(name: TopologyName, nodes: readonly string[]): Record<string, string[]> {
  const neighborsOf = (index: number) =>
    TOPOLOGIES[name](index, nodes.length).flatMap((other) => (other === index ? [] : (nodes[other] ?? [])));
  return Object.fromEntries(nodes.map((node, index) => [node, neighborsOf(index)]));
}
