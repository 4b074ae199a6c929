import type { TrafficExchange } from '../../../history/exchange.js';
import type { LostClaim } from '../../../history/trial-events.js';
import { areInConflict, withoutResourceIds } from '../model/conflicts.js';
import { hasWritten, mayWrite, type WireStep } from '../model/wire-steps.js';

/**
 * Finds the places at which a request can meet the background work of an earlier one. Suppose that `order` answers its client, and a job
 * then sends `SELECT orders` and `UPDATE orders`. A `cancel` may come before the SELECT or after the UPDATE, and the service decides what
 * is right in each case. If it comes between the two, the result must be one of those.
 *
 * The work may consist of several jobs, and a request may just as well come between two of them. The traffic does not label jobs, so
 * `listLaterStages` looks for the steps at which the work no longer relies on anything that it has read.
 *
 * Only the steps are used, so it does not matter whether a timer, a broker or a polled table starts the work.
 */

const listAccesses = (steps: readonly WireStep[]) => steps.flatMap(({ accesses }) => accesses.map(withoutResourceIds));

const asWrite = (one: TrafficExchange): TrafficExchange => (mayWrite(one) ? one : { ...one, role: 'write' });

/** Returns a test for the exchanges that read or write any table or key that one of these steps uses. */
export function createSameDataTest(steps: readonly WireStep[]): (exchange: TrafficExchange) => boolean {
  const writes = listAccesses(steps).map(asWrite);
  return (exchange) => {
    const access = withoutResourceIds(exchange);
    return writes.some((write) => areInConflict(access, write));
  };
}

/** Returns the steps of `work` that use any data of `others`. Two reads count, because a request that was refused shows only its reads. */
export function listStepsOnSameData(work: readonly WireStep[], others: readonly WireStep[]): WireStep[] {
  const usesSameData = createSameDataTest(others);
  return work.filter(({ accesses }) => accesses.some(usesSameData));
}

/** Returns the steps of `work` that use data of `others`, where at least one of the two writes it. */
export function listConflictingSteps(work: readonly WireStep[], others: readonly WireStep[]): WireStep[] {
  const accesses = listAccesses(others);
  return work.filter((step) => listAccesses([step]).some((a) => accesses.some((b) => areInConflict(a, b))));
}

/** Returns whether a request with these steps has background work that writes, and that uses data of a request with the steps `others`. */
export function hasWorkOnSameData(steps: readonly WireStep[], others: readonly WireStep[]): boolean {
  const work = steps.filter(({ outlastsReply }) => outlastsReply);
  return listAccesses(work).some(mayWrite) && listStepsOnSameData(work, others).length > 0;
}

/**
 * Returns the steps that may be background work: those that outlast the reply, and all steps of the workers that have any. A quick worker
 * may begin before the client has its reply.
 */
export function listWorkSteps(steps: readonly WireStep[], isWorker: (member: string) => boolean): WireStep[] {
  const senders = new Set(steps.flatMap(({ outlastsReply, exchange }) => (outlastsReply ? exchange.from : [])));
  return steps.filter(
    ({ outlastsReply, exchange: { from } }) => outlastsReply || (senders.has(from) && isWorker(from)),
  );
}

/** Returns whether only the reply can show that a write has done nothing, as with `SETNX`, which counts no rows. */
export function mayDecline({ changedRows, isCounter }: TrafficExchange): boolean {
  return changedRows === undefined && !isCounter;
}

const hasEmptyReply = (write: TrafficExchange) => mayDecline(write) && /^(?:0|nil)\b/.test(write.reply ?? '');

/** Returns whether a write has had the effect of the same `usual` one. */
function hasRepeated(write: TrafficExchange, usual: TrafficExchange): boolean {
  return hasWritten(write) && (!hasEmptyReply(write) || hasEmptyReply(usual));
}

/**
 * Returns whether the work of a request has given way to a second request, which shows in the usual writes that it
 * omits. `sent` has the exchanges of the members in a run of both. Data is contested if the second request writes it.
 *
 * - If the work omits a write to contested data, it has lost a claim.
 * - Other omissions count only if the work writes no contested data. A job that overdraws an account has not given up,
 *   even if it then awards no points.
 * - Only the same statement counts as the usual write, whatever its values. `UPDATE orders SET note` omits `UPDATE orders SET state`.
 */
export function hasGivenUp(
  usualSteps: readonly WireStep[],
  sent: readonly TrafficExchange[],
  isOfSecond: (exchange: TrafficExchange) => boolean,
): boolean {
  const usual = [...new Set(usualSteps.flatMap(({ accesses }) => accesses))].filter(hasWritten);
  const omitted = [...usual];
  const otherWrites: TrafficExchange[] = [];
  for (const write of sent.filter(hasWritten)) {
    // A write whose label the work does not usually have may belong to a job of the second request.
    if (isOfSecond(write) || !omitted.some(({ label }) => label === write.label)) {
      otherWrites.push(write);
      continue;
    }
    const index = omitted.findIndex(({ message }) => message === write.message);
    if (index >= 0 && hasRepeated(write, omitted[index])) omitted.splice(index, 1);
  }
  const isContested = (write: TrafficExchange) =>
    otherWrites.some((other) => areInConflict(withoutResourceIds(write), withoutResourceIds(other)));
  return omitted.some(isContested) || (omitted.length > 0 && !usual.some(isContested));
}

/**
 * Returns a usual write of the work that has changed nothing in an early run, if the same job has then made all of its usual writes. `sent`
 * has the members' exchanges in that run, without those of the second request. `nameData` returns the tables, keys or routes of a write.
 *
 * The result omits the data that was written in another way before. A job that updates or deletes its own record only marks itself as done.
 */
export function findLostClaim(
  usualSteps: readonly WireStep[],
  sent: readonly TrafficExchange[],
  nameData: (write: TrafficExchange) => string[],
): LostClaim | undefined {
  const usual = [...new Set(usualSteps.flatMap(({ accesses }) => accesses))].filter(hasWritten);
  const unmatched = [...sent];
  const attempts = usual.map((write) => {
    const index = unmatched.findIndex(({ message }) => message === write.message);
    return index < 0 ? undefined : unmatched.splice(index, 1)[0];
  });
  const isDone = (i: number) => attempts[i] !== undefined && hasRepeated(attempts[i], usual[i]);
  const positionOf = (write: TrafficExchange) => usualSteps.findIndex(({ accesses }) => accesses.includes(write));
  const listData = (write: TrafficExchange) => nameData(withoutResourceIds(write));
  for (const [i, claim] of usual.entries()) {
    if (attempts[i] === undefined || isDone(i)) continue;
    const rest = usualSteps.slice(positionOf(claim)).filter(({ exchange }) => exchange.from === claim.from);
    const nextJob = rest.find((step, k) => k > 0 && beginsJob(step, rest[k - 1]));
    const end = nextJob ? usualSteps.indexOf(nextJob) : Infinity;
    const later = usual.filter((write, k) => k > i && write.from === claim.from && positionOf(write) < end);
    if (!later.every((write) => isDone(usual.indexOf(write)))) continue;
    const writes = later.flatMap((write) => {
      const earlier = [claim, ...usual.slice(0, i).filter(({ label }) => label !== write.label)].flatMap(listData);
      return listData(write).filter((name) => !earlier.includes(name));
    });
    if (writes.length > 0) return { step: claim.label ?? claim.request, writes: [...new Set(writes)] };
  }
  return undefined;
}

/** A job is delivered by a broker or a blocking read, which is no access, or else taken under a lease. */
function beginsJob(step: WireStep, previous: WireStep | undefined): boolean {
  const takesLease = step.isLeased && !previous?.isLeased;
  return Boolean(takesLease || step.wasWoken || (step.exchange.outcome === 'sent' && step.accesses.length === 0));
}

/** A step with which the work may begin anew. */
export interface LaterStage {
  step: WireStep;
  /**
   * Whether a worker has received another job just before. Otherwise the step may merely reload a row to save it, so it begins a stage only
   * if the work then leaves that data alone, because it has seen what the other request did.
   */
  isNewJob: boolean;
}

/**
 * Returns the steps after the first conflict at which the work returns to data that it has used, and relies on no earlier read. A read is
 * relied on until the work has written that data, or reads it again. Of `SELECT orders, UPDATE orders, SELECT orders, UPDATE orders`, only
 * the third is such a step. `conflicts` are the steps of `work` that conflict with the other request.
 */
export function listLaterStages(work: readonly WireStep[], conflicts: readonly WireStep[]): LaterStage[] {
  const stages: LaterStage[] = [];
  const earlier: WireStep[] = [];
  let reliedOn: WireStep[] = [];
  let isNewJob = false;
  for (const step of work) {
    isNewJob ||= beginsJob(step, work[work.indexOf(step) - 1]);
    if (!conflicts.includes(step)) continue;
    const onOtherData = reliedOn.filter((read) => listStepsOnSameData([read], [step]).length === 0);
    const isIndependent = (step.isRead ? onOtherData : reliedOn).length === 0;
    const returnsToData = listStepsOnSameData([step], earlier).length > 0;
    if (isIndependent && returnsToData && step.exchange.role !== 'transaction')
      stages.push({ step, isNewJob: isNewJob && step.isRead });
    if (step.isRead) reliedOn = [...onOtherData, step];
    else if (step.effect === 'lasting') reliedOn = onOtherData;
    earlier.push(step);
    isNewJob = false;
  }
  return stages;
}
