/**
 * The state of a sweep, which passes over a register's events and keeps the orders that are possible so far (sweep.ts). A call is
 * open from its invocation to its completion, and placed once an order includes it. A blind write is one that does not depend on
 * the value before it. It begins a block, which also has the calls that follow it up to the next blind write:
 *
 *     write 1, read 1, cas 1 → 2  |  write 3, read 3
 *     a closed block with value 2    the current block
 *
 * Sets of calls are bigints, in which each call has its `bit`.
 */

import { NEVER, type RegisterCall, type RegisterEffect } from '../graph.js';
import type { RegisterWork } from '../meter.js';
import type { RegisterTimeline } from '../timeline.js';

/** A blind write and the calls up to the next one. Blocks are ordered by `start`, then by `rank`. */
export interface OrderBlock {
  start: number;
  /** NEVER, or for a block that was inserted before another one with the same start, the time of the insertion. */
  rank: number;
}

/** The end of an earlier block. A cas that was invoked before `time` and finds `value` can still be placed there. */
export interface ClosedBlock {
  block: OrderBlock;
  time: number;
  value: number;
}

/** The calls that are placed, latest first. Partial orders share their common past. */
export interface PlacedCall {
  call: RegisterCall;
  block: OrderBlock;
  previous: PlacedCall | undefined;
}

/** What a sequence of placements has led to. */
export interface PlacementState {
  value: number;
  /** The set of open calls that are placed. */
  placed: bigint;
  /** The set of indeterminate calls that are placed, and its size. */
  used: bigint;
  usedCount: number;
  trace: PlacedCall | undefined;
}

/** One way to order the calls that have completed, together with the open calls that they need. */
export interface PartialOrder extends PlacementState {
  block: OrderBlock;
  /** When the current block began. A call that was invoked earlier can be placed before it. -1 if there is none. */
  blockStart: number;
  closed: readonly ClosedBlock[];
}

export interface RegisterSweep {
  timeline: RegisterTimeline;
  meter: RegisterWork;
  /** Calls that were invoked before this time may have taken effect before the sweep began. */
  since: number;
  /** Lets an indeterminate call take effect any number of times. That only adds orders, and merges many of them. */
  reusesIndeterminate: boolean;
  /** The time of the latest completion. */
  now: number;
  orders: PartialOrder[];
  /** True once a limit has dropped a partial order. Running out of orders then proves nothing. */
  isLossy: boolean;
  /** For the latest completion, the calls for whose sake partial orders were dropped, and how many for each. */
  starved: Map<RegisterCall, number>;
}

/** Every partial order is created here, so that all have one shape in the JavaScript engine. */
export function createPartialOrder(
  { placed, used, usedCount, trace }: Omit<PlacementState, 'value'>,
  value: number,
  block: OrderBlock,
  blockStart: number,
  closed: readonly ClosedBlock[],
): PartialOrder {
  return { value, placed, used, usedCount, trace, block, blockStart, closed };
}

/** Whether an order may leave the call out. */
export function isOptionalCall({ since }: RegisterSweep, { invoke, end }: RegisterCall): boolean {
  return invoke < since || end === NEVER;
}

/** Whether a call with this effect was invoked before `time` and is not placed yet. */
export function hasUnplacedCall(effect: RegisterEffect, { placed, used }: PlacementState, time: number): boolean {
  for (const call of effect.open) if (call.invoke < time && (placed & call.bit) === 0n) return true;
  for (const call of effect.indeterminate) {
    if (call.invoke > time) break;
    if ((used & call.bit) === 0n) return true;
  }
  return false;
}

/** Returns the placed calls in the order in which they take effect. */
export function listPlacedCalls({ trace }: PartialOrder): RegisterCall[] {
  const all: PlacedCall[] = [];
  for (let placement = trace; placement !== undefined; placement = placement.previous) all.push(placement);
  const compare = (a: OrderBlock, b: OrderBlock) => a.start - b.start || (a.rank === b.rank ? 0 : a.rank - b.rank);
  return all
    .reverse()
    .sort((a, b) => compare(a.block, b.block))
    .map(({ call }) => call);
}
