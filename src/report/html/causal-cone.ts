/** The columns needed to compute happens-before. Events must be listed in an order consistent with it. */
export interface CausalGraph {
  readonly length: number;
  /** The event's participant, or -1. All incarnations of a node count as one, because its disk carries state over. */
  readonly participant: ArrayLike<number>;
  /** For a delivery, the receiver's first event after it may have read the message. Otherwise -1. */
  readonly consumedAt: ArrayLike<number>;
  /** The event's direct cause, such as the send of a delivered message, or -1. */
  readonly ref: ArrayLike<number>;
  isDelivery(position: number): boolean;
}

export const CAUSAL_PAST = 1;
export const CAUSAL_FUTURE = 2;

/**
 * Marks each event that may have influenced the one at `position` with CAUSAL_PAST, each event that it may have
 * influenced with CAUSAL_FUTURE, and all others with 0.
 */
export function computeCausalCone(graph: CausalGraph, position: number): Uint8Array {
  const cone = new Uint8Array(graph.length);
  mark(graph, position, cone, CAUSAL_PAST!);
  mark(graph, position, cone, CAUSAL_FUTURE!);
  cone[position] = 0;
  return cone;
}

function mark(
  { length, participant, consumedAt, ref, isDelivery }: CausalGraph,
  position: number,
  cone: Uint8Array,
  side: number,
): void {
  const reached = new Set<number>();
  const [step, end] = side === CAUSAL_PAST ? [-1, -1] : [1, length];
  cone[position] = side;
  for (let i = position; i !== end; i += step) {
    const delivered = isDelivery(i);
    // A delivery is not in the receiver's program order. It affects the receiver only from the event that consumes it.
    const isNext = !delivered && reached.has(participant[i]!);
    const cause = ref[i]!;
    const effect = delivered ? consumedAt[i]! : -1;
    if (side === CAUSAL_PAST) {
      if (delivered && effect >= 0 && cone[effect] === side) cone[i] = side;
      if (isNext) cone[i] = side;
      if (cone[i] === side && cause >= 0) cone[cause] = side;
    } else {
      if (isNext || (cause >= 0 && cone[cause] === side)) cone[i] = side;
      if (cone[i] === side && effect >= 0) cone[effect] = side;
    }
    if (cone[i] === side && !delivered && participant[i]! >= 0) reached.add(participant[i]!);
  }
}
