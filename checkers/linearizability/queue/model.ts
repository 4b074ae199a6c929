import type { SequentialModel } from '../search.js';

export type QueueOp =
  | { is: 'enqueue'; value: string }
  /** `value` is undefined if the queue was empty. The dequeues of a drain share its events, and may have positions. */
  | { is: 'dequeue'; value: string | undefined; position?: number }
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
