import { serverKindOf } from '../../clusters/traffic/protocols.js';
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
 * The first of those is skipped, because holding it would give a serial order, unless both requests use its connection, as with
 * one Redis client. The other request then queues behind it, and both reach the server together, which no serial order does.
 *
 * This file only chooses the steps and the durations. The caller invokes `planHolds` with the request to hold and the other one, and
 * turns each result into a trial or a scenario. For trials it then asks for two more steps, and passes each to `planHolds` too:
 * - `findHeldReply` returns a step whose reply the caller holds, instead of its statement.
 * - `findWriteUnderLock` returns a step that the caller holds for much longer, so that a lock expires.
 */

/** What one request does when it runs alone. */
export interface LoneRequest {
  /**
   * The statements, commands and messages that it causes, in order. A step began `lagMs` after the request was sent, and `afterReplyMs`
   * after the client got its reply, which is negative for a step before that reply. Its `accesses` are what it reads or writes in a
   * store. Those of a COMMIT are the writes that it commits.
   */
  steps: readonly WireStep[];
  /** How long its client waits for the reply. */
  latencyMs: number;
}

export interface PlannedHold {
  step: WireStep;
  /** A `hold` ends when the other request has its reply. A `delay` has a fixed length, which covers that request's background work. */
  kind: 'hold' | 'delay';
  /** The longest time for which the step is held. */
  limitMs: number;
  /** Whether the limit was shortened so much that the hold misses background work of the other request. */
  endsEarly: boolean;
  /** Whether no earlier step of its request conflicts with the other request. */
  isFirstConflict: boolean;
}

/** Returns a hold for each of `steps`, by default the conflicting ones. No hold lasts longer than `longestMs`. */
export function planHolds(
  held: LoneRequest,
  other: LoneRequest,
  waits: ServiceWaits,
  longestMs = Infinity,
  steps = listHeldSteps(held, other),
): PlannedHold[] {
  // A hold must give the other request time for its reply and its last conflict. It gets twice what it needed alone, and a margin.
  const lastConflictMs = listConflicts(other, held).at(-1)?.lagMs ?? 0;
  const marginMs = (waits.connecting + 2 * waits.scheduling) / 1e6;
  const usualMs = Math.min(longestMs, 2 * Math.ceil(Math.max(other.latencyMs, lastConflictMs)) + marginMs);
  const kind = lastConflictMs > other.latencyMs ? 'delay' : 'hold';
  // While the held request's client still waits for its reply, a long hold would make that request time out.
  const beforeReplyMs = Math.min(usualMs, other.latencyMs + waits.holdBeforeReply / 1e6);
  const [firstConflict] = listConflicts(held, other);
  return steps.map((step) => {
    const limitMs = step.afterReplyMs < 0 ? beforeReplyMs : usualMs;
    const endsEarly = kind === 'delay' && limitMs < usualMs && other.steps.some(({ lagMs }) => lagMs > limitMs);
    return { step, kind, limitMs, endsEarly, isFirstConflict: step === firstConflict };
  });
}

/**
 * Returns the reads among these steps at which a hold or a fault adds little. An ORM may read one table ten times between two writes, and only the
 * first and the last of those reads are worth a trial.
 */
export function listRedundantReads(held: LoneRequest, steps: readonly WireStep[]): WireStep[] {
  const writes = held.steps.filter(({ accesses }) => accesses.some(mayWrite));
  const countWritesBefore = (step: WireStep) =>
    writes.filter((write) => held.steps.indexOf(write) < held.steps.indexOf(step)).length;
  const reads = steps.filter(({ isRead }) => isRead);
  return [...Map.groupBy(reads, (step) => `${countWritesBefore(step)} ${step.label}`).values()].flatMap((same) =>
    same.slice(1, -1),
  );
}

/** Returns the COMMIT or ROLLBACK of the transaction that is open when a step begins, unless the step is that itself. */
export function findTransactionEnd({ steps }: LoneRequest, step: WireStep): WireStep | undefined {
  const isBoundary = ({ exchange }: WireStep) =>
    exchange.connection === step.exchange.connection && exchange.transaction !== undefined;
  const next = steps.slice(steps.indexOf(step)).find(isBoundary);
  return next !== step && next?.exchange.transaction === 'end' ? next : undefined;
}

/**
 * Returns whether a step should be held until the other request has done the work that it begins after `afterMs`. That is so if this work
 * conflicts with the step, or with the previous conflict, whose result may then be stale.
 */
export function meetsLateWork(held: LoneRequest, step: WireStep, other: LoneRequest, afterMs: number): boolean {
  const conflicts = listConflicts(held, other);
  const previous = conflicts[conflicts.indexOf(step) - 1];
  const late = listConflicts(held, { ...other, steps: other.steps.filter(({ lagMs }) => lagMs > afterMs) });
  return late.includes(step) || late.includes(previous);
}

function listHeldSteps(held: LoneRequest, other: LoneRequest): WireStep[] {
  return listConflicts(held, other).filter((step, i) => i > 0 || sharesConnection(step, other));
}

/**
 * Returns the step whose reply should be held, if any. That is the last conflict in a database, or else the last one anywhere.
 *
 * Holding the reply stops the request just before work that no other hold can stop. That is worthwhile in three cases:
 * - `isMemoryCompared`: the trials check the members' memory, and the request may fill a cache there next.
 * - The step is a read, from whose result the request may build its own reply.
 * - A later conflict is on a shared connection, where a hold would stop the other request too.
 */
export function findHeldReply(held: LoneRequest, other: LoneRequest, isMemoryCompared: boolean): WireStep | undefined {
  const conflicts = listConflicts(held, other);
  const step = conflicts.findLast(({ exchange }) => serverKindOf(exchange.protocol) === 'database') ?? conflicts.at(-1);
  if (step === undefined || sharesConnection(step, other)) return undefined;
  const later = conflicts.slice(conflicts.indexOf(step) + 1);
  return isMemoryCompared || step.isRead || later.some((one) => sharesConnection(one, other)) ? step : undefined;
}

/**
 * A lock is a lasting write whose key or table the request writes again later, to release it. Returns the first write under the lock:
 * of `SET lock`, `SET stock` and `DEL lock`, that is `SET stock`. The caller holds that write until the lock has expired and the other
 * request has taken the lock, so that both write at once.
 */
export function findWriteUnderLock(held: LoneRequest, other: LoneRequest): WireStep | undefined {
  const writes = listConflicts(held, other).filter(({ accesses }) => accesses.some(mayWrite));
  const resourcesOf = ({ accesses }: WireStep) => accesses.flatMap(({ resources = [] }) => resources);
  const writeSameData = (a: WireStep, b: WireStep) => resourcesOf(a).some((name) => resourcesOf(b).includes(name));
  const lock = writes.findIndex(
    (step, i) => step.effect === 'lasting' && writes.slice(i + 1).some((later) => writeSameData(step, later)),
  );
  return lock < 0 ? undefined : writes[lock + 1];
}

/**
 * Returns whether the other request would use the step's connection during a race, as all requests of a Redis client do. That is never
 * so for a database. Its pool gives concurrent requests different connections, even if they had the same one when they ran alone.
 */
export function sharesConnection({ exchange: { protocol, connection } }: WireStep, other: LoneRequest): boolean {
  return (
    serverKindOf(protocol) !== 'database' && other.steps.some(({ exchange }) => exchange.connection === connection)
  );
}

/** Returns the steps of `request` that conflict with any step of `other`. */
function listConflicts(request: LoneRequest, other: LoneRequest): WireStep[] {
  const others = other.steps.flatMap(({ accesses }) => accesses);
  return request.steps.filter(({ accesses }) => accesses.some((a) => others.some((b) => areInConflict(a, b))));
}
