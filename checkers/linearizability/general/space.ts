import { getOrCreate } from '../../../src/support/collections.js';
import type { SequentialModel, TimedOp } from '../search.js';
import { createTransitionTable, type SearchMeter } from './transitions.js';

/**
 * A prefix of a linearization, reduced to what decides how it can go on. Completed operations are identified by their
 * rank in the order of completion.
 */
export interface Configuration {
  state: number;
  /** The rank of the first operation that is not linearized, which is the number of operations if none is left. */
  position: number;
  /** The sorted ranks of the operations that may come next, because they were invoked before that one completed. */
  open: readonly number[];
  /** How many completed operations are linearized or open. */
  invoked: number;
  /** The sorted operation numbers of the indeterminate operations that are linearized. */
  used: readonly number[];
  path: PathNode | undefined;
}

/** The linearized operations, last first, as indexes into the tasks. */
interface PathNode {
  task: number;
  previous: PathNode | undefined;
}

/** The graph of configurations. A path from an initial configuration to a final one is a linearization. */
export interface SearchSpace<State, Op> {
  meter: SearchMeter;
  /** The completed operations, by rank. */
  completed: readonly TimedOp<Op>[];
  /** Every state reached so far, by number. */
  states: readonly State[];
  initial: readonly Configuration[];
  /** Tries the operations in the order of invocation, because most take effect soon after it, even if they time out. */
  successors(config: Configuration): Generator<Configuration, void, void>;
}

/** Returns the indexes of the linearized tasks, in their order. */
export function linearizedOrderOf({ path }: Configuration): number[] {
  const order: number[] = [];
  for (let node = path; node !== undefined; node = node.previous) order.push(node.task);
  return order.reverse();
}

/** Builds the graph of Wing and Gong (1993). Each reduction below keeps at least one linearization, if there is any. */
export function createSearchSpace<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): SearchSpace<State, Op> {
  const meter: SearchMeter = { steps: 0, bytes: 0 };
  const table = createTransitionTable(model, meter);
  const indexes = tasks.map((_, index) => index);
  const taskAt = indexes.filter((i) => tasks[i].end !== undefined).sort((a, b) => tasks[a].end! - tasks[b].end!);
  const completed = taskAt.map((index) => tasks[index]);
  const opAt = completed.map(({ op }) => table.numberOfOp(op));
  const isReadAt = completed.map(({ op }) => model.isRead?.(op) === true);
  const ranksByInvoke = completed.map((_, rank) => rank).sort((a, b) => completed[a].invoke - completed[b].invoke);
  /** The indeterminate tasks by operation number, in the order of invocation. A read among them is of no use. */
  const indeterminate = new Map<number, number[]>();
  for (const index of indexes.sort((a, b) => tasks[a].invoke - tasks[b].invoke)) {
    const { op, end } = tasks[index];
    if (end === undefined && model.isRead?.(op) !== true)
      getOrCreate(indeterminate, table.numberOfOp(op), () => []).push(index);
  }

  /**
   * Opens the operations that may now come next, and linearizes every open read that is possible. A read changes
   * nothing, so moving it to the front of a linearization leaves that valid. 31 concurrent reads are thus one
   * configuration instead of 2^31.
   */
  function settle(state: number, candidates: number[], from: Omit<Configuration, 'state' | 'open' | 'position'>) {
    let { invoked, path } = from;
    const open: number[] = [];
    const admit = (rank: number): void => {
      if (isReadAt[rank] && table.step(state, opAt[rank])[0] === state) path = { task: taskAt[rank], previous: path };
      else insertSorted(open, rank);
    };
    for (const rank of candidates) admit(rank);
    for (; invoked < completed.length; invoked++) {
      const rank = ranksByInvoke[invoked];
      if (open.length > 0 && completed[rank].invoke > completed[open[0]].end!) break;
      admit(rank);
    }
    meter.steps += 1 + ((candidates.length + from.used.length) >> 4);
    return { state, position: open[0] ?? completed.length, open, invoked, used: from.used, path };
  }

  function* successors(config: Configuration): Generator<Configuration, void, void> {
    const { state, open, invoked, used, path: previous } = config;
    const moves: Move[] = firstOfEachOperation(open).map((rank) => ({ op: opAt[rank], task: taskAt[rank] }));
    for (const move of neededIndeterminate(config)) moves.push(move);
    meter.steps += moves.length >> 2;
    for (const { op, task } of moves.sort((a, b) => tasks[a.task].invoke - tasks[b.task].invoke)) {
      const isCompleted = tasks[task].end !== undefined;
      for (const next of table.step(state, op)) {
        // An indeterminate operation that changes nothing may as well not have happened.
        if (!isCompleted && next === state) continue;
        const others = open.filter((rank) => taskAt[rank] !== task);
        const nowUsed = isCompleted ? used : insertSorted([...used], op);
        yield settle(next, others, { invoked, used: nowUsed, path: { task, previous } });
      }
    }
  }

  /**
   * Of several equal open operations, only the one that completes first is tried. If a linearization starts with
   * another, swapping the two gives the same results, and the other one has more time left.
   */
  function firstOfEachOperation(open: readonly number[]): number[] {
    const ops = new Set<number>();
    meter.steps += 1 + (open.length >> 2);
    return open.filter((rank) => !ops.has(opAt[rank]) && ops.add(opAt[rank]));
  }

  /** Equal indeterminate operations are interchangeable once invoked, so they are used in the order of invocation. */
  function availableIndeterminate({ position, used }: Configuration): Move[] {
    const moves: Move[] = [];
    const deadline = completed[position].end!;
    for (const [op, equalTasks] of indeterminate) {
      if (tasks[equalTasks[0]].invoke > deadline) break;
      meter.steps += 0.125;
      const task = equalTasks[countBelow(used, op + 1) - countBelow(used, op)];
      if (task !== undefined && tasks[task].invoke <= deadline) moves.push({ op, task });
    }
    return moves;
  }

  /**
   * An indeterminate operation has no deadline, so it can wait until an open operation needs it, directly or through
   * another indeterminate one. For a read of 2 that is "cas 1 2", and for that "write 1", but not "write 3".
   */
  function neededIndeterminate(config: Configuration): Move[] {
    let waiting = availableIndeterminate(config);
    if (model.precedes === undefined) return waiting;
    const needed: Move[] = [];
    const state = table.states[config.state];
    const dependents = config.open.map((rank) => opAt[rank]);
    for (let i = 0; i < dependents.length && waiting.length > 0; i++) {
      const isPossible = table.step(config.state, dependents[i]).length > 0;
      const rest: Move[] = [];
      meter.steps += 1 + (waiting.length >> 3);
      for (const move of waiting) {
        const isNeeded = model.precedes(state, table.ops[move.op], table.ops[dependents[i]], isPossible);
        (isNeeded ? needed : rest).push(move);
        if (isNeeded) dependents.push(move.op);
      }
      waiting = rest;
    }
    return needed;
  }

  const initial = model.initialStates.map((state) =>
    settle(table.numberOfState(state), [], { invoked: 0, used: [], path: undefined }),
  );
  return { meter, completed, states: table.states, initial, successors };
}

/** An operation that may come next: its number, and its index among the tasks. */
interface Move {
  op: number;
  task: number;
}

/** Modifies the list and returns it. */
function insertSorted(sorted: number[], value: number): number[] {
  let at = sorted.length;
  for (; at > 0 && sorted[at - 1] > value; at--) sorted[at] = sorted[at - 1];
  sorted[at] = value;
  return sorted;
}

function countBelow(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
