/**
 * A sweep passes over a register's events, and keeps at most `width` of the partial orders that are possible (sweep/sweep.ts). If
 * it runs out of orders without having dropped any, the history has a violation. If it has dropped some, it is lossy, and may just
 * have been too narrow. That place is an obstacle, and each failure raises its level:
 *
 *     level 1   go back to a checkpoint, and sweep again with twice the width, as at every later level
 *     level 2   first try to refute a window, which is a stretch of the events around the obstacle (window.ts)
 *     level 3   before that, try windows of a projection, which merges all values but one suspect (projection.ts)
 *
 * Once the sweep is past the obstacle, the level returns to 0. A starved call needs a value that an order can no longer provide.
 */

import { type RegisterCall, UNREAD_VALUE } from './graph.js';
import type { RegisterWork } from './meter.js';
import { projectOntoValue } from './projection.js';
import type { RegisterRefutation } from './refutation.js';
import { listPlacedCalls, type PartialOrder } from './sweep/state.js';
import { createInitialOrders, listStarvedCalls, startSweep, sweepCompletion, sweepInvocation } from './sweep/sweep.js';
import type { RegisterTimeline } from './timeline.js';
import { refuteWindow } from './window.js';

/** These affect only speed. Tests vary them, so that small histories reach every branch. */
export interface WideningOptions {
  /** The sweep can go back to every event whose index is a multiple of this. */
  checkpointInterval: number;
  initialWidth: number;
  /** From this level on, projections are tried before the history itself. */
  projectionLevel: number;
}

export const DEFAULT_WIDENING: WideningOptions = { checkpointInterval: 16, initialWidth: 2, projectionLevel: 3 };

/** The bound on memory: the most partial orders that a sweep keeps. */
export const MAX_SWEEP_WIDTH = 2 ** 14;
const MAX_LEVEL = 24;
const MAX_CHECKPOINT_ORDERS = 64;
const MAX_SUSPECTS = 4;
const BYTES_PER_PLACEMENT = 48;

/** A witness as indexes of tasks, a refutation, or how far the search came before it needed too many orders. */
export type WideningResult = { order: number[] } | RegisterRefutation | { linearized: number };

interface Checkpoint {
  open: RegisterCall[];
  orders: PartialOrder[];
  isLossy: boolean;
}

/** The furthest point at which the sweep has run out of orders. */
interface Obstacle {
  event: number;
  /** How often the sweep has failed since it last got past an obstacle. */
  level: number;
  /** The values that probably cause the failure, each with its projection once that is built. */
  suspects: Map<number, RegisterTimeline | undefined>;
}

/**
 * Sweeps with very few orders, which is enough for most of a history. Where the sweep runs out of orders, it tries to
 * refute the events around that point. Failing that, it goes back and doubles its width, further back each time.
 */
export function* sweepWithWidening(
  timeline: RegisterTimeline,
  meter: RegisterWork,
  options: WideningOptions,
): Generator<void, WideningResult> {
  const { events } = timeline;
  const { checkpointInterval: interval, initialWidth } = options;
  const resume = ({ open, orders, isLossy }: Checkpoint) =>
    startSweep({ timeline, meter, since: -1, reusesIndeterminate: false, orders, isLossy }, open);
  const checkpoints: Checkpoint[] = [];
  const obstacle: Obstacle = { event: -1, level: 0, suspects: new Map() };
  let sweep = resume({ open: [], orders: createInitialOrders(timeline.initialValues, []), isLossy: false });
  for (let index = 0; index < events.length; index++) {
    if (index % interval === 0) {
      const orders = sweep.orders.slice(0, MAX_CHECKPOINT_ORDERS);
      const isLossy = sweep.isLossy || orders.length < sweep.orders.length;
      checkpoints[index / interval] = { open: [...timeline.open], orders, isLossy };
    }
    const { call, isEnd } = events[index];
    if (!isEnd) {
      sweepInvocation(sweep, call);
      continue;
    }
    if (index > obstacle.event + interval) obstacle.level = 0;
    yield* sweepCompletion(sweep, call, widthAt(initialWidth, obstacle.level), obstacle.level >> 1);
    if (sweep.orders.length > 0) {
      meter.linearized = Math.max(meter.linearized, (index + 1 - timeline.open.length) / 2);
      meter.bytes += BYTES_PER_PLACEMENT * sweep.orders.length;
      continue;
    }
    const starved = listStarvedCalls(sweep);
    if (!sweep.isLossy) return { reason: 'no-order', task: call.task, starved: starved.at(0)?.task, since: undefined };
    if (index >= obstacle.event) {
      const values = new Set([call, ...starved].map(({ effect }) => effect.finds));
      const suspects = [...values].filter((value) => value > UNREAD_VALUE).slice(0, MAX_SUSPECTS);
      obstacle.suspects = new Map(suspects.map((value) => [value, obstacle.suspects.get(value)]));
      obstacle.event = index;
    }
    if (++obstacle.level > MAX_LEVEL) return { linearized: meter.linearized };
    const refutation = yield* refuteObstacle(timeline, obstacle, meter, options);
    if (refutation !== undefined) return refutation;
    const checkpoint = Math.min(
      checkpointBefore(obstacle.event, obstacle.level, interval),
      Math.floor(index / interval),
    );
    sweep = resume(checkpoints[checkpoint]);
    index = checkpoint * interval - 1;
    meter.bytes = BYTES_PER_PLACEMENT * checkpoint * interval;
  }
  return { order: listPlacedCalls(sweep.orders[0]).map(({ task }) => task) };
}

function widthAt(initialWidth: number, level: number): number {
  return Math.min(MAX_SWEEP_WIDTH, initialWidth * 2 ** level);
}

/** The distance grows a little more slowly than the width. */
function checkpointBefore(event: number, level: number, interval: number): number {
  return Math.max(0, Math.floor(event / interval) - Math.floor(2 ** (level * 0.75)));
}

function* refuteObstacle(
  timeline: RegisterTimeline,
  obstacle: Obstacle,
  meter: RegisterWork,
  { checkpointInterval, projectionLevel }: WideningOptions,
): Generator<void, RegisterRefutation | undefined> {
  // Most obstacles give way to the first widening.
  if (obstacle.level < 2) return undefined;
  if (obstacle.level >= projectionLevel && !timeline.hasAmbiguousEffects) {
    for (const [value, known] of obstacle.suspects) {
      const projection = known ?? projectOntoValue(timeline, value);
      obstacle.suspects.set(value, projection);
      if (known === undefined) meter.steps += timeline.calls.length >> 2;
      const refutation = yield* refuteGrowingWindows(projection, true, obstacle, meter, checkpointInterval);
      if (refutation !== undefined) return refutation;
    }
  }
  return yield* refuteGrowingWindows(timeline, false, obstacle, meter, checkpointInterval);
}

/** A window of a projection may be longer, because it is cheaper. It may also fail later than the history does. */
function* refuteGrowingWindows(
  timeline: RegisterTimeline,
  isProjection: boolean,
  { event, level }: Obstacle,
  meter: RegisterWork,
  interval: number,
): Generator<void, RegisterRefutation | undefined> {
  const sizes = Array.from({ length: isProjection ? level + 4 : level }, (_, size) => size);
  for (const first of new Set(sizes.map((size) => checkpointBefore(event, size, interval) * interval))) {
    const last = isProjection ? Math.min(timeline.events.length - 1, event + 2 * (event - first)) : event;
    for (const reusesIndeterminate of timeline.indeterminate.length > 0 ? [true, false] : [false]) {
      const window = { first, last, width: widthAt(16, level), reusesIndeterminate };
      const result = yield* refuteWindow(timeline, window, meter);
      if (result === 'too-wide') return undefined;
      if (result !== 'has-order') return result;
    }
  }
  return undefined;
}
