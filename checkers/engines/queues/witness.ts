import TinyQueue from 'tinyqueue';
import { firstAbove } from '../../../src/support/numbers.js';
import { NEVER_DEQUEUED, type Stay } from './stays.js';

/** A dequeue finds the queue empty just after the event `time`, when no value is certain to be in it. */
export interface EmptyMoment {
  task: number;
  time: number;
}

/**
 * Builds a linearization of a queue that has no violation. `stays` must be in the order of their enqueues' invocations.
 *
 * The empty moments cut the history into phases. Each value passes through the queue in the first phase in which both
 * of its calls have begun. Within a phase the values go in one order, and every call takes effect as early as it can.
 */
export function buildQueueWitness(stays: readonly Stay[], empties: readonly EmptyMoment[]): number[] {
  const moments = empties.toSorted((a, b) => a.time - b.time);
  const times = moments.map(({ time }) => time);
  const phases = Array.from({ length: moments.length + 1 }, (): Stay[] => []);
  for (const stay of orderValues(stays))
    phases[firstAbove(times, Math.max(stay.enqueue.invoke, stay.dequeue.invoke) - 1)].push(stay);

  const effects: { task: number; time: number }[] = [];
  for (const [phase, values] of phases.entries()) {
    let enqueued = times[phase - 1] ?? -Infinity;
    let dequeued = enqueued;
    for (const { enqueue, dequeue } of values) {
      enqueued = Math.max(enqueued, enqueue.invoke);
      effects.push({ task: enqueue.task, time: enqueued });
      dequeued = Math.max(dequeued, enqueued, dequeue.invoke);
      // A dequeue behind a value that never leaves is indeterminate, and is left out.
      if (dequeue !== NEVER_DEQUEUED && dequeued < Infinity) effects.push({ task: dequeue.task, time: dequeued });
    }
    if (phase < moments.length) effects.push(moments[phase]);
  }
  // The sort is stable, so effects at the same time stay in the order in which they were added.
  return effects.sort((a, b) => a.time - b.time).map(({ task }) => task);
}

/**
 * Orders the values as they pass through the queue. A value can be next if its enqueue begins before any call on a
 * remaining value completes. Of those, the one whose dequeue begins first delays the others least.
 */
function orderValues(stays: readonly Stay[]): Stay[] {
  const deadlineOf = ({ enqueue, dequeue }: Stay) => Math.min(enqueue.end, dequeue.end);
  // Two values that are never dequeued differ by NaN, and are a tie.
  const candidates = new TinyQueue<Stay>([], (a, b) => a.dequeue.invoke - b.dequeue.invoke || 0);
  const order = new Set<Stay>();
  let next = 0;
  for (const urgent of stays.toSorted((a, b) => deadlineOf(a) - deadlineOf(b))) {
    while (next < stays.length && stays[next].enqueue.invoke < deadlineOf(urgent)) candidates.push(stays[next++]);
    while (!order.has(urgent)) order.add(candidates.pop()!);
  }
  return [...order];
}
