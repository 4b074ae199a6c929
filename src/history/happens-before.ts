import { type Consumption, computeConsumption } from './consumption.js';
import type { History, Process } from './history.js';
import { createVectorStore } from './vector-store.js';

/**
 * Happens-before (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978), recomputed by
 * vector clocks (Fidge 1988, Mattern 1989) in one forward pass: O(rows x processes that are watched) time.
 */
export interface HappensBefore {
  /** Goes on to `row`, included. Rows come in ascending order. */
  step(row: number): void;
  /**
   * What the latest own event of `process` knows: for each process that is watched the number of its own events (position + 1) that
   * happened before that event or are it; all 0 where there was none yet. A view: `step` changes it.
   */
  vector(process: number): Int32Array;
  /** Whether the own event at `position` of `other`, which is watched, is the latest own event of `process`, or happened before it. */
  knows(process: number, other: number, position: number): boolean;
}

/**
 * Happens-before of a history under one of its two bounds. The own events of a process (those with a position) are
 * ordered as they are numbered, and a send happens before the event by which its receiver had consumed it: see
 * readConsumption, whose answer for this bound `consumption` is. Lives of one participant: under `may` a life knows what
 * the lives before it knew, and all that was delivered to them, for it may have been on their disk; under `must` it
 * knows none of that.
 *
 * `must` promises: whatever it orders is ordered, whatever the node did inside. `may` promises: whatever it does not
 * order is not ordered.
 *
 * `isWatched`: the processes of which somebody will ask whether their events are known. Knowledge passes through all; but a
 * client has a new life after each timeout, and a vector with room for each would grow with the history.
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
  /** By row of a send: before it, how often its vector will be asked for; from then on its place in the store, or -1. */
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
    // What came before that life, its own first event knew.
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
  };
}

/** Raises each element of `into` to the one at `start + k` of `from`, where that is larger. */
function mergeMax(into: Int32Array, from: Int32Array, start: number): void {
  for (let k = 0; k < into.length; k++) if (from[start + k]! > into[k]!) into[k] = from[start + k]!;
}

/** By process: the sends whose deliveries the lives before it had got, and not consumed, at its first own event. */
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
    // The first one that begins after it hands it on to the others.
    let successor = later[process[row]!]!;
    while (successor >= 0 && firstOwnEvent[successor]! < row) successor = later[successor]!;
    if (successor >= 0 && firstOwnEvent[successor]! < consumedAt[row]!) inherited[successor]!.push(ref[row]!);
  }
  return inherited;
}

/** For each process the one of the same participant's life before it, or -1. */
function previousIncarnations({ processes }: History): number[] {
  const earlier = processes.map(() => -1);
  const latest = new Map<string, number>();
  for (const p of [...processes.keys()].sort((a, b) => processes[a]!.life - processes[b]!.life)) {
    earlier[p] = latest.get(processes[p]!.participant) ?? -1;
    latest.set(processes[p]!.participant, p);
  }
  return earlier;
}
