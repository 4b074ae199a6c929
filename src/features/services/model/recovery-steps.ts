import type { TrafficExchange } from '../../../history/exchange.js';
import { generalizeIds } from '../../clusters/traffic/message-pattern.js';
import { areInConflict } from './conflicts.js';
import { groupByRequest, hasWritten, mayWrite, requestTimeOf, type WireStep } from './wire-steps.js';

/**
 * Finds the steps that only recovery shows, in the trace of a run with a crash. Suppose that the holder of a lock crashes. The next request
 * then gets a reply to `GET lock` that no run without faults had, and sends `DEL lock` to take the lock over.
 *
 * The shape of an exchange is its request and its reply without IDs and numbers. An exchange is new if no run without faults had its shape.
 * A member recovers from a new exchange up to its next lasting write, which acts on what it has found. Those are the recovery's steps.
 * New exchanges that lead to no write, such as a read that shows the lost request's absence, are not.
 */

/** Long texts are clipped at a place that depends on the length of their IDs, so only this many characters are compared. */
const COMPARED_LENGTH = 160;

/** A lone 0 stays, because it shows that a statement has found or changed nothing. */
export function shapeOf({ label, request, reply = '' }: TrafficExchange): string {
  const generalize = (text: string) =>
    generalizeIds(
      text.replace(/[\w.+-]+/g, (word) => (word !== '0' && /\d/.test(word) ? '#' : word)).replace(/\b0\b/g, 'zero'),
    );
  return [label, ...[request, reply].map((text) => generalize(text).slice(0, COMPARED_LENGTH))].join('\n');
}

/** Returns the member that does the step's work, which is the receiver of a delivery. */
export function actorOf({ faults }: WireStep): string | undefined {
  return faults.find(({ kind }) => kind === 'crash')?.member;
}

/** A reply that passes through a broker is a write only on the wire. */
const usesStore = ({ accesses, exchange: { message, topic } }: WireStep) =>
  accesses.length > 0 && message !== undefined && !topic?.startsWith('_INBOX.');

/** A broker delivers such a message again, and a queue may do so with the job of a blocking read. */
const takesJob = ({ exchange, wasWoken }: WireStep) => wasWoken || exchange.deliveries !== undefined;

/** Returns false if the exchange only reads, or if its reply shows that it has changed nothing. */
function mayHaveWritten(exchange: TrafficExchange): boolean {
  const { role, reply, request } = exchange;
  // Redis answers `nil` to a write that it has declined, but also for a script that returns nothing.
  const isNil = reply === 'nil' && !/^(?:EVAL|FCALL)/i.test(request);
  return role === 'write' ? hasWritten(exchange) && !isNil : mayWrite(exchange);
}

/** Returns whether the step has changed a store, as far as its reply shows. */
export const isEffectiveWrite = (step: WireStep) => usesStore(step) && step.accesses.some(mayHaveWritten);

/**
 * Returns whether a lease of the step's sender might expire during a hold of `holdNs`, although it would have outlasted the step. Taking
 * or renewing a lease is a write, and a lease that is older than the hold is also longer. `exchanges` must include periodic work.
 */
export function mayOwnShortLease(step: WireStep, exchanges: readonly TrafficExchange[], holdNs: number): boolean {
  const { from, start } = step.exchange;
  const isRecent = (one: TrafficExchange) => one.from === from && start - holdNs < one.start && one.start < start;
  return exchanges.some((one) => isRecent(one) && mayHaveWritten(one) && !step.accesses.includes(one));
}

const isLastingWrite = (step: WireStep) => step.effect === 'lasting' && isEffectiveWrite(step);

/** A crash at any other step leaves the same state as one at the previous of these. */
export const changesDurableState = (step: WireStep) => isLastingWrite(step) || takesJob(step);

/** Returns whether a crash at this step leaves work half done. `steps` are those of its request, in order. */
export function leavesWorkUndone(step: WireStep, steps: readonly WireStep[]): boolean {
  const later = steps.slice(steps.indexOf(step) + 1);
  return changesDurableState(step) && later.some((one) => actorOf(one) === actorOf(step) && isLastingWrite(one));
}

/** Returns the steps of the recovery among the `steps` that follow a crash. Of those with the same shape, such as polls, one is kept. */
export function findRecoverySteps(steps: readonly WireStep[], knownShapes: ReadonlySet<string>): WireStep[] {
  const found = new Map<string, WireStep>();
  for (const ofRequest of groupByRequest(steps)) {
    /** For each member, its steps since a new exchange. */
    const recovering = new Map<string | undefined, Map<string, WireStep>>();
    for (const step of ofRequest.filter((one) => usesStore(one) || takesJob(one))) {
      const actor = actorOf(step);
      const shape = shapeOf(step.exchange);
      if (!recovering.has(actor) && knownShapes.has(shape)) continue;
      const pending = recovering.getOrInsertComputed(actor, () => new Map()).set(shape, step);
      if (!isLastingWrite(step)) continue;
      for (const [key, one] of pending) found.getOrInsertComputed(key, () => one);
      recovering.delete(actor);
    }
  }
  return [...found.values()].sort((a, b) => a.time - b.time);
}

/** Returns the steps that the same member takes after this one, until the next request. */
export function listLaterSteps(step: WireStep, steps: readonly WireStep[]): WireStep[] {
  return steps.filter(
    (one) => one.time > step.time && requestTimeOf(one) === requestTimeOf(step) && actorOf(one) === actorOf(step),
  );
}

/** Returns a text that is equal for two crashes if the members recover from both in the same way. */
export function summarizeRecovery(recovery: readonly WireStep[], steps: readonly WireStep[]): string {
  const writes = recovery.flatMap((step) => listLaterSteps(step, steps)).filter(isEffectiveWrite);
  return [...new Set([...recovery, ...writes].map(({ exchange }) => shapeOf(exchange)))].sort().join('\n');
}

/** A moment at which a held step goes on: when the rival has got as far as `after`. The rival then waits at `before`, if that is set. */
export interface Handover {
  after: WireStep;
  before?: WireStep;
}

/**
 * Returns the moments at which to release `held`: before each write of its rival, and after the last. The rival is the first member that
 * uses the same data during the hold. The result is empty if there is none. `steps` are those of a run with the hold.
 */
export function listHandovers(held: WireStep, steps: readonly WireStep[]): Handover[] {
  const { start, arrival = Infinity, connection } = held.exchange;
  const meanwhile = steps.filter(
    ({ exchange, time }) => start < time && time < arrival && exchange.connection !== connection,
  );
  const meets = (step: WireStep) => step.accesses.some((a) => held.accesses.some((b) => areInConflict(a, b)));
  const first = meanwhile.find((step) => usesStore(step) && meets(step));
  if (first === undefined) return [];
  const ofRival = meanwhile.filter((step) => usesStore(step) && actorOf(step) === actorOf(first));
  const writes = [...Map.groupBy(ofRival.filter(isEffectiveWrite), ({ exchange }) => shapeOf(exchange)).values()].map(
    ([one]) => one,
  );
  const interruptions = writes.flatMap((before) =>
    before.time > first.time ? { after: ofRival[ofRival.indexOf(before) - 1], before } : [],
  );
  return [...interruptions, { after: writes.at(-1) ?? first }];
}
