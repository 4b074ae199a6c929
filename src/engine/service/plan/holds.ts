import { serverKindOf } from '../../../history/traffic/protocols.js';
import { areInConflict } from '../model/conflicts.js';
import type { WireStep } from '../model/wire-steps.js';
import type { ServiceWaits } from '../waits.js';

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

export interface PlannedHold {
  step: WireStep;
  /** A `hold` ends with the other request. A `delay` also outlasts its background work. */
  kind: 'hold' | 'delay';
  /** The longest time for which the step is held. */
  limitMs: number;
  /** Whether the limit was shortened so much that the hold misses background work of the other request. */
  endsEarly: boolean;
  /** Set for the first conflict, which is held only if the other request would queue behind it. Both then go on together. */
  isOnSharedConnection: boolean;
}

export function planHolds(
  held: LoneRequest,
  other: LoneRequest,
  waits: ServiceWaits,
  longestMs = Infinity,
): PlannedHold[] {
  const lastLagMs = listConflicts(other, held).at(-1)?.lagMs ?? 0;
  const marginMs = (waits.connecting + 2 * waits.scheduling) / 1e6;
  const usualMs = Math.min(longestMs, 2 * Math.ceil(Math.max(other.latencyMs, lastLagMs)) + marginMs);
  const kind = lastLagMs > other.latencyMs ? 'delay' : 'hold';
  // A connection to a database serves one request at a time.
  const isShared = ({ exchange: { protocol, connection } }: WireStep) =>
    serverKindOf(protocol) !== 'database' && other.steps.some(({ exchange }) => exchange.connection === connection);
  return listConflicts(held, other).flatMap((step, i) => {
    if (i === 0 && !isShared(step)) return [];
    const isAwaited = step.afterReplyMs < 0;
    const limitMs = isAwaited ? Math.min(usualMs, other.latencyMs + waits.awaitedHold / 1e6) : usualMs;
    const endsEarly = kind === 'delay' && limitMs < usualMs && other.steps.some(({ lagMs }) => lagMs > limitMs);
    return { step, kind, limitMs, endsEarly, isOnSharedConnection: i === 0 };
  });
}

function listConflicts(request: LoneRequest, other: LoneRequest): WireStep[] {
  const others = other.steps.flatMap(({ accesses }) => accesses);
  return request.steps.filter(({ accesses }) => accesses.some((a) => others.some((b) => areInConflict(a, b))));
}
