/**
 * Represents the history of a register as a graph. Each value is a node, and each call has an effect of one of three kinds:
 *
 *     observer      read 1, failed cas     changes nothing; it finds one value, or avoids one
 *     blind write   write 2                leads to 2 from any value
 *     edge          cas 1 → 2              leads to 2 only from 1
 *
 * An append to a text may have several edges, and be a blind write as well (text-graph.ts). A call produces the value that it
 * leads to, and consumes the one that it finds. A linearization is a walk through the graph that uses each completed call once,
 * and respects real time. Some fields are working space for the sweep (sweep/sweep.ts), which searches for such a walk.
 */

/** The completion time of an indeterminate call, and any other time that never comes. */
export const NEVER = Number.POSITIVE_INFINITY;
export const NO_VALUE = -1;
/** Stands for every value that no operation observes. Such values are interchangeable. */
export const UNREAD_VALUE = 0;

/** What an operation does to the value. Equal operations share one effect. Unused fields are NO_VALUE. */
export interface RegisterEffect {
  /** The value that it requires (read, cas). */
  finds: number;
  /** The value that it rules out (failed cas). */
  avoids: number;
  /** The value that it writes whatever was there before: a blind write. */
  writes: number;
  /** The changes that it can make to particular values. A cas has one edge. An append can have several. */
  edges: ValueEdge[];
  /** True if it never changes the value. */
  isObserver: boolean;
  /** The value right after it, if that is always the same. */
  leaves: number;
  /** Its calls that the current sweep has seen invoked but not completed. Ordered by invocation, as is the next list. */
  open: RegisterCall[];
  indeterminate: RegisterCall[];
}

export interface ValueEdge {
  effect: RegisterEffect;
  from: number;
  to: number;
}

export interface ValueNode {
  incoming: ValueEdge[];
  outgoing: ValueEdge[];
  /** The effects that are nothing but a blind write of this value. */
  writes: RegisterEffect[];
  finders: RegisterEffect[];
  /** The calls that can produce this value, ordered by invocation. buildTimeline fills this list and the next two. */
  producers: RegisterCall[];
  /** The completed calls that find this value, ordered by invocation. */
  consumers: RegisterCall[];
  /** For each index into `consumers`, the first to complete of those from that index on. */
  mostUrgent: RegisterCall[];
}

export interface RegisterCall {
  /** Its index among the operations of the partition. */
  task: number;
  effect: RegisterEffect;
  invoke: number;
  end: number;
  /** Set if `end` was moved earlier, because this other call found the value that only it produces. */
  observedBy: RegisterCall | undefined;
  /** Its bit in the sets of a sweep. Completed calls and indeterminate calls are in separate sets. */
  bit: bigint;
  /** The next blind write after this call cannot take effect before this time. */
  lastsUntil: number;
}

/** The history of one register, lock or text. Values are numbered nodes, and calls move between them. */
export interface ValueGraph {
  values: ValueNode[];
  initialValues: number[];
  /** Ordered by invocation. */
  calls: RegisterCall[];
  /** The effects of failed compare-and-sets. */
  avoiders: RegisterEffect[];
  /** True if an effect is both a blind write and a set of edges, so that the value it leaves depends on the order. */
  hasAmbiguousEffects: boolean;
}

export interface EffectSpec {
  finds?: number;
  avoids?: number;
  writes?: number;
  edges?: readonly (readonly [from: number, to: number])[];
}

export function createGraphBuilder() {
  const graph: ValueGraph = { values: [], initialValues: [], calls: [], avoiders: [], hasAmbiguousEffects: false };
  const numbers = new Map<string | null, number>();
  const effects = new Map<number | string, RegisterEffect>();

  function addValue(): number {
    const node = { incoming: [], outgoing: [], writes: [], finders: [], producers: [], consumers: [], mostUrgent: [] };
    return graph.values.push(node) - 1;
  }

  function addEffect({ finds = NO_VALUE, avoids = NO_VALUE, writes = NO_VALUE, edges = [] }: EffectSpec) {
    const isBlind = writes !== NO_VALUE;
    const isObserver = !isBlind && edges.length === 0;
    const leaves = isObserver ? finds : edges.length === 0 ? writes : isBlind ? NO_VALUE : edges[0][1];
    const effect: RegisterEffect = {
      finds,
      avoids,
      writes,
      edges: [],
      isObserver,
      leaves,
      open: [],
      indeterminate: [],
    };
    if (finds !== NO_VALUE) graph.values[finds].finders.push(effect);
    if (avoids !== NO_VALUE) graph.avoiders.push(effect);
    if (isBlind && edges.length === 0) graph.values[writes].writes.push(effect);
    if (isBlind && edges.length > 0) graph.hasAmbiguousEffects = true;
    for (const [from, to] of edges) {
      const edge = { effect, from, to };
      effect.edges.push(edge);
      graph.values[from].outgoing.push(edge);
      graph.values[to].incoming.push(edge);
    }
    return effect;
  }

  const shared = (key: number | string, spec: EffectSpec) => effects.getOrInsertComputed(key, () => addEffect(spec));
  const read = (value: number) => shared(3 * value, { finds: value });
  addValue(); // UNREAD_VALUE
  return {
    graph,
    addEffect,
    numberOf: (value: string | null) => numbers.getOrInsertComputed(value, addValue),
    read,
    write: (value: number) => shared(3 * value + 1, { writes: value }),
    failedCas: (value: number) => shared(3 * value + 2, { avoids: value }),
    cas: (from: number, to: number) =>
      from === to ? read(from) : shared(`${from} ${to}`, { finds: from, edges: [[from, to]] }),
    /** Fits anywhere and changes nothing: it rules out only a value that never occurs. */
    noOp: () => effects.getOrInsertComputed('no-op', () => addEffect({ avoids: addValue() })),
    /** Calls must be added in invocation order. An indeterminate observer constrains nothing, so it is dropped. */
    addCall(task: number, effect: RegisterEffect, invoke: number, end = NEVER): void {
      if (end < NEVER || !effect.isObserver)
        graph.calls.push({ task, effect, invoke, end, observedBy: undefined, bit: 0n, lastsUntil: -1 });
    },
  };
}

export type GraphBuilder = ReturnType<typeof createGraphBuilder>;

/** Whether an observer can take effect while the register holds `value`. */
export function acceptsValue({ finds, avoids }: RegisterEffect, value: number): boolean {
  return finds === value || (avoids !== NO_VALUE && avoids !== value);
}

/** The number of calls that were invoked up to `time`. The list must be ordered by invocation. */
export function countInvokedBy(calls: readonly RegisterCall[], time: number): number {
  let low = 0;
  let high = calls.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (calls[middle].invoke > time) high = middle;
    else low = middle + 1;
  }
  return low;
}
