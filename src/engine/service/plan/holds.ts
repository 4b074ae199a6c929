import { serverKindOf } from '../../../history/traffic/protocols.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite, type WireStep } from '../model/wire-steps.js';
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

/** By default, `steps` are those that `listHeldSteps` returns. */
export function planHolds(
  held: LoneRequest,
  other: LoneRequest,
  waits: ServiceWaits,
  longestMs = Infinity,
  steps = listHeldSteps(held, other),
): PlannedHold[] {
  const lastLagMs = listConflicts(other, held).at(-1)?.lagMs ?? 0;
  const marginMs = (waits.connecting + 2 * waits.scheduling) / 1e6;
  const usualMs = Math.min(longestMs, 2 * Math.ceil(Math.max(other.latencyMs, lastLagMs)) + marginMs);
  const kind = lastLagMs > other.latencyMs ? 'delay' : 'hold';
  return steps.map((step) => {
    const isAwaited = step.afterReplyMs < 0;
    const limitMs = isAwaited ? Math.min(usualMs, other.latencyMs + waits.awaitedHold / 1e6) : usualMs;
    const endsEarly = kind === 'delay' && limitMs < usualMs && other.steps.some(({ lagMs }) => lagMs > limitMs);
    return { step, kind, limitMs, endsEarly, isOnSharedConnection: step === listConflicts(held, other)[0] };
  });
}

function listHeldSteps(held: LoneRequest, other: LoneRequest): WireStep[] {
  return listConflicts(held, other).filter((step, i) => i > 0 || sharesConnection(step, other));
}

/**
 * What follows the last conflict in a database may be out of a hold's reach: it may go to the member's memory, or to a connection
 * on which the other request would queue behind it. Holding the database's reply stops the request just before that.
 */
export function findHeldReply(held: LoneRequest, other: LoneRequest, isMemoryCompared: boolean): WireStep | undefined {
  const conflicts = listConflicts(held, other);
  const step = conflicts.findLast(({ exchange }) => serverKindOf(exchange.protocol) === 'database') ?? conflicts.at(-1);
  if (step === undefined || sharesConnection(step, other)) return undefined;
  const later = conflicts.slice(conflicts.indexOf(step) + 1);
  return isMemoryCompared || step.isRead || later.some((one) => sharesConnection(one, other)) ? step : undefined;
}

/**
 * A lock is a lasting write whose key or table the request writes again later, to release it. Returns the first write under
 * the lock, which is wrong if the lock has expired and another request has taken it.
 */
export function findWriteUnderLock(held: LoneRequest, other: LoneRequest): WireStep | undefined {
  const writes = listConflicts(held, other).filter(({ accesses }) => accesses.some(mayWrite));
  const resourcesOf = ({ accesses }: WireStep) => accesses.flatMap(({ resources = [] }) => resources);
  const lock = writes.findIndex(
    (step, i) =>
      step.effect === 'lasting' &&
      writes.slice(i + 1).some((later) => resourcesOf(later).some((name) => resourcesOf(step).includes(name))),
  );
  return lock < 0 ? undefined : writes[lock + 1];
}

/** A connection to a database serves one request at a time. */
function sharesConnection({ exchange: { protocol, connection } }: WireStep, other: LoneRequest): boolean {
  return (
    serverKindOf(protocol) !== 'database' && other.steps.some(({ exchange }) => exchange.connection === connection)
  );
}

function listConflicts(request: LoneRequest, other: LoneRequest): WireStep[] {
  const others = other.steps.flatMap(({ accesses }) => accesses);
  return request.steps.filter(({ accesses }) => accesses.some((a) => others.some((b) => areInConflict(a, b))));
}
