import { acceptsValue, NEVER, type RegisterCall } from '../graph.js';
import { isTurnOver } from '../meter.js';
import { createPlacementGoal, type PlacementGoal, placeGoal } from './placement.js';
import { normalizeOrder, pruneOrders } from './pruning.js';
import { createPartialOrder, isOptionalCall, type PartialOrder, type RegisterSweep } from './state.js';

/** Bounds the memory for the successors of one completion, before they are pruned. */
const MAX_SUCCESSORS = 2 ** 17;

/**
 * Starts a sweep, which passes over the events and keeps the partial orders that are possible so far. `open` are the
 * calls that are open at its first event.
 *
 * An order is a sequence of blocks. Each is a blind write followed by observers and edges (compare-and-sets). The sweep
 * is lazy: it places a call only when that call completes, or when one that needs it does. There are four places:
 *
 *     1. at the end of the current block     3. in a new block just before the current one
 *     2. in a new block                      4. at the end of an earlier block
 *
 * Because of the third, the sweep never guesses which subset of the open writes has taken effect:
 *
 *     write 1 |----------------|     When write 1 completes, it is placed either now,
 *     write 2   |---|                or before write 2, where nothing has observed it.
 *
 * No order is missed. A block whose calls are all still open can move later, up to the write of the current block,
 * without changing what any call finds. Open calls at the end of a block can be added later in the fourth place.
 */
export function startSweep(
  options: Pick<RegisterSweep, 'timeline' | 'meter' | 'since' | 'reusesIndeterminate' | 'orders' | 'isLossy'>,
  open: readonly RegisterCall[],
): RegisterSweep {
  const { timeline, meter, since, reusesIndeterminate, orders, isLossy } = options;
  for (const { effect } of timeline.open) effect.open = [];
  timeline.open = [...open];
  for (const call of open) call.effect.open.push(call);
  return { timeline, meter, since, reusesIndeterminate, orders, isLossy, now: since, starved: new Map() };
}

/** One empty order for each value. Observers that are `open` may have taken effect already, so they count as placed. */
export function createInitialOrders(values: readonly number[], open: readonly RegisterCall[]): PartialOrder[] {
  const placed = open.reduce((set, { effect, bit }) => (effect.isObserver ? set | bit : set), 0n);
  const state = { placed, used: 0n, usedCount: 0, trace: undefined };
  return values.map((value) => createPartialOrder(state, value, { start: -1, rank: NEVER }, -1, []));
}

export function sweepInvocation(sweep: RegisterSweep, call: RegisterCall): void {
  sweep.timeline.open.push(call);
  call.effect.open.push(call);
  if (!call.effect.isObserver) return;
  sweep.orders = sweep.orders.map((order) => {
    if (!acceptsValue(call.effect, order.value)) return order;
    const next = createPartialOrder(order, order.value, order.block, order.blockStart, order.closed);
    next.placed |= call.bit;
    next.trace = { call, block: order.block, previous: order.trace };
    return next;
  });
}

/** Advances to the orders in which `call` is placed. Keeps at most `width`. For `slack`, see ChainLimits. */
export function* sweepCompletion(
  sweep: RegisterSweep,
  call: RegisterCall,
  width: number,
  slack: number,
): Generator<void, void> {
  const { meter } = sweep;
  const { open } = sweep.timeline;
  sweep.now = call.end;
  if (sweep.starved.size > 0) sweep.starved.clear();
  const limits = { slack, steps: Math.min(MAX_SUCCESSORS, 200 + 50 * width + open.length ** 2) };
  const successors: PartialOrder[] = [];
  let goal: PlacementGoal | undefined;
  for (const order of sweep.orders) {
    if (successors.length > MAX_SUCCESSORS) {
      sweep.isLossy = true;
      break;
    }
    meter.steps += 1 + (open.length >> 6);
    if (isTurnOver(meter)) yield;
    const isPlaced = (order.placed & call.bit) !== 0n;
    if (isPlaced || isOptionalCall(sweep, call)) successors.push(order);
    if (isPlaced) continue;
    goal ??= createPlacementGoal(sweep, call);
    for (const next of placeGoal(sweep, goal, order, limits)) successors.push(next);
  }
  open.splice(open.indexOf(call), 1);
  call.effect.open.splice(call.effect.open.indexOf(call), 1);
  const orders = successors.map((order) => normalizeOrder(sweep, order, call.bit));
  sweep.orders = orders.length > 1 ? yield* pruneOrders(sweep, orders, width) : orders;
}

/** The calls for whose sake the latest completion dropped orders. The one that caused the most comes first. */
export function listStarvedCalls({ starved }: RegisterSweep): RegisterCall[] {
  return [...starved].sort((a, b) => b[1] - a[1]).map(([call]) => call);
}
