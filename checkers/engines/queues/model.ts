/**
 * The sequential specification of a FIFO queue, for the linearizability search. A state lists the values from the head on. `step`
 * returns the states that may follow an operation, and none if its result is impossible.
 *
 * An indeterminate operation, such as one that timed out, may take effect at any later time or never. Trying it everywhere is
 * expensive, so the search postpones it unless `precedes` says that its place matters. With the state [a] and a pending `take`:
 *
 *     dequeue returns a         fits, so the `take` can wait
 *     dequeue finds nothing     does not fit, so the search tries the `take` first
 */

import type { SequentialModel } from '../order/model.js';

export type QueueOp =
  | { is: 'enqueue'; value: string }
  /**
   * `value` is undefined if the queue was empty. A drain is one operation that removes all elements, and becomes one dequeue for each.
   * If their order is known, `drain` is the event of its invocation, and `position` is the element's index in its result.
   */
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
  /** Whether the search must try the indeterminate operation `pending` before `op`. `isPossible` says that `op` fits as it is. */
  precedes(_, pending, op, isPossible) {
    switch (op.is) {
      // Later dequeues show the order of two enqueues. A removal at the head can as well follow the enqueue.
      case 'enqueue':
        return pending.is === 'enqueue';
      // The `take` would otherwise remove the value that the dequeue needs.
      case 'take':
        return pending.is === 'dequeue';
      // Any operation may help a dequeue that does not fit, by adding its value or removing one ahead of it.
      case 'dequeue':
        return !isPossible;
    }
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
