import { type Consumption, computeConsumption } from './consumption.js';
import type { History, Process } from './history.js';
import { createVectorStore } from './vector-store.js';

/**
 * The happens-before relation (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978). It
 * is computed with vector clocks (Fidge 1988, Mattern 1989) in one forward pass, in O(events x tracked processes) time.
 */
export interface HappensBefore {
  /** Processes all events up to and including `row`. Calls must be in ascending order. */
  step(row: number): void;
  /**
   * Returns the vector clock of the latest own event of `process`. Each entry is the number of a tracked process's own
   * events that happened before that event or are that event. It is all zeros before the first. `step` updates it in
   * place.
   */
  vector(process: number): Int32Array;
  /**
   * Whether the own event at `position` of the tracked process `other` is, or happened before, the latest own event of
   * `process`.
   */
  knows(process: number, other: number, position: number): boolean;
  /** Returns `knows` for the latest own event of `process`. Later steps do not change it. */
  pastOf(process: number): (other: number, position: number) => boolean;
}

/**
 * Creates the happens-before relation of a history under one of two bounds. If `must` orders two events, they are
 * ordered regardless of what the nodes did internally. If `may` does not order them, they are certainly not ordered.
 *
 * The own events of a process are ordered by `position`. A send happens before the event by which its receiver had
 * consumed it. Under `may`, an incarnation also inherits everything that earlier incarnations knew or were delivered,
 * because it may have been on their disk. Under `must`, it inherits nothing.
 *
 * @param consumption The result of `computeConsumption` for the same bound.
 * @param isTracked Selects the processes that get an entry in the vectors. Causality still flows through the others.
 *   A client starts a new incarnation after every timeout, so tracking clients makes the vectors grow with the history.
 */
export function createHappensBefore(
  history: History,
  bound: 'must' | 'may',
  consumption: Consumption = computeConsumption(history, bound),
  isTracked: (process: Process) => boolean = () => true,
): HappensBefore {
  const { process, position, ref, processes } = history;
  const { at, delivery, count } = consumption;
  let width = 0;
  const columns = processes.map((incarnation) => (isTracked(incarnation) ? width++ : -1));
  const earlier = bound === 'may' ? previousIncarnations(history) : processes.map(() => -1);
  const inherited = inheritedSends(history, consumption, earlier);
  const store = createVectorStore<Int32Array>(width, (length) => new Int32Array(length));
  /**
   * For each send, until the send is processed, the number of future uses of its vector; afterward, its store slot or
   * -1.
   */
  const slots = new Int32Array(history.length);
  for (let i = 0; i < count; i++) if (ref[delivery[i]!]! >= 0) slots[ref[delivery[i]!]!]!++;
  for (const send of inherited.flat()) slots[send]!++;
  const vectors: (Int32Array | undefined)[] = processes.map(() => undefined);
  let consumed = 0;
  let next = 0;

  function advance(row: number): void {
    const p = process[row]!;
    const vector = (vectors[p] ??= firstVector(p));
    for (; consumed < count && at[consumed] === row; consumed++) mergeSend(ref[delivery[consumed]!]!, vector);
    if (columns[p]! >= 0) vector[columns[p]!] = position[row]! + 1;
    slots[row] = slots[row]! > 0 ? store.put(vector, 0, slots[row]!) : -1;
  }

  function firstVector(p: number): Int32Array {
    const vector = new Int32Array(width);
    for (const send of inherited[p]!) mergeSend(send, vector);
    let q = earlier[p]!;
    while (q >= 0 && vectors[q] === undefined) q = earlier[q]!;
    // That incarnation already inherited the knowledge of the ones before it.
    if (q >= 0) mergeMax(vector, vectors[q]!, 0);
    return vector;
  }

  function mergeSend(send: number, vector: Int32Array): void {
    if (send < 0) return;
    mergeMax(vector, store.data, slots[send]! * width);
    store.release(slots[send]!);
  }

  return {
    step(row) {
      for (; next <= row; next++) if (position[next]! >= 0) advance(next);
    },
    vector: (p) => vectors[p] ?? new Int32Array(width),
    knows: (p, other, position) => vectors[p] !== undefined && vectors[p]![columns[other]!]! > position,
    pastOf(p) {
      const vector = vectors[p]?.slice();
      return (other, position) => vector !== undefined && vector[columns[other]!]! > position;
    },
  };
}

/** Sets `into[k]` to the maximum of itself and `from[start + k]`, for every k. */
function mergeMax(into: Int32Array, from: Int32Array, start: number): void {
  for (let k = 0; k < into.length; k++) if (from[start + k]! > into[k]!) into[k] = from[start + k]!;
}

/**
 * For each process, the sends that were delivered to earlier incarnations but not consumed before its first own event.
 */
function inheritedSends(
  history: History,
  { at, delivery, count }: Consumption,
  earlier: readonly number[],
): number[][] {
  const { length, kind, process, position, ref, processes } = history;
  const inherited: number[][] = processes.map(() => []);
  if (earlier.every((q) => q < 0)) return inherited;
  const firstOwnEvent = new Int32Array(processes.length).fill(-1);
  for (let row = length - 1; row >= 0; row--) if (position[row]! >= 0) firstOwnEvent[process[row]!] = row;
  const consumedAt = new Int32Array(length).fill(length);
  for (let i = 0; i < count; i++) consumedAt[delivery[i]!] = at[i]!;
  const deliver = history.kindOf('relay', 'deliver');
  const later = processes.map(() => -1);
  for (const [p, q] of earlier.entries()) if (q >= 0) later[q] = p;
  for (let row = 0; row < length; row++) {
    if (kind[row] !== deliver || ref[row]! < 0) continue;
    // The first incarnation that starts after the delivery inherits it and passes it on to later ones.
    let successor = later[process[row]!]!;
    while (successor >= 0 && firstOwnEvent[successor]! < row) successor = later[successor]!;
    if (successor >= 0 && firstOwnEvent[successor]! < consumedAt[row]!) inherited[successor]!.push(ref[row]!);
  }
  return inherited;
}

/** For each process, the previous incarnation of the same participant, or -1. */
function previousIncarnations({ processes }: History): number[] {
  const earlier = processes.map(() => -1);
  const latest = new Map<string, number>();
  for (const p of [...processes.keys()].sort((a, b) => processes[a]!.life - processes[b]!.life)) {
    earlier[p] = latest.get(processes[p]!.participant) ?? -1;
    latest.set(processes[p]!.participant, p);
  }
  return earlier;
}
