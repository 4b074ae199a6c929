/**
 * Edge types, as bits. A helper vertex stands for a set of transactions, so one edge into it replaces an edge to each
 * of them. `help` edges lead out of helper vertices. An `sw` edge counts as ww under snapshot isolation only.
 */
export const EDGE_TYPE = { help: 0, ww: 1, wr: 2, rw: 4, so: 8, rt: 16, sw: 32 } as const;

export const ALL_EDGE_TYPES = EDGE_TYPE.ww | EDGE_TYPE.wr | EDGE_TYPE.rw | EDGE_TYPE.so | EDGE_TYPE.rt | EDGE_TYPE.sw;

/** An immutable graph in compressed sparse row form: the edges out of vertex a are [first[a], first[a + 1]). */
export interface DependencyGraph {
  /** The number of vertices. The first `transactions` of them are transactions, and the rest are helpers. */
  readonly size: number;
  readonly transactions: number;
  readonly first: Int32Array;
  readonly to: Int32Array;
  readonly type: Uint8Array;
  /** For each edge, an optional identifier that the graph's builder chose. */
  readonly label?: Int32Array;
}

/** Calls `edge` for every edge. It is invoked twice and must produce the same edges both times. */
export type EdgeEnumerator = (edge: (from: number, to: number, type: number, label?: number) => void) => void;

export function buildDependencyGraph(
  size: number,
  transactions: number,
  visit: EdgeEnumerator,
  isLabeled = false,
): DependencyGraph {
  const first = new Int32Array(size + 1);
  visit((from) => {
    first[from + 1]!++;
  });
  for (let a = 0; a < size; a++) first[a + 1]! += first[a]!;
  const to = new Int32Array(first[size]!);
  const type = new Uint8Array(first[size]!);
  const label = isLabeled ? new Int32Array(first[size]!) : undefined;
  const next = first.slice(0, size);
  visit((from, target, kind, name = -1) => {
    const at = next[from]!++;
    to[at] = target;
    type[at] = kind;
    if (label !== undefined) label[at] = name;
  });
  return { size, transactions, first, to, type, ...(label && { label }) };
}

/** Whether an edge is one of the types in `mask`. `help` edges always match. */
export function matchesEdgeMask(type: number, mask: number): boolean {
  return type === EDGE_TYPE.help || (type & mask) !== 0;
}

/**
 * Returns the graph with transitive session order, so that any later transaction of a session is one step away.
 *
 *     a -so-> b -so-> c     becomes     a -so-> B -> b,  B -> C -> c     with helpers B and C
 *
 * `exitVertex` maps the vertex at which a session enters a transaction to the vertex at which it leaves.
 */
export function withTransitiveSessions(
  graph: DependencyGraph,
  exitVertex: (vertex: number) => number = (a) => a,
): DependencyGraph {
  const { size, transactions, first, to, type, label } = graph;
  /** For each vertex, the helper for its outgoing session edge, or 0. */
  const helper = new Int32Array(size);
  let helpers = 0;
  for (let a = 0; a < size; a++)
    for (let e = first[a]!; e < first[a + 1]!; e++) if (type[e] === EDGE_TYPE.so) helper[a] = size + helpers++;
  if (helpers === 0) return graph;
  return buildDependencyGraph(
    size + helpers,
    transactions,
    (edge) => {
      for (let a = 0; a < size; a++) {
        for (let e = first[a]!; e < first[a + 1]!; e++) {
          const b = to[e]!;
          if (type[e] !== EDGE_TYPE.so) edge(a, b, type[e]!, label?.[e]);
          else {
            edge(a, helper[a]!, EDGE_TYPE.so, label?.[e]);
            edge(helper[a]!, b, EDGE_TYPE.help);
            const next = helper[exitVertex(b)]!;
            if (next > 0)
              edge(helper[a]!, next, EDGE_TYPE.help, label === undefined ? -1 : sessionEdgeLabel(exitVertex(b)));
          }
        }
      }
    },
    label !== undefined,
  );

  function sessionEdgeLabel(a: number): number {
    let e = first[a]!;
    while (type[e] !== EDGE_TYPE.so) e++;
    return label![e]!;
  }
}
