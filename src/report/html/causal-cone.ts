/** What happens-before needs of events in an order that agrees with it. */
export interface CausalGraph {
  readonly length: number;
  /** Who does it, over all lives: what one life had may be on its disk for the next. -1: nobody. */
  readonly participant: ArrayLike<number>;
  /** Of a delivery: the event by which its receiver had read it; else -1. */
  readonly consumedAt: ArrayLike<number>;
  /** Of an event: what it follows from, such as the sending of what is delivered; else -1. */
  readonly ref: ArrayLike<number>;
  isDelivery(position: number): boolean;
}

export const [CAUSAL_PAST, CAUSAL_FUTURE] = [1, 2];

/** By event: PAST where it may have led to the event at `place`, FUTURE where that may have led to it, else 0. */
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
    // A delivery belongs to its receiver only from the event on by which it was read.
    const isNext = !delivered && reached.has(participant[i]!);
    const [cause, effect] = [ref[i]!, delivered ? consumedAt[i]! : -1];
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
