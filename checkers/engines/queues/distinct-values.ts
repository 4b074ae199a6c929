import { firstAbove } from '../../../src/support/numbers.js';
import type { TimedOp } from '../order/model.js';
import type { QueueOp } from './model.js';
import { pairQueueCalls, type QueueViolation, type Stay } from './stays.js';
import { buildQueueWitness, type EmptyMoment } from './witness.js';

/** Whether `decideDistinctQueue` applies: no value is enqueued twice, and only a `take` lacks a dequeue's result. */
export function hasDistinctValues(tasks: readonly TimedOp<QueueOp>[]): boolean {
  const values = tasks.flatMap(({ op }) => (op.is === 'enqueue' ? [op.value] : []));
  const isPlain = tasks.every(({ op, end }) => op.is === 'enqueue' || (op.is === 'take') === (end === undefined));
  return isPlain && new Set(values).size === values.length;
}

/**
 * Decides a queue of distinct values in O(n log n). It is linearizable unless a value is invented, is dequeued twice or
 * overtakes another, or the queue is found empty while it must hold some value (Henzinger, Sezgin and Vafeiadis 2013).
 */
export function decideDistinctQueue(
  tasks: readonly TimedOp<QueueOp>[],
): { is: 'linearizable'; order: number[] } | QueueViolation {
  const paired = pairQueueCalls(tasks);
  if (paired.is !== 'stays') return paired;
  const { stays, empties } = paired;
  const acknowledged = stays.filter(({ enqueue }) => enqueue.end < Infinity);
  acknowledged.sort((a, b) => a.enqueue.end - b.enqueue.end);
  const overtaking = findOvertaking(stays, acknowledged) ?? findOvertakingInDrain(stays, tasks);
  if (overtaking !== undefined) return overtaking;

  const periods = findOccupiedPeriods(acknowledged);
  const starts = periods.map(({ from }) => from);
  const moments: EmptyMoment[] = [];
  for (const dequeue of empties) {
    const period = periods[firstAbove(starts, dequeue.invoke) - 1];
    const time = Math.max(dequeue.invoke, period?.to ?? -Infinity);
    if (time < dequeue.end) moments.push({ task: dequeue.task, time });
    else {
      const during = period.stays.filter((one) => one.enqueue.end < dequeue.end && one.dequeue.invoke > dequeue.invoke);
      return { is: 'not-empty', dequeue, stays: during };
    }
  }
  return { is: 'linearizable', order: buildQueueWitness(stays, moments) };
}

/**
 * Finds two values that enter in one order and leave in the other. `acknowledged` is sorted by the end of the enqueue.
 *
 *     enqueue 1 |--|                       dequeue 1 |--|     (or never)
 *          enqueue 2 |--|   dequeue 2 |--|
 */
function findOvertaking(stays: readonly Stay[], acknowledged: readonly Stay[]): QueueViolation | undefined {
  /** Of the values enqueued before the current one, the last to leave. */
  let ahead: Stay | undefined;
  let next = 0;
  for (const behind of stays) {
    for (; next < acknowledged.length && acknowledged[next].enqueue.end < behind.enqueue.invoke; next++)
      if (ahead === undefined || acknowledged[next].dequeue.invoke > ahead.dequeue.invoke) ahead = acknowledged[next];
    if (ahead !== undefined && behind.dequeue.end < ahead.dequeue.invoke) return { is: 'overtaken', ahead, behind };
  }
  return undefined;
}

/** Finds two values that one drain lists in the opposite order of their enqueues. */
function findOvertakingInDrain(stays: readonly Stay[], tasks: readonly TimedOp<QueueOp>[]): QueueViolation | undefined {
  const positionOf = ({ dequeue }: Stay) => (tasks[dequeue.task]?.op as { position?: number } | undefined)?.position;
  const drained = stays
    .filter((stay) => positionOf(stay) !== undefined)
    .sort((a, b) => positionOf(a)! - positionOf(b)!);
  for (const drain of Map.groupBy(drained, ({ dequeue }) => dequeue.invoke).values()) {
    /** Of the values listed so far, the last to enter. */
    let [behind] = drain;
    for (const ahead of drain) {
      if (ahead.enqueue.end < behind.enqueue.invoke) return { is: 'overtaken', ahead, behind };
      if (ahead.enqueue.invoke > behind.enqueue.invoke) behind = ahead;
    }
  }
  return undefined;
}

/** The maximal periods in which the queue cannot be empty. Each is a chain of overlapping stays. */
function findOccupiedPeriods(acknowledged: readonly Stay[]) {
  const periods: { from: number; to: number; stays: Stay[] }[] = [];
  for (const stay of acknowledged) {
    const from = stay.enqueue.end;
    const to = stay.dequeue.invoke;
    const last = periods.at(-1);
    if (last !== undefined && from < last.to) {
      if (to > last.to) last.stays.push(stay);
      last.to = Math.max(last.to, to);
    } else if (from < to) periods.push({ from, to, stays: [stay] });
  }
  return periods;
}
