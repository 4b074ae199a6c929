import { getOrCreate } from '../../../src/support/collections.js';
import type { SequentialModel, TimedOp } from '../search.js';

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
  taskOf: readonly number[];
  opOf: readonly number[];
  isRead: readonly boolean[];
  /** By move: the first position at which it may come next, because it was invoked before that move completed. */
  opensAt: readonly number[];
  /** By move: its index in the order of invocation. */
  invocationOf: readonly number[];
  /** The completed moves in the order of invocation. */
  byInvocation: readonly number[];
  /**
   * By completed move: its bit in a configuration. Moves that are never open together share a bit, so a configuration
   * needs one bit per concurrent client, however long the history is.
   */
  bitOf: readonly number[];
  /** The number of bits in use, which is the largest number of concurrent completed moves. */
  concurrency: number;
}

export function scheduleMoves<State, Op>(
  model: SequentialModel<State, Op>,
  tasks: readonly TimedOp<Op>[],
): MoveSchedule<State, Op> {
  const invoked = sortIndexes(
    tasks.map((_, index) => index),
    tasks.map(({ invoke }) => invoke),
  );
  const taskOf = sortIndexes(
    invoked.filter((i) => tasks[i].end !== undefined),
    tasks.map(({ end = 0 }) => end),
  );
  const completed = taskOf.length;
  // An indeterminate read is of no use.
  for (const i of invoked) if (tasks[i].end === undefined && model.isRead?.(tasks[i].op) !== true) taskOf.push(i);

  const ops: Op[] = [];
  const opNumbers = new Map<unknown, number>();
  const moveOf = tasks.map(() => -1);
  const opOf = taskOf.map((task, move) => {
    moveOf[task] = move;
    const { op } = tasks[task];
    return getOrCreate(opNumbers, typeof op === 'number' ? op : JSON.stringify(op), () => ops.push(op) - 1);
  });
  const isRead = taskOf.map((task) => model.isRead?.(tasks[task].op) === true);

  const [opensAt, invocationOf, bitOf] = [taskOf.slice(), taskOf.slice(), taskOf.slice(0, completed)];
  const byInvocation: number[] = [];
  const freeBits: number[] = [];
  let position = 0;
  let concurrency = 0;
  invoked.forEach((task, invocation) => {
    const move = moveOf[task];
    if (move < 0) return;
    while (position < completed && tasks[taskOf[position]].end! < tasks[task].invoke) freeBits.push(bitOf[position++]);
    opensAt[move] = position;
    invocationOf[move] = invocation;
    if (move >= completed) return;
    bitOf[move] = freeBits.pop() ?? concurrency++;
    byInvocation.push(move);
  });
  return {
    model,
    tasks,
    completed,
    ops,
    taskOf,
    opOf,
    isRead,
    opensAt,
    invocationOf,
    byInvocation,
    bitOf,
    concurrency,
  };
}

/** Modifies the list and returns it. */
function sortIndexes(indexes: number[], times: readonly number[]): number[] {
  return indexes.sort((a, b) => times[a] - times[b] || a - b);
}
