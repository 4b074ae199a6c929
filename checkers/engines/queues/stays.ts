import type { TimedOp } from '../order/model.js';
import type { QueueOp } from './model.js';

/** An operation's index among the tasks, and its interval. An indeterminate operation ends at Infinity. */
export interface QueueCall {
  task: number;
  invoke: number;
  end: number;
}

/** The enqueue of a value and the dequeue that removes it. The value is certainly in the queue between the two. */
export interface Stay {
  enqueue: QueueCall;
  dequeue: QueueCall;
}

/** The dequeue of a value that stays in the queue. */
export const NEVER_DEQUEUED: QueueCall = { task: -1, invoke: Infinity, end: Infinity };

/** Why a queue of distinct values has no linearization. */
export type QueueViolation =
  | { is: 'invented'; dequeue: QueueCall }
  | { is: 'repeated'; dequeue: QueueCall; earlier: QueueCall; enqueue: QueueCall }
  | { is: 'overtaken'; ahead: Stay; behind: Stay }
  /** At every moment of the dequeue, one of `stays` is in the queue. */
  | { is: 'not-empty'; dequeue: QueueCall; stays: Stay[] };

export interface QueueStays {
  is: 'stays';
  /** In the order in which the enqueues were invoked. */
  stays: Stay[];
  /** The dequeues that found the queue empty. */
  empties: QueueCall[];
}

/**
 * Pairs each dequeue with the enqueue of its value. The tasks must be in the order of invocation, and no value may be
 * enqueued twice.
 *
 * An indeterminate enqueue whose value was never seen is dropped: it could only get in the way. Indeterminate dequeues
 * may have removed values that were never seen again. The earliest such dequeue gets the value whose enqueue completed
 * first, and so on, because that makes the time in which some such value must be in the queue as short as possible.
 */
export function pairQueueCalls(tasks: readonly TimedOp<QueueOp>[]): QueueStays | QueueViolation {
  const calls = tasks.map(({ op, invoke, end = Infinity }, task) => ({ op, call: { task, invoke, end } }));
  const byValue = new Map<string, Stay>();
  for (const { op, call } of calls)
    if (op.is === 'enqueue') byValue.set(op.value, { enqueue: call, dequeue: NEVER_DEQUEUED });
  const indeterminate: QueueCall[] = [];
  const empties: QueueCall[] = [];
  for (const { op, call } of calls) {
    if (op.is === 'enqueue') continue;
    if (op.is === 'take') indeterminate.push(call);
    else if (op.value === undefined) empties.push(call);
    else {
      const stay = byValue.get(op.value);
      if (stay === undefined || call.end < stay.enqueue.invoke) return { is: 'invented', dequeue: call };
      if (stay.dequeue !== NEVER_DEQUEUED)
        return { is: 'repeated', dequeue: call, earlier: stay.dequeue, enqueue: stay.enqueue };
      stay.dequeue = call;
    }
  }
  const stays = [...byValue.values()].filter(({ enqueue, dequeue }) => Math.min(enqueue.end, dequeue.end) < Infinity);
  const unseen = stays
    .filter(({ dequeue }) => dequeue === NEVER_DEQUEUED)
    .sort((a, b) => a.enqueue.end - b.enqueue.end);
  for (const [i, stay] of unseen.entries()) stay.dequeue = indeterminate[i] ?? NEVER_DEQUEUED;
  return { is: 'stays', stays, empties };
}
