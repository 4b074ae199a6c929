import { getOrCreate } from '../analysis/collections.js';
import type { Explanation } from '../core/findings.js';
import { BudgetExhaustedError, type SearchBudget, spendSteps } from '../core/search-budget.js';

/**
 * An object as one client at a time would find it: what it is at the start, and what each operation with its answer makes of it.
 * Pure; states are never changed. States and operations are equal if JSON spells them alike.
 */
export interface SequentialModel<State, Op> {
  /** What it can be at the start. */
  initialStates: readonly State[];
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
export interface TimedOp<Op> {
  /** Its place among the operations of the history. */
  operation: number;
  op: Op;
  /** Rows; `end` is absent where nobody knows whether it has happened: then it may do so at any later time, or never. */
  invoke: number;
  end?: number;
}

/** Operations that can be judged by themselves: no other one has to do with them. */
export interface ObjectPartition<State, Op> {
  /** What they are about. */
  subject: string;
  model: SequentialModel<State, Op>;
  tasks: TimedOp<Op>[];
  /** Where the model has no start: why, and the events that show that there can be none. */
  noInitialState?: { why: string; rows: number[] } | undefined;
  /** Where the model has only some of the starts that there may have been: why. No order from these proves nothing. */
  ambiguity?: string | undefined;
  /** Why the operation that is stuck fits nowhere: one sentence, and the argument. */
  explain(stuck: LinearizationFailure<State, Op>): Explanation;
  /** What an operation did or found, as the rest of a sentence. */
  format(task: TimedOp<Op>): string;
}

/** The operation that fits nowhere, and the states in which the object could be when it ended. */
export interface LinearizationFailure<State, Op> {
  task: TimedOp<Op>;
  states: State[];
  /** All states in which the object may ever have been up to then. */
  seen: readonly State[];
  /** Whether ways were left aside that might have led further: it is stuck in those that were tried. */
  wasPruned: boolean;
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
export function searchLinearization<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
  budget: SearchBudget,
  beam = Number.POSITIVE_INFINITY,
): LinearizationFailure<State, Op> | undefined {
  const table = createTable(model);
  const search: Search = {
    table,
    budget,
    beam,
    wasPruned: false,
    progressMessage: '',
    pending: [],
    indeterminate: new Map(),
  };
  let configs = model.initialStates.map(
    (state): Configuration => ({ state: table.numberOfState(state), done: 0, used: [] }),
  );
  let ended = 0;
  const total = tasks.filter(({ end }) => end !== undefined).length;
  for (const { task, isEnd } of eventsInTimeOrder(tasks)) {
    if (!isEnd) {
      begin(search, task, table.numberOf(task.op));
      continue;
    }
    search.progressMessage = `the first ${ended++} of ${total} have an order, and to try more takes too long`;
    const own = search.pending.find((one) => one.task === task)!;
    const next = advancePast(search, own.bit, configs);
    if (next.length === 0) {
      const states = [...new Set(configs.map(({ state }) => state))].map((state) => table.states[state]);
      return { task, states, seen: table.states, wasPruned: search.wasPruned };
    }
    search.pending = search.pending.filter((one) => one !== own);
    configs = next;
  }
  return undefined;
}

/** More clients than that at the same object are too many to try. */
const MAX_CONCURRENT = 30;

interface Search {
  table: Omit<ReturnType<typeof createTable>, 'states' | 'numberOf' | 'numberOfState'>;
  budget: SearchBudget;
  beam: number;
  wasPruned: boolean;
  /** For who runs out of steps. */
  progressMessage: string;
  /** The operations that are going on and will end, each with a bit of its own. */
  pending: { task: unknown; bit: number; op: number }[];
  /** Those that never do: how many there are of each. */
  indeterminate: Map<number, number>;
}

function begin<Op>({ pending, indeterminate }: Search, task: TimedOp<Op>, op: number): void {
  if (task.end === undefined) {
    indeterminate.set(op, (indeterminate.get(op) ?? 0) + 1);
    return;
  }
  let bit = 1;
  while (pending.some((one) => one.bit === bit)) bit *= 2;
  if (bit === 2 ** MAX_CONCURRENT)
    throw new BudgetExhaustedError(`more than ${MAX_CONCURRENT} went on at the same time, which are too many to try`);
  pending.push({ task, bit, op });
}

/** One way in which all that has ended can have taken effect. */
interface Configuration {
  state: number;
  /** Those of the open operations that have taken effect already, as bits. */
  done: number;
  /** Operations without an end that have taken effect, ascending by number: equal ones stand for each other. */
  used: readonly number[];
}

/** All ways in which the operation of this bit has taken effect. */
function advancePast(search: Search, bit: number, configs: readonly Configuration[]): Configuration[] {
  const seen = createConfigurationSet(search);
  const past = createConfigurationSet(search);
  const stack: Configuration[] = [];
  // Few ways need more than one operation without an end before the next one that has one.
  const maxIndeterminate = search.beam === Number.POSITIVE_INFINITY ? search.beam : 1;
  const reach = (config: Configuration): void => {
    const withReadsApplied = applyPossibleReads(search, config);
    if ((withReadsApplied.done & bit) !== 0) past.add({ ...withReadsApplied, done: withReadsApplied.done & ~bit });
    else if (seen.add(withReadsApplied)) stack.push(withReadsApplied);
  };
  for (const config of configs) reach(config);
  for (let config = stack.pop(); config !== undefined; config = stack.pop()) {
    for (const { bit: one, op } of search.pending) {
      if ((config.done & one) !== 0) continue;
      const done = config.done | one;
      for (const { state, used } of linearizeNext(search, maxIndeterminate, op, config)) reach({ state, done, used });
    }
  }
  return past.all();
}

/** A read that is possible now loses nothing by it, and need not be thought of any more. */
function applyPossibleReads({ table, pending }: Search, config: Configuration): Configuration {
  let { done } = config;
  for (const { bit, op } of pending) {
    if ((done & bit) === 0 && table.isRead(op) && table.step(config.state, op).length > 0) done |= bit;
  }
  return done === config.done ? config : { ...config, done };
}

type PartialConfiguration = Pick<Configuration, 'state' | 'used'>;

/** The ways in which an operation can take effect next, with at most so many before it that have no end. */
function linearizeNext(
  search: Search,
  maxIndeterminate: number,
  op: number,
  from: PartialConfiguration,
): PartialConfiguration[] {
  const { table, indeterminate } = search;
  spendSteps(search.budget, 1, search.progressMessage);
  const after = table.step(from.state, op);
  const configs = after.map((state) => ({ state, used: from.used }));
  for (const [other, count] of indeterminate) {
    if (countOf(other, from.used) >= count || !table.precedes(from.state, other, op, after.length > 0)) continue;
    if (maxIndeterminate === 0) {
      search.wasPruned = true;
      break;
    }
    const used = [...from.used, other].sort((a, b) => a - b);
    // That one may need another one before it.
    for (const config of linearizeNext(search, maxIndeterminate - 1, other, { state: from.state, used }))
      configs.push(...linearizeNext(search, maxIndeterminate - 1 - (config.used.length - used.length), op, config));
  }
  return configs;
}

function countOf(op: number, used: readonly number[]): number {
  let count = 0;
  for (const one of used) if (one === op) count++;
  return count;
}

/** Ways without those that have used more for the same. */
function createConfigurationSet(search: Search) {
  const byKey = new Map<number, Configuration[]>();
  return {
    /** Whether it brings anything new. */
    add(config: Configuration): boolean {
      const key = config.state * 2 ** MAX_CONCURRENT + config.done;
      const known = byKey.get(key);
      if (known === undefined) {
        byKey.set(key, [config]);
        return true;
      }
      if (known.some(({ used }) => isSubMultiset(used, config.used))) return false;
      const kept = [...known.filter(({ used }) => !isSubMultiset(config.used, used)), config];
      byKey.set(key, kept);
      if (kept.length <= search.beam) return true;
      // Who has used the fewest has the most left.
      search.wasPruned = true;
      kept.sort((a, b) => a.used.length - b.used.length);
      return kept.pop() !== config;
    },
    all: () => [...byKey.values()].flat(),
  };
}

/** Whether all of the first stand in the second, as often; both ascending. */
function isSubMultiset(some: readonly number[], all: readonly number[]): boolean {
  let at = 0;
  for (const one of some) {
    while (at < all.length && all[at] < one) at++;
    if (all[at++] !== one) return false;
  }
  return true;
}

/** States and operations by number, so that equal ones are compared and stepped once. */
function createTable<State, Op>(model: SequentialModel<State, Op>) {
  const states = createInterner<State>();
  const ops = createInterner<Op>();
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

function createInterner<T>() {
  const numbers = new Map<string, number>();
  const all: T[] = [];
  return { all, numberOf: (value: T) => getOrCreate(numbers, JSON.stringify(value), () => all.push(value) - 1) };
}

/** Beginnings and ends in their order. */
function eventsInTimeOrder<Op>(tasks: readonly TimedOp<Op>[]): { task: TimedOp<Op>; isEnd: boolean }[] {
  const moments = tasks.flatMap((task) => [
    { at: task.invoke, task, isEnd: false },
    ...(task.end === undefined ? [] : [{ at: task.end, task, isEnd: true }]),
  ]);
  return moments.sort((a, b) => a.at - b.at);
}
