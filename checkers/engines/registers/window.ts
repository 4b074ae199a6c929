import { NEVER, NO_VALUE, type RegisterCall, UNREAD_VALUE } from './graph.js';
import type { RegisterWork } from './meter.js';
import type { RegisterRefutation } from './refutation.js';
import { createInitialOrders, listStarvedCalls, startSweep, sweepCompletion, sweepInvocation } from './sweep/sweep.js';
import type { RegisterTimeline } from './timeline.js';

export interface EventWindow {
  /** Indexes into the timeline's events, both inclusive. */
  first: number;
  last: number;
  /** The most partial orders to keep. */
  width: number;
  reusesIndeterminate: boolean;
}

/**
 * Sweeps a window of the events without dropping any order. The window may start from any value, and the calls that
 * are open at its start are optional. Both only add orders, so if the window has none, the history has none.
 */
export function* refuteWindow(
  timeline: RegisterTimeline,
  { first, last, width, reusesIndeterminate }: EventWindow,
  meter: RegisterWork,
): Generator<void, RegisterRefutation | 'has-order' | 'too-wide'> {
  const { events } = timeline;
  const start = events[first].isEnd ? events[first].call.end : events[first].call.invoke;
  const since = first === 0 ? -1 : start;
  const open = timeline.calls.filter(({ invoke, end }) => invoke < since && end >= since && end < NEVER);
  const values = first === 0 ? timeline.initialValues : listValuesAt(timeline, since);
  meter.steps += timeline.calls.length >> 6;
  const orders = createInitialOrders(values, open);
  const sweep = startSweep({ timeline, meter, since, reusesIndeterminate, orders, isLossy: false }, open);
  for (let index = first; index <= last; index++) {
    const { call, isEnd } = events[index];
    if (isEnd) yield* sweepCompletion(sweep, call, width + values.length, NEVER);
    else sweepInvocation(sweep, call);
    if (sweep.isLossy) return 'too-wide';
    // A window gives no witness, so its placements would only take memory.
    for (const order of sweep.orders) order.trace = undefined;
    if (sweep.orders.length > 0) continue;
    const starved = listStarvedCalls(sweep).at(0)?.task;
    return { reason: 'no-order', task: call.task, starved, since: first === 0 ? undefined : Math.ceil(since) };
  }
  return 'has-order';
}

/** The values that the register may hold at `time`. UNREAD_VALUE stands for those that no later call can find. */
function listValuesAt({ values, initialValues }: RegisterTimeline, time: number): number[] {
  const isInitial = new Set(initialValues);
  const isUnfinished = ({ end }: RegisterCall) => end >= time;
  const possible = [...values.keys()].filter((value) => {
    const { producers, consumers, outgoing } = values[value];
    if (value === UNREAD_VALUE) return false;
    if (!isInitial.has(value) && (producers.at(0)?.invoke ?? NEVER) >= time) return false;
    return (
      consumers.some(isUnfinished) ||
      outgoing.some(({ effect }) => effect.indeterminate.length > 0 || effect.finds === NO_VALUE)
    );
  });
  return [UNREAD_VALUE, ...possible];
}
