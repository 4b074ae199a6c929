/**
 * The queues engine decides whether a FIFO queue is linearizable. If no value is enqueued twice, that needs no search. Each dequeue
 * belongs to one enqueue, and the two make up the value's stay in the queue (stays.ts). Every violation is then one of a few
 * patterns among the stays (distinct-values.ts), such as overtaking:
 *
 *     enqueue 1 |--|                          1 entered before 2, and left after it: a violation.
 *     enqueue 2      |--|                     If the enqueues overlapped, or the dequeues did, the history would be valid.
 *     dequeue 2           |--|
 *     dequeue 1                |--|
 *
 * If no pattern occurs, witness.ts builds the order. This file makes one partition of each queue for the order engine, whose general
 * search decides the queues with repeated values.
 */

import type { History } from '../../../src/history/history.js';
import { OBJECT_OP, type ObjectLog } from '../../../src/history/object-log.js';
import { tokenText } from '../../../src/history/transactions/tokens.js';
import { withGeneralSearch } from '../order/general-partition.js';
import type { TimedOp } from '../order/model.js';
import { createObjectTasks, formatObjectSubject, groupOperationsByObject } from '../order/object-tasks.js';
import type { SearchPartition } from '../order/partition.js';
import { decideDistinctQueue, hasDistinctValues } from './distinct-values.js';
import { explainQueueFailure, explainQueueViolation, formatQueueOp } from './explain.js';
import { type DrainedQueue, drainedQueueModel, type QueueOp, queueModel } from './model.js';

/** Returns one partition for each queue in the log. */
export function* partitionQueueLog(history: History, log: ObjectLog): Generator<SearchPartition> {
  for (const [object, indexes] of groupOperationsByObject(log).entries()) {
    const tasks = createObjectTasks(log, indexes, queueOpAt);
    const subject = formatObjectSubject(log, object);
    const hasDrains = tasks.some(({ op }) => op.is === 'dequeue' && op.drain !== undefined);
    if (hasDrains && !hasDistinctValues(tasks)) yield createDrainedQueuePartition(history, subject, tasks);
    else yield createQueuePartition(history, subject, tasks);
  }
}

/** The tasks must be in the order of invocation. A queue with a repeated value needs the general search. */
function createQueuePartition(
  history: History,
  subject: string,
  tasks: TimedOp<QueueOp>[],
): SearchPartition<readonly string[], QueueOp> {
  const general = withGeneralSearch(history, {
    subject,
    model: queueModel,
    tasks,
    explain: (failure) => explainQueueFailure(failure, subject, history),
    format: ({ op }) => formatQueueOp(op),
  });
  return {
    ...general,
    formatState: (values) => `[${values.join(', ')}]`,
    *search() {
      if (!hasDistinctValues(tasks)) return yield* general.search();
      const result = decideDistinctQueue(tasks);
      if (result.is === 'linearizable') return result;
      return { is: 'violation', explain: () => explainQueueViolation(result, subject, tasks, history) };
    },
  };
}

function createDrainedQueuePartition(
  history: History,
  subject: string,
  tasks: TimedOp<QueueOp>[],
): SearchPartition<DrainedQueue, QueueOp> {
  const general = withGeneralSearch(history, {
    subject,
    model: drainedQueueModel,
    tasks,
    explain: ({ task, states }) =>
      explainQueueFailure({ task, states: states.map(({ values }) => values) }, subject, history),
    format: ({ op }) => formatQueueOp(op),
  });
  return { ...general, formatState: ({ values }) => `[${values.join(', ')}]` };
}

function queueOpAt(log: ObjectLog, index: number): QueueOp {
  const value = Number.isNaN(log.value[index]) ? undefined : tokenText(log.tokens, log.value[index]);
  if (log.operation[index] === OBJECT_OP.enqueue) return { is: 'enqueue', value: value! };
  if (log.end[index] < 0) return { is: 'take' };
  const position = log.newValue[index];
  return { is: 'dequeue', value, ...(!Number.isNaN(position) && { drain: log.invoke[index], position }) };
}
