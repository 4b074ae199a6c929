import { serverKindOf } from '../../../history/traffic/protocols.js';
import { areInConflict } from '../model/conflicts.js';
import { mayWrite, type WireStep } from '../model/wire-steps.js';
import type { ServiceWaits } from '../waits.js';

/**
 * Plans the holds of a race. Two requests that are sent at once tend to interleave in the same way each time. A hold
 * forces another way: it stops one request before one of its statements, and lets the other request run from start to
 * end meanwhile.
 *
 * Suppose that a withdrawal does `SELECT balance` and then `UPDATE balance`. Holding it before the UPDATE, while a
 * second withdrawal runs, shows a lost update. Only statements that conflict with the other request are worth holding.
 * The first of those is skipped, because holding it would give a serial order.
 */

/** What one request does when it runs alone. */
export interface LoneRequest {
  /** The statements, commands and messages that it causes, in order. */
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
  /**
   * Set for the first conflict. It is held only if both requests use its connection, so that the other request queues
   * behind it. Both then continue at the same moment.
   */
  isOnSharedConnection: boolean;
}

/** Returns a hold for each of `steps`, by default the conflicting ones. No hold lasts longer than `longestMs`. */
export function planHolds(
  held: LoneRequest,
  other: LoneRequest,
  waits: ServiceWaits,
  longestMs = Infinity,
  steps = listHeldSteps(held, other),
): PlannedHold[] {
  const lastConflictMs = listConflicts(other, held).at(-1)?.lagMs ?? 0;
  const marginMs = (waits.connecting + 2 * waits.scheduling) / 1e6;
  const usualMs = Math.min(longestMs, 2 * Math.ceil(Math.max(other.latencyMs, lastConflictMs)) + marginMs);
  const kind = lastConflictMs > other.latencyMs ? 'delay' : 'hold';
  return steps.map((step) => {
    // While its client waits for the reply, a long hold would make the request time out.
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
 * Returns the step whose reply should be held, if any. After its last conflict in a database, a request may do
 * something that no hold can stop. It may fill a cache in the member's memory, or use a connection on which the other
 * request would queue behind it. Holding the database's reply stops the request just before that.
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

/**
 * Returns whether the other request uses the step's connection too. A database connection serves one request at a time,
 * so a concurrent request would take another.
 */
function sharesConnection({ exchange: { protocol, connection } }: WireStep, other: LoneRequest): boolean {
  return (
    serverKindOf(protocol) !== 'database' && other.steps.some(({ exchange }) => exchange.connection === connection)
  );
}

/** Returns the steps of `request` that conflict with any step of `other`. */
function listConflicts(request: LoneRequest, other: LoneRequest): WireStep[] {
  const others = other.steps.flatMap(({ accesses }) => accesses);
  return request.steps.filter(({ accesses }) => accesses.some((a) => others.some((b) => areInConflict(a, b))));
}
