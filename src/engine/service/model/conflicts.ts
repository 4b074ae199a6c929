import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import { mayWrite, type WireStep } from './wire-steps.js';

/**
 * Two requests that are sent at once interleave in only one way. A hold stops the first before one of its statements, and lets
 * all of the second run there. Only the statements that conflict with the second matter, and holding the first of those would
 * give a serial order.
 */

/** What one request does when it runs alone. */
export interface LoneRequest {
  steps: readonly WireStep[];
  latencyMs: number;
}

export interface HoldPlan {
  steps: WireStep[];
  /** The first conflict, if the other request would queue behind it on the same connection. Both then go on together. */
  shared: WireStep[];
  /** The longest time for which the first is held. */
  limitMs: number;
  fault: 'hold' | 'delay';
}

/** A request counts as blocked once it has taken twice as long as alone, and this much more to open connections. */
const BLOCKED_MARGIN_MS = 100;
/** On a busy machine, a real process may wait this long for its turn. */
export const SCHEDULING_MARGIN_MS = 150;

export function planHolds(held: LoneRequest, other: LoneRequest, isRealTime = false): HoldPlan {
  const lastLagMs = listConflicts(other, held).at(-1)?.lagMs ?? 0;
  const conflicts = listConflicts(held, other);
  // A connection to a database serves one request at a time.
  const isShared = ({ exchange: { protocol, connection } }: WireStep) =>
    serverKindOf(protocol) !== 'database' && other.steps.some(({ exchange }) => exchange.connection === connection);
  return {
    steps: conflicts.slice(1),
    shared: conflicts.slice(0, 1).filter(isShared),
    limitMs:
      2 * Math.ceil(Math.max(other.latencyMs, lastLagMs)) +
      BLOCKED_MARGIN_MS +
      (isRealTime ? 2 * SCHEDULING_MARGIN_MS : 0),
    // A hold would end with the other operation, before that has done its background work.
    fault: lastLagMs > other.latencyMs ? 'delay' : 'hold',
  };
}

/** Beyond the other request's usual time. If one client waits for the held statement and the other for its locks, more would make both time out. */
const MAX_AWAITED_HOLD_MS = 400;

export function limitHoldAt(
  { afterReplyMs }: WireStep,
  limitMs: number,
  other: LoneRequest,
  isRealTime = false,
): { holdMs: number; endsEarly: boolean } {
  const holdMs = isRealTime && afterReplyMs < 0 ? Math.min(limitMs, other.latencyMs + MAX_AWAITED_HOLD_MS) : limitMs;
  return { holdMs, endsEarly: holdMs < limitMs && other.steps.some(({ lagMs }) => lagMs > holdMs) };
}

function listConflicts(request: LoneRequest, other: LoneRequest): WireStep[] {
  const others = other.steps.flatMap(({ accesses }) => accesses);
  return request.steps.filter(({ accesses }) => accesses.some((a) => others.some((b) => areInConflict(a, b))));
}

/** A request that names no table or key, or that calls a function, may touch any. */
export function areInConflict(a: TrafficExchange, b: TrafficExchange): boolean {
  if (a.protocol !== b.protocol || !(mayWrite(a) || mayWrite(b))) return false;
  if ([a, b].some(({ protocol, role }) => serverKindOf(protocol) === 'database' && role === undefined)) return true;
  return a.resources && b.resources ? a.resources.some((name) => b.resources!.includes(name)) : true;
}

export function isAdapterRequest({ from, role }: TrafficExchange): boolean {
  return from === ADAPTER_NAME && role !== 'housekeeping';
}

/**
 * Returns whether the adapter certainly never had two requests on the wire. Undecoded traffic may be multiplexed, and an adapter
 * that queries a database itself can interleave two operations on one connection, so neither shows that.
 */
export function wereSentInTurn(exchanges: readonly TrafficExchange[], minRequests = 2): boolean {
  const own = exchanges.filter(isAdapterRequest);
  if (own.length < minRequests) return false;
  if (own.some(({ message, protocol }) => message === undefined || serverKindOf(protocol) === 'database')) return false;
  return own.slice(1).every(({ start }, previous) => start >= (own[previous].end ?? Infinity));
}
