import { kept } from '../evidence/kept.js';
import { type Budget, OutOfBudget, spend } from '../transactions/budget.js';
import type { Argument } from '../verdict/findings.js';

/**
 * An object as one client at a time would find it: what it is at the start, and what each operation with its answer makes of it.
 * Pure; states are never changed. States and operations are equal if JSON spells them alike.
 */
export interface Model<State, Op> {
  /** What it can be at the start. */
  starts: readonly State[];
  /** The states in which it can be afterwards; none: the operation cannot have come to this answer here. */
  step(state: State, op: Op): readonly State[];
  /** Whether it leaves every state as it is. */
  isRead(op: Op): boolean;
  /**
   * Whether `open`, an operation of which nobody knows whether it has happened, may have to come before `op` in this state: it
   * helps to make `op` possible, or would have another effect behind it. What need not come now can still come later.
   */
  precedes(state: State, open: Op, op: Op, isPossible: boolean): boolean;
}

/** One operation on the object. */
export interface Task<Op> {
  /** Its place among the operations of the history. */
  operation: number;
  op: Op;
  /** Rows; `end` is absent where nobody knows whether it has happened: then it may do so at any later time, or never. */
  invoke: number;
  end?: number;
}

/** Operations that can be judged by themselves: no other one has to do with them. */
export interface Part<State, Op> {
  /** What they are about. */
  about: string;
  model: Model<State, Op>;
  tasks: Task<Op>[];
  /** Where the model has no start: why, and the events that show that there can be none. */
  unfounded?: { why: string; rows: number[] } | undefined;
  /** Where the model has only some of the starts that there may have been: why. No order from these proves nothing. */
  doubt?: string | undefined;
  /** Why the operation that is stuck fits nowhere: one sentence, and the argument. */
  explain(stuck: Stuck<State, Op>): Argument;
  /** What an operation did or found, as the rest of a sentence. */
  spell(task: Task<Op>): string;
}

/** The operation that fits nowhere, and the states in which the object could be when it ended. */
export interface Stuck<State, Op> {
  task: Task<Op>;
  states: State[];
  /** All states in which the object may ever have been up to then. */
  seen: readonly State[];
  /** Whether ways were left aside that might have led further: it is stuck in those that were tried. */
  isUnsure: boolean;
}

/**
 * Whether the operations have an order that keeps to real time and explains all answers (Herlihy and Wing 1990). Time is gone
 * through once; what is carried along is every way in which the operations so far can have taken effect. When an operation ends
 * it must have done so (just-in-time linearization, Lowe 2017).
 *
 *     a: write 1 |-----|          after a's end: {1}
 *     b:     write 2 |-----|      or {2, b done}, {1, b done}
 *     c:                 read 1   which leaves the second
 *
 * Three things keep the ways few. A read that is possible takes effect at once, for it changes nothing. An operation without an
 * end comes in only where it may have to. And of two ways that differ in these alone, the one that has used fewer is enough.
 * `beam`: how many ways are kept that differ in nothing else. Throws OutOfBudget.
 */
export function searchOrder<State, Op>(
  model: Model<State, Op>,
  tasks: readonly Task<Op>[],
  budget: Budget,
  beam = Number.POSITIVE_INFINITY,
): Stuck<State, Op> | undefined {
  const table = createTable(model);
  const search: Search = { table, budget, beam, isUnsure: false, howFar: '', ending: [], endless: new Map() };
  let ways = model.starts.map((state): Way => ({ state: table.numberOfState(state), done: 0, used: [] }));
  let ended = 0;
  const total = tasks.filter(({ end }) => end !== undefined).length;
  for (const { task, isEnd } of inTime(tasks)) {
    if (!isEnd) {
      begin(search, task, table.numberOf(task.op));
      continue;
    }
    search.howFar = `the first ${ended++} of ${total} have an order, and to try more takes too long`;
    const own = search.ending.find((one) => one.task === task)!;
    const next = waysPast(search, own.bit, ways);
    if (next.length === 0) {
      const states = [...new Set(ways.map(({ state }) => state))].map((state) => table.states[state]);
      return { task, states, seen: table.states, isUnsure: search.isUnsure };
    }
    search.ending = search.ending.filter((one) => one !== own);
    ways = next;
  }
  return undefined;
}

/** More clients than that at the same object are too many to try. */
const MOST_AT_ONCE = 30;

interface Search {
  table: Omit<ReturnType<typeof createTable>, 'states' | 'numberOf' | 'numberOfState'>;
  budget: Budget;
  beam: number;
  isUnsure: boolean;
  /** For who runs out of steps. */
  howFar: string;
  /** The operations that are going on and will end, each with a bit of its own. */
  ending: { task: unknown; bit: number; op: number }[];
  /** Those that never do: how many there are of each. */
  endless: Map<number, number>;
}

function begin<Op>({ ending, endless }: Search, task: Task<Op>, op: number): void {
  if (task.end === undefined) {
    endless.set(op, (endless.get(op) ?? 0) + 1);
    return;
  }
  let bit = 1;
  while (ending.some((one) => one.bit === bit)) bit *= 2;
  if (bit === 2 ** MOST_AT_ONCE)
    throw new OutOfBudget(`more than ${MOST_AT_ONCE} went on at the same time, which are too many to try`);
  ending.push({ task, bit, op });
}

/** One way in which all that has ended can have taken effect. */
interface Way {
  state: number;
  /** Those of the open operations that have taken effect already, as bits. */
  done: number;
  /** Operations without an end that have taken effect, ascending by number: equal ones stand for each other. */
  used: readonly number[];
}

/** All ways in which the operation of this bit has taken effect. */
function waysPast(search: Search, bit: number, ways: readonly Way[]): Way[] {
  const seen = createWays(search);
  const past = createWays(search);
  const toDo: Way[] = [];
  // Few ways need more than one operation without an end before the next one that has one.
  const most = search.beam === Number.POSITIVE_INFINITY ? search.beam : 1;
  const reach = (way: Way): void => {
    const settled = withReads(search, way);
    if ((settled.done & bit) !== 0) past.add({ ...settled, done: settled.done & ~bit });
    else if (seen.add(settled)) toDo.push(settled);
  };
  for (const way of ways) reach(way);
  for (let way = toDo.pop(); way !== undefined; way = toDo.pop()) {
    for (const { bit: one, op } of search.ending) {
      if ((way.done & one) !== 0) continue;
      const done = way.done | one;
      for (const { state, used } of waysWith(search, most, op, way)) reach({ state, done, used });
    }
  }
  return past.all();
}

/** A read that is possible now loses nothing by it, and need not be thought of any more. */
function withReads({ table, ending }: Search, way: Way): Way {
  let { done } = way;
  for (const { bit, op } of ending) {
    if ((done & bit) === 0 && table.isRead(op) && table.step(way.state, op).length > 0) done |= bit;
  }
  return done === way.done ? way : { ...way, done };
}

type Place = Pick<Way, 'state' | 'used'>;

/** The ways in which an operation can take effect next, with at most so many before it that have no end. */
function waysWith(search: Search, most: number, op: number, from: Place): Place[] {
  const { table, endless } = search;
  spend(search.budget, 1, search.howFar);
  const after = table.step(from.state, op);
  const ways = after.map((state) => ({ state, used: from.used }));
  for (const [other, count] of endless) {
    if (countOf(other, from.used) >= count || !table.precedes(from.state, other, op, after.length > 0)) continue;
    if (most === 0) {
      search.isUnsure = true;
      break;
    }
    const used = [...from.used, other].sort((a, b) => a - b);
    // That one may need another one before it.
    for (const way of waysWith(search, most - 1, other, { state: from.state, used }))
      ways.push(...waysWith(search, most - 1 - (way.used.length - used.length), op, way));
  }
  return ways;
}

function countOf(op: number, used: readonly number[]): number {
  let count = 0;
  for (const one of used) if (one === op) count++;
  return count;
}

/** Ways without those that have used more for the same. */
function createWays(search: Search) {
  const byPlace = new Map<number, Way[]>();
  return {
    /** Whether it brings anything new. */
    add(way: Way): boolean {
      const place = way.state * 2 ** MOST_AT_ONCE + way.done;
      const known = byPlace.get(place);
      if (known === undefined) {
        byPlace.set(place, [way]);
        return true;
      }
      if (known.some(({ used }) => isWithin(used, way.used))) return false;
      const kept = [...known.filter(({ used }) => !isWithin(way.used, used)), way];
      byPlace.set(place, kept);
      if (kept.length <= search.beam) return true;
      // Who has used the fewest has the most left.
      search.isUnsure = true;
      kept.sort((a, b) => a.used.length - b.used.length);
      return kept.pop() !== way;
    },
    all: () => [...byPlace.values()].flat(),
  };
}

/** Whether all of the first stand in the second, as often; both ascending. */
function isWithin(some: readonly number[], all: readonly number[]): boolean {
  let at = 0;
  for (const one of some) {
    while (at < all.length && all[at] < one) at++;
    if (all[at++] !== one) return false;
  }
  return true;
}

/** States and operations by number, so that equal ones are compared and stepped once. */
function createTable<State, Op>(model: Model<State, Op>) {
  const states = createNumbers<State>();
  const ops = createNumbers<Op>();
  /** By operation, then by state. */
  const steps: (readonly number[])[][] = [];
  const reads: boolean[] = [];
  return {
    /** All that there were so far. */
    states: states.all,
    numberOfState: states.numberOf,
    numberOf: ops.numberOf,
    isRead: (op: number) => (reads[op] ??= model.isRead(ops.all[op])),
    /** The states after an operation. */
    step(state: number, op: number): readonly number[] {
      const known = (steps[op] ??= []);
      return (known[state] ??= model.step(states.all[state], ops.all[op]).map(states.numberOf));
    },
    precedes: (state: number, open: number, op: number, isPossible: boolean) =>
      model.precedes(states.all[state], ops.all[open], ops.all[op], isPossible),
  };
}

function createNumbers<T>() {
  const numbers = new Map<string, number>();
  const all: T[] = [];
  return { all, numberOf: (thing: T) => kept(numbers, JSON.stringify(thing), () => all.push(thing) - 1) };
}

/** Beginnings and ends in their order. */
function inTime<Op>(tasks: readonly Task<Op>[]): { task: Task<Op>; isEnd: boolean }[] {
  const moments = tasks.flatMap((task) => [
    { at: task.invoke, task, isEnd: false },
    ...(task.end === undefined ? [] : [{ at: task.end, task, isEnd: true }]),
  ]);
  return moments.sort((a, b) => a.at - b.at);
}
