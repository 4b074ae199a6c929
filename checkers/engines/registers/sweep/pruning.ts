/**
 * Keeps the sweep's list of partial orders short. After each completion, `normalizeOrder` erases the differences that no later
 * call can notice, and `pruneOrders` drops each order whose every continuation another one has too. For example, of two orders
 * that differ only in whether an open read is placed, the one that has placed it is enough.
 *
 * An observer is a call that changes nothing, and an edge is one that changes a particular value, such as a cas. A call is
 * optional if an order may leave it out, as after a timeout. The places in the past are those before the current block and at the
 * ends of closed blocks (state.ts), where a call that was invoked early enough can still go.
 */

import { countInvokedBy, NEVER, NO_VALUE } from '../graph.js';
import { isTurnOver } from '../meter.js';
import {
  type ClosedBlock,
  createPartialOrder,
  hasUnplacedCall,
  isOptionalCall,
  type PartialOrder,
  type RegisterSweep,
} from './state.js';

/**
 * Removes the completed call's bit, and everything else that cannot matter any more, so that more orders become equal.
 * A place in the past matters only while an unplaced call can go there, and its time only relative to invocations.
 */
export function normalizeOrder({ timeline }: RegisterSweep, order: PartialOrder, completedBit: bigint): PartialOrder {
  const { open, indeterminate, values } = timeline;
  const oldest = open.find(({ bit }) => (order.placed & bit) === 0n)?.invoke ?? NEVER;
  /** Moves a time back to just after the last invocation of an open or indeterminate call. The same calls still precede it. */
  const roundDown = (time: number) => {
    const count = countInvokedBy(indeterminate, time);
    const lastOpen = open[countInvokedBy(open, time) - 1].invoke;
    return Math.max(lastOpen, count === 0 ? -1 : indeterminate[count - 1].invoke) + 0.5;
  };
  const closed: ClosedBlock[] = [];
  for (const { block, time, value } of order.closed) {
    if (time > oldest && values[value].outgoing.some(({ effect }) => hasUnplacedCall(effect, order, time)))
      closed.push({ block, time: roundDown(time), value });
  }
  if (closed.length > 1) closed.sort((a, b) => b.time - a.time);
  const blockStart = order.blockStart > oldest ? roundDown(order.blockStart) : -1;
  const normalized = createPartialOrder(order, order.value, order.block, blockStart, closed);
  normalized.placed &= ~completedBit;
  return normalized;
}

/** The open calls, by what placing them means for an order. */
interface OpenSets {
  /** Having placed one is never worse. */
  observers: bigint;
  /** Blind writes and optional calls. Having one left is never worse, provided that it can be disposed of. */
  spare: bigint;
}

interface KeptOrder {
  order: PartialOrder;
  /** The open calls that it can dispose of without a trace: before its current block, or by leaving them out. */
  disposable: bigint;
}

/** Drops the orders that another one dominates, which loses nothing. Then keeps the `width` most promising ones. */
export function* pruneOrders(
  sweep: RegisterSweep,
  orders: readonly PartialOrder[],
  width: number,
): Generator<void, PartialOrder[]> {
  const { meter, timeline } = sweep;
  const sets: OpenSets = { observers: 0n, spare: 0n };
  for (const call of timeline.open) {
    if (call.effect.isObserver) sets.observers |= call.bit;
    else if (call.effect.writes !== NO_VALUE || isOptionalCall(sweep, call)) sets.spare |= call.bit;
  }
  const mustMatch = ~(sets.observers | sets.spare);
  const ranked = orders.map((order) => ({ order, cost: estimateCost(sweep, order) })).sort((a, b) => a.cost - b.cost);
  /** The orders that are kept, by value and by the required edges that they have placed. */
  const groups = new Map<number, Map<bigint, KeptOrder[]>>();
  const kept: PartialOrder[] = [];
  for (const { order } of ranked) {
    const withValue = groups.getOrInsertComputed(order.value, () => new Map<bigint, KeptOrder[]>());
    const rivals = withValue.getOrInsertComputed(order.placed & mustMatch, (): KeptOrder[] => []);
    meter.steps += rivals.length >> 3;
    if (isTurnOver(meter)) yield;
    if (rivals.some((rival) => dominates(rival, order, sets))) continue;
    if (kept.length === width) {
      sweep.isLossy = true;
      break;
    }
    let disposable = 0n;
    for (const { invoke, bit } of timeline.open) {
      if (invoke >= order.blockStart && invoke >= sweep.since) break;
      disposable |= bit;
    }
    rivals.push({ order, disposable });
    kept.push(order);
  }
  return kept;
}

/**
 * Whether `a` can copy every future move of `b`, given that both have the same value and the same required edges
 * placed. It must have placed no fewer observers, and have no fewer spare calls and places in the past left.
 */
function dominates({ order: a, disposable }: KeptOrder, b: PartialOrder, { observers, spare }: OpenSets): boolean {
  if (a.blockStart < b.blockStart || a.usedCount > b.usedCount || a.closed.length < b.closed.length) return false;
  const onlyInB = b.placed & ~a.placed;
  if ((onlyInB & observers) !== 0n || (onlyInB & spare & ~disposable) !== 0n) return false;
  if ((a.placed & ~b.placed & spare) !== 0n || (a.used & ~b.used) !== 0n) return false;
  const matched: ClosedBlock[] = [];
  for (const { value, time } of b.closed) {
    const match = a.closed.find((own) => own.value === value && own.time >= time && !matched.includes(own));
    if (match === undefined) return false;
    matched.push(match);
  }
  return true;
}

/** These weights only decide which orders a narrow sweep keeps. They cannot change a verdict from pass to fail. */
const COST = {
  usedIndeterminate: 4,
  unplacedEdge: 2,
  unplacedObserver: 1,
  placedSpare: 1,
  /** A write that cannot go before the current block will overwrite its value. */
  loomingWrite: 0.3,
  closedBlock: -0.01,
  /** A call finds the current value before the next producer of that value is invoked. */
  neededValue: -1.5,
};

function estimateCost(sweep: RegisterSweep, order: PartialOrder): number {
  const { timeline, now } = sweep;
  let cost = COST.usedIndeterminate * order.usedCount + COST.closedBlock * order.closed.length;
  for (const call of timeline.open) {
    const isPlaced = (order.placed & call.bit) !== 0n;
    const isOptional = isOptionalCall(sweep, call);
    if (call.effect.writes === NO_VALUE && !isOptional) {
      if (!isPlaced) cost += call.effect.isObserver ? COST.unplacedObserver : COST.unplacedEdge;
    } else if (isPlaced) cost += COST.placedSpare;
    else if (!isOptional && call.invoke > order.blockStart) cost += COST.loomingWrite;
  }
  const { consumers, mostUrgent, producers } = timeline.values[order.value];
  const neededBy = mostUrgent.at(countInvokedBy(consumers, now))?.end ?? NEVER;
  const producedAt = producers.at(countInvokedBy(producers, now))?.invoke ?? NEVER;
  return neededBy < producedAt ? cost + COST.neededValue : cost;
}
