import type { SequentialModel, TimedOp } from '../model.js';

/**
 * What all traversals know about the tasks in advance. The tasks are renumbered as moves: first the completed ones in
 * the order of completion, then the indeterminate ones in the order of invocation. A traversal is at position p when
 * move p is the first completed one that it has not linearized.
 */
export interface MoveSchedule<State, Op> {
  model: SequentialModel<State, Op>;
  tasks: readonly TimedOp<Op>[];
  /** The number of completed moves, which is also the final position. */
  completed: number;
  /** The distinct operations. */
  ops: readonly Op[];
  /** By move: its index in `tasks`, its index in `ops`, and whether it is a read. */
  taskOf: Int32Array;
  opOf: Int32Array;
  isRead: Uint8Array;
  /** By move: the first position at which it may come next, because it was invoked before that move completed. */
  opensAt: Int32Array;
  /** By move: its index in the order of invocation. */
  invocationOf: Int32Array;
  /** The completed moves in the order of invocation. */
  byInvocation: Int32Array;
  /**
   * By completed move: its bit in a configuration. Moves that are never open together share a bit, so a configuration
   * needs one bit per concurrent client, however long the history is.
   */
  bitOf: Int32Array;
  /** The number of bits in use, which is the largest number of concurrent completed moves. */
  concurrency: number;
}

/** Each loop has a function of its own and uses typed arrays, so that V8 compiles it once and cheaply. */
export function scheduleMoves<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): MoveSchedule<State, Op> {
  const times = listTimes(tasks);
  const invoked = sortIndexes([...tasks.keys()], times.invoke);
  const ended = sortIndexes(
    invoked.filter((task) => tasks[task].end !== undefined),
    times.end,
  );
  // An indeterminate read is of no use.
  const pending = invoked.filter((task) => tasks[task].end === undefined && model.isRead?.(tasks[task].op) !== true);
  const taskOf = new Int32Array(ended.concat(pending));
  return {
    model,
    tasks,
    completed: ended.length,
    taskOf,
    ...numberOperations(model, tasks, taskOf),
    ...placeMoves(times, invoked, taskOf, ended.length),
  };
}

/** By task. `end` is 0 for an indeterminate one. */
interface TaskTimes {
  invoke: Float64Array;
  end: Float64Array;
}

function listTimes(tasks: readonly TimedOp<unknown>[]): TaskTimes {
  const times = { invoke: new Float64Array(tasks.length), end: new Float64Array(tasks.length) };
  for (let task = 0; task < tasks.length; task++) {
    const { invoke, end } = tasks[task];
    times.invoke[task] = invoke;
    times.end[task] = end ?? 0;
  }
  return times;
}

function numberOperations<Op>(model: SequentialModel<unknown, Op>, tasks: readonly TimedOp<Op>[], taskOf: Int32Array) {
  const numbered = { ops: [] as Op[], opOf: new Int32Array(taskOf.length), isRead: new Uint8Array(taskOf.length) };
  const numbers = new Map<unknown, number>();
  for (let move = 0; move < taskOf.length; move++) {
    const { op } = tasks[taskOf[move]];
    const key = typeof op === 'number' ? op : JSON.stringify(op);
    let number = numbers.get(key);
    if (number === undefined) numbers.set(key, (number = numbered.ops.push(op) - 1));
    numbered.opOf[move] = number;
    numbered.isRead[move] = model.isRead?.(op) === true ? 1 : 0;
  }
  return numbered;
}

function placeMoves({ invoke, end }: TaskTimes, invoked: number[], taskOf: Int32Array, completed: number) {
  const placed = {
    opensAt: new Int32Array(taskOf.length),
    invocationOf: new Int32Array(taskOf.length),
    byInvocation: new Int32Array(completed),
    bitOf: new Int32Array(completed),
    concurrency: 0,
  };
  const { opensAt, invocationOf, byInvocation, bitOf } = placed;
  const moveOf = new Int32Array(invoked.length).fill(-1);
  for (let move = 0; move < taskOf.length; move++) moveOf[taskOf[move]] = move;
  const freeBits: number[] = [];
  for (let i = 0, position = 0, listed = 0; i < invoked.length; i++) {
    const task = invoked[i];
    const move = moveOf[task];
    if (move < 0) continue;
    while (position < completed && end[taskOf[position]] < invoke[task]) freeBits.push(bitOf[position++]);
    opensAt[move] = position;
    invocationOf[move] = i;
    if (move >= completed) continue;
    bitOf[move] = freeBits.pop() ?? placed.concurrency++;
    byInvocation[listed++] = move;
  }
  return placed;
}

/** Modifies the list and returns it. */
function sortIndexes(indexes: number[], times: Float64Array): number[] {
  return indexes.sort((a, b) => times[a] - times[b] || a - b);
}
