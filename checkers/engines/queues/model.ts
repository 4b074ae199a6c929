import type { SequentialModel } from '../order/model.js';

export type QueueOp =
  | { is: 'enqueue'; value: string }
  /** `value` is undefined if the queue was empty. A dequeue of an ordered drain has the drain's invoke, and its position. */
  | { is: 'dequeue'; value: string | undefined; drain?: number; position?: number }
  /** A dequeue with an unknown result. */
  | { is: 'take' };

export const queueModel: SequentialModel<readonly string[], QueueOp> = {
  initialStates: [[]],
  isRead: (op) => op.is === 'dequeue' && op.value === undefined,
  step(values, op) {
    if (op.is === 'enqueue') return [[...values, op.value]];
    if (op.is === 'take') return [values.slice(1)];
    if (op.value === undefined) return values.length === 0 ? [values] : [];
    return values[0] === op.value ? [values.slice(1)] : [];
  },
  /**
   * The order of two enqueues is observable. Any indeterminate operation may enable a dequeue that is otherwise
   * impossible. A dequeue also changes which value a `take` removes.
   */
  precedes(_, pending, op, isPossible) {
    if (op.is === 'enqueue') return pending.is === 'enqueue';
    return op.is === 'take' ? pending.is === 'dequeue' : !isPossible;
  },
};

export interface DrainedQueue {
  values: readonly string[];
  /** For each drain that has begun: how many elements it has removed. */
  removed: Readonly<Record<number, number>>;
}

/** The dequeues of a drain share its events, so real time does not order them. This queue orders them by position. */
export const drainedQueueModel: SequentialModel<DrainedQueue, QueueOp> = {
  initialStates: [{ values: [], removed: {} }],
  isRead: queueModel.isRead!,
  step(state, op) {
    let { removed } = state;
    if (op.is === 'dequeue' && op.drain !== undefined && op.value !== undefined) {
      if (op.position !== (removed[op.drain] ?? 0)) return [];
      removed = { ...removed, [op.drain]: op.position + 1 };
    }
    return queueModel.step(state.values, op).map((values) => ({ values, removed }));
  },
  precedes: ({ values }, ...rest) => queueModel.precedes!(values, ...rest),
};
