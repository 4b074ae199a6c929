/**
 * A growable directed graph of ordering constraints, sized for millions of edges. See CONSTRAINT_KIND for `kind` and
 * `cause`.
 */
export interface ConstraintGraph {
  nodes: number;
  edges: number;
  from: Int32Array;
  to: Int32Array;
  kind: Uint8Array;
  cause: Int32Array;
}

/**
 * The kinds of edges. For wr, ww and rw, `cause` is the read that gives rise to the edge. `overlap` is a ww edge that
 * keeps two writers of a key from overlapping, and its `cause` is the key. `within` leads from a transaction's begin to
 * its commit.
 */
export const CONSTRAINT_KIND = { so: 0, wr: 1, ww: 2, rw: 3, rt: 4, overlap: 5, within: 6 } as const;

/** The edges out of node v are list[first[v] .. first[v + 1]). */
export interface OutgoingEdges {
  first: Int32Array;
  list: Int32Array;
}

export function createConstraintGraph(nodes: number, capacity = 1024): ConstraintGraph {
  return {
    nodes,
    edges: 0,
    from: new Int32Array(capacity),
    to: new Int32Array(capacity),
    kind: new Uint8Array(capacity),
    cause: new Int32Array(capacity),
  };
}

export function addConstraint(graph: ConstraintGraph, from: number, to: number, kind: number, cause: number): void {
  const edge = graph.edges++;
  if (edge === graph.from.length) grow(graph);
  graph.from[edge] = from;
  graph.to[edge] = to;
  graph.kind[edge] = kind;
  graph.cause[edge] = cause;
}

export function indexOutgoingEdges({ nodes, edges, from }: ConstraintGraph): OutgoingEdges {
  const first = new Int32Array(nodes + 1);
  for (let edge = 0; edge < edges; edge++) first[from[edge]! + 1]!++;
  for (let node = 0; node < nodes; node++) first[node + 1]! += first[node]!;
  const next = first.slice(0, nodes);
  const list = new Int32Array(edges);
  for (let edge = 0; edge < edges; edge++) list[next[from[edge]!]!++] = edge;
  return { first, list };
}

/**
 * Sorts the nodes topologically (Kahn), keeping them in numerical order where the edges allow it. If the graph has a
 * cycle, the nodes that are on it or reachable from it are missing from the result.
 */
export function sortConstraintGraph({ nodes, edges, to }: ConstraintGraph, { first, list }: OutgoingEdges): Int32Array {
  const indegree = new Int32Array(nodes);
  for (let edge = 0; edge < edges; edge++) indegree[to[edge]!]!++;
  const order = new Int32Array(nodes);
  let end = 0;
  for (let root = 0; root < nodes; root++) {
    if (indegree[root] !== 0) continue;
    order[end++] = root;
    for (let at = end - 1; at < end; at++) {
      const node = order[at]!;
      for (let i = first[node]!; i < first[node + 1]!; i++) {
        const next = to[list[i]!]!;
        if (--indegree[next]! === 0 && next < root) order[end++] = next;
      }
    }
  }
  return order.subarray(0, end);
}

/** Returns the edges of a shortest path that uses only edges accepted by `mayUse`, or undefined if there is none. */
export function findConstraintPath(
  graph: ConstraintGraph,
  out: OutgoingEdges,
  from: number,
  to: number,
  mayUse: (edge: number) => boolean,
): number[] | undefined {
  const parent = new Map<number, number>([[from, -1]]);
  const queue = [from];
  for (const node of queue) {
    for (let i = out.first[node]!; i < out.first[node + 1]!; i++) {
      const edge = out.list[i]!;
      const next = graph.to[edge]!;
      if (parent.has(next) || !mayUse(edge)) continue;
      parent.set(next, edge);
      if (next !== to) {
        queue.push(next);
        continue;
      }
      const path: number[] = [];
      for (let at = next; at !== from; at = graph.from[path.at(-1)!]!) path.push(parent.get(at)!);
      return path.reverse();
    }
  }
  return undefined;
}

function grow(graph: ConstraintGraph): void {
  const capacity = graph.edges * 2;
  const larger = (column: Int32Array) => {
    const grown = new Int32Array(capacity);
    grown.set(column);
    return grown;
  };
  const kind = new Uint8Array(capacity);
  kind.set(graph.kind);
  graph.kind = kind;
  graph.from = larger(graph.from);
  graph.to = larger(graph.to);
  graph.cause = larger(graph.cause);
}
