/**
 * When a call completes, each partial order of the sweep must include it. This file lists the ways to add that call, the goal, to
 * one order. The goal may need a value that other unplaced calls must produce first. Those calls and the goal form a chain. If the
 * goal is "read 3", the current value is 1, and "cas 1 → 2", "cas 2 → 3" and "write 2" are open, there are two chains:
 *
 *     cas 1 → 2, cas 2 → 3, read 3     at the end of the current block
 *     write 2, cas 2 → 3, read 3       in a new block
 *
 * A block is a blind write and the calls up to the next one, and a site is one of the four places that sweep.ts lists for a chain.
 * An edge is a call that changes one particular value, such as a cas, and the length of a chain counts its edges. An observer,
 * such as a read, changes nothing. A sweep is lossy once it has skipped a possible order, and can then no longer refute.
 */

import { countInvokedBy, NEVER, NO_VALUE, type RegisterCall, type RegisterEffect, UNREAD_VALUE } from '../graph.js';
import { listCandidateCalls } from './candidates.js';
import {
  type ClosedBlock,
  createPartialOrder,
  hasUnplacedCall,
  isOptionalCall,
  type OrderBlock,
  type PartialOrder,
  type PlacementState,
  type RegisterSweep,
} from './state.js';

/** A call that must be placed because it completes. */
export interface PlacementGoal {
  call: RegisterCall;
  /** For each value from which the call can be reached, the least number of edges that takes. */
  distances: Map<number, number>;
}

/** Limits on the chains of edges that lead to the goal. A sweep that runs into one becomes lossy. */
export interface ChainLimits {
  /** How much longer than the shortest chain a chain may be. */
  slack: number;
  steps: number;
}

/** Chains are followed recursively, so their length is limited by the stack. */
const MAX_CHAIN_LENGTH = 1000;

/** One enumeration of the ways to place the goal in one partial order. */
interface Attempt extends PlacementGoal {
  sweep: RegisterSweep;
  order: PartialOrder;
  /** The time of the earliest place in the past that is still available. */
  horizon: number;
  maxLength: number;
  lastStep: number;
  wasCutShort: boolean;
  results: PartialOrder[];
}

/** Where a chain goes. Only calls that were invoked before `time` can take part. */
interface Site {
  block: OrderBlock;
  time: number;
  reopens: ClosedBlock | undefined;
}

interface ValueList {
  value: number;
  rest: ValueList | undefined;
}

interface Chain extends PlacementState {
  length: number;
  visited: ValueList | undefined;
  /** The values since the chain last placed a required call. Returning to one of them would only waste calls. */
  idle: ValueList | undefined;
}

/** Searches backward from the values that the call accepts, along the edges that have a call available. */
export function createPlacementGoal({ timeline, now, meter }: RegisterSweep, call: RegisterCall): PlacementGoal {
  const { avoids, finds, isObserver, edges } = call.effect;
  const distances = new Map<number, number>();
  if (avoids !== NO_VALUE) {
    for (const value of timeline.values.keys()) if (value !== avoids) distances.set(value, 0);
  } else if (isObserver) distances.set(finds, 0);
  for (const { from } of edges) distances.set(from, 1);
  for (const [value, distance] of distances) {
    for (const { effect, from } of timeline.values[value].incoming) {
      const isAvailable = effect.open.length > 0 || (effect.indeterminate.at(0)?.invoke ?? NEVER) < now;
      if (isAvailable && !distances.has(from)) distances.set(from, distance + 1);
    }
  }
  meter.steps += distances.size >> 3;
  return { call, distances };
}

/** Returns the ways to add the goal to `order`, each with a chain of the calls that it needs. Short chains go first. */
export function placeGoal(
  sweep: RegisterSweep,
  { call, distances }: PlacementGoal,
  order: PartialOrder,
  limits: ChainLimits,
): PartialOrder[] {
  let horizon = order.blockStart < 0 ? NEVER : order.blockStart;
  for (const { time } of order.closed) horizon = Math.min(horizon, time);
  const lastStep = sweep.meter.steps + limits.steps;
  let { slack } = limits;
  let best: PartialOrder[] = [];
  for (let maxLength = call.effect.isObserver ? 0 : 1; ; maxLength++) {
    const results: PartialOrder[] = [];
    const attempt = { call, distances, sweep, order, horizon, maxLength, lastStep, wasCutShort: false, results };
    tryEverySite(attempt);
    if (!attempt.wasCutShort) return results;
    if (results.length >= best.length) best = results;
    if (sweep.meter.steps > lastStep || maxLength === MAX_CHAIN_LENGTH || (results.length > 0 && slack-- <= 0)) {
      sweep.isLossy = true;
      return best;
    }
  }
}

function tryEverySite(attempt: Attempt): void {
  const { sweep, order, call, distances } = attempt;
  if (call.effect.writes !== NO_VALUE) tryNewBlocks(attempt, call.effect);
  if (distances.has(order.value))
    extendChain(attempt, { block: order.block, time: sweep.now, reopens: undefined }, startChain(order, order.value));
  for (const closed of order.closed) {
    if (call.invoke < closed.time && distances.has(closed.value))
      extendChain(
        attempt,
        { block: closed.block, time: closed.time, reopens: closed },
        startChain(order, closed.value),
      );
  }
  for (const value of distances.keys())
    for (const effect of sweep.timeline.values[value].writes) tryNewBlocks(attempt, effect);
}

/** Starts a block with a blind write, either now or just before the current block. */
function tryNewBlocks(attempt: Attempt, effect: RegisterEffect): void {
  const { sweep, order, call: goal } = attempt;
  const isGoal = effect === goal.effect;
  for (const time of goal.invoke < order.blockStart ? [sweep.now, order.blockStart] : [sweep.now]) {
    for (const call of isGoal ? [goal] : listCandidateCalls(sweep, effect, order, time, NEVER)) {
      if (!isGoal && attempt.distances.get(effect.writes)! > attempt.maxLength) {
        attempt.wasCutShort = true;
        return;
      }
      const block = time === sweep.now ? { start: time, rank: NEVER } : { start: order.block.start, rank: sweep.now };
      placeCall(attempt, { block, time, reopens: undefined }, startChain(order, NO_VALUE), call, effect.writes);
    }
  }
}

function startChain({ placed, used, usedCount, trace }: PartialOrder, value: number): Chain {
  const visited = value === NO_VALUE ? undefined : { value, rest: undefined };
  return { value, placed, used, usedCount, trace, length: 0, visited, idle: visited };
}

/** Follows each edge that leads toward the goal. */
function extendChain(attempt: Attempt, site: Site, chain: Chain): void {
  const { sweep } = attempt;
  for (const { effect, to } of sweep.timeline.values[chain.value].outgoing) {
    const distance = effect === attempt.call.effect ? 0 : attempt.distances.get(to);
    if (distance === undefined) continue;
    const isTooLong = chain.length + 1 + distance > attempt.maxLength;
    if (isTooLong && attempt.wasCutShort) continue;
    for (const call of listCandidateCalls(sweep, effect, chain, site.time, attempt.horizon)) {
      if (isTooLong || sweep.meter.steps > attempt.lastStep) attempt.wasCutShort = true;
      else placeCall(attempt, site, chain, call, to);
    }
  }
}

/** Adds a call that leaves `value` to the chain, and goes on until the goal is placed. */
function placeCall(attempt: Attempt, site: Site, before: Chain, call: RegisterCall, value: number): void {
  const { sweep } = attempt;
  sweep.meter.steps++;
  const isUsedUp = call.end === NEVER && !sweep.reusesIndeterminate;
  const placed = call.end < NEVER ? before.placed | call.bit : before.placed;
  const chain: Chain = {
    value,
    placed,
    used: isUsedUp ? before.used | call.bit : before.used,
    usedCount: before.usedCount + Number(isUsedUp),
    trace: { call, block: site.block, previous: before.trace },
    length: before.value === NO_VALUE ? 0 : before.length + 1,
    visited: { value, rest: before.visited },
    idle: undefined,
  };
  for (const effect of sweep.timeline.values[value].finders) if (effect.isObserver) placeObservers(site, chain, effect);
  for (const effect of sweep.timeline.avoiders) if (effect.avoids !== value) placeObservers(site, chain, effect);
  if ((chain.placed & attempt.call.bit) !== 0n) return finishChain(attempt, site, chain);
  const idle = isOptionalCall(sweep, call) && chain.placed === placed ? before.idle : undefined;
  for (let seen = idle; seen !== undefined; seen = seen.rest) if (seen.value === value) return;
  chain.idle = { value, rest: idle };
  extendChain(attempt, site, chain);
}

/** An observer changes nothing, so placing it at the first opportunity rules out no order. */
function placeObservers({ block, time }: Site, chain: Chain, { open }: RegisterEffect): void {
  for (const call of open) {
    if (call.invoke > time || (chain.placed & call.bit) !== 0n) continue;
    chain.placed |= call.bit;
    chain.trace = { call, block, previous: chain.trace };
  }
}

function finishChain({ sweep, order, results }: Attempt, site: Site, chain: Chain): void {
  const { now, timeline, starved } = sweep;
  let closed = site.reopens === undefined ? order.closed : order.closed.filter((one) => one !== site.reopens);
  const close = (block: OrderBlock, time: number, value: number) => {
    if (timeline.values[value].outgoing.length > 0) closed = [...closed, { block, time, value }];
  };
  let next: PartialOrder;
  // The values that the order has passed through. A later call may still need one of them.
  let left = chain.visited;
  // The chain lies in the past and leaves the current value alone, or extends the current block, or begins a new one.
  if (site.time < now) {
    close(site.block, site.time, chain.value);
    next = createPartialOrder(chain, order.value, order.block, order.blockStart, closed);
  } else if (site.block === order.block) {
    next = createPartialOrder(chain, chain.value, order.block, order.blockStart, closed);
  } else {
    close(order.block, now, order.value);
    next = createPartialOrder(chain, chain.value, site.block, now, closed);
    left = { value: order.value, rest: left };
  }
  for (; left !== undefined; left = left.rest) {
    const call = findStarvedCall(sweep, next, left.value);
    if (call === undefined) continue;
    starved.set(call, (starved.get(call) ?? 0) + 1);
    return;
  }
  results.push(next);
}

/**
 * Returns a call that has yet to find `value`, if the order has moved on from that value and nothing can bring it back
 * in time. Such an order is bound to fail, possibly much later, so it is dropped now.
 *
 *     write 1 |-----|
 *     write 2  |-----|                  "write 1, write 2" is dropped here,
 *                        read 1 |--|    unless another write of 1 is invoked before this read completes
 */
function findStarvedCall(sweep: RegisterSweep, order: PartialOrder, value: number): RegisterCall | undefined {
  if (value === order.value || value === UNREAD_VALUE) return undefined;
  const { now } = sweep;
  const { consumers, mostUrgent, producers, finders, writes, incoming } = sweep.timeline.values[value];
  let urgent = mostUrgent.at(countInvokedBy(consumers, now));
  for (const { open } of finders) {
    for (const call of open) {
      if (urgent !== undefined && call.end >= urgent.end) continue;
      if ((order.placed & call.bit) !== 0n || isOptionalCall(sweep, call)) continue;
      const earliest = Math.max(call.invoke, call.lastsUntil);
      if (!order.closed.some((closed) => closed.value === value && closed.time > earliest)) urgent = call;
    }
  }
  if (urgent === undefined) return undefined;
  const nextProducer = producers.at(countInvokedBy(producers, now));
  const canReturn =
    (nextProducer !== undefined && nextProducer.invoke < urgent.end) ||
    writes.some((effect) => hasUnplacedCall(effect, order, now)) ||
    incoming.some(({ effect }) => hasUnplacedCall(effect, order, now));
  return canReturn ? undefined : urgent;
}
