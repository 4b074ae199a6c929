/**
 * Kinds of edges, as bits. `help` edges lead on from helper vertices, which stand for "all of these": who comes before
 * the helper comes before all of them. `sw` is an edge that counts as ww under snapshot isolation only.
 */
export const EDGE_TYPE = { help: 0, ww: 1, wr: 2, rw: 4, so: 8, rt: 16, sw: 32 } as const;

/** A graph in compressed rows: the edges out of vertex a are those at first[a] .. first[a + 1]. */
export interface DependencyGraph {
  /** Vertices; the first of them are transactions, the others helpers. */
  readonly size: number;
  readonly transactions: number;
  readonly first: Int32Array;
  readonly to: Int32Array;
  readonly type: Uint8Array;
  /** What its maker calls an edge, where that matters. */
  readonly label?: Int32Array;
}

/** Calls `edge` for every edge, in any order, but twice in the same. */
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

/** Whether an edge counts where only the kinds in `mask` do. */
export function matchesEdgeMask(type: number, mask: number): boolean {
  return type === EDGE_TYPE.help || (type & mask) !== 0;
}

/**
 * The same graph, in which the steps of a session are as good as one: who did a, then b, then c, did a before c.
 *
 *     a -so-> b -so-> c     becomes     a -so-> B -> b,  B -> C -> c     with a helper for each step
 *
 * `leaving`: from which vertex the next step of a session leaves that comes to this one.
 */
export function withTransitiveSessions(
  graph: DependencyGraph,
  exitVertex: (vertex: number) => number = (a) => a,
): DependencyGraph {
  const { size, transactions, first, to, type, label } = graph;
  /** By vertex: the helper of the step of its session out of it, or 0. */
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
