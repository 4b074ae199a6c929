import type { TrafficExchange } from '../../../../history/exchange.js';
import { isUpdateIn } from '../../../../history/updates.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { createStepMatcher } from '../../model/step-address.js';
import { omitTimerWork } from '../../model/timer-work.js';
import { formatStepLabel, type WireStep } from '../../model/wire-steps.js';
import {
  hasWorkOnSameData,
  listConflictingSteps,
  listLaterStages,
  listStepsOnSameData,
  listWorkSteps,
} from '../../plan/background-work.js';
import { planHolds, sharesConnection } from '../../plan/holds.js';
import { attemptEarlyRun } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import {
  type LoneTrace,
  limitSteps,
  type Overtaking,
  type PlannedTest,
  type SerialRequest,
  type StudiedRequest,
  studyRequest,
  type WorkHold,
} from '../trial/trial-plans.js';
import { findSerialRuns, type Round, tracesOf } from './round.js';
import { ensureSerialRun } from './round-serial-runs.js';

/**
 * The usual serial run of `order` and `cancel` lets the job of the order finish before it sends the cancellation. It is just as right if the
 * cancellation comes before that job. An early run shows what happens then: the job is held at its first statement on the order until
 * the cancellation has its reply. The two do not overlap, so that is a serial run too, and trials may end like either.
 *
 * The second request of an early run is a copy with `overtakes`, and so has an ID of its own. Early runs are thus repeated, masked and
 * controlled like any other order of requests. Each place is first tried in a run that is not recorded, because a hold may stop the
 * second request too, as when the job has a lock in memory.
 *
 * In an ordinary race, neither request `follows` the other, and an early run counts only if the work then gives up. A shipment may rightly
 * be cancelled before its job, but two withdrawals must not both succeed because a job has yet to debit the first.
 * The work gives up if it leaves alone the data at which it was held, or omits usual writes (see `hasGivenUp`).
 *
 * A job that loses its claim in an early run, and carries on as usual, is recorded as such. The checker then allows no trial to end like that.
 */

/** A hold that lasts this share of `limits.timeout` lets a slow request end, and does not make a blocked one time out. */
const LONG_HOLD = 0.5;

/** Finds the steps of the last request of a serial run in the traces of that run. */
export function studyLastRequest(
  round: Round,
  order: readonly OperationStep[],
  traces: readonly LoneTrace[] = tracesOf(round, order),
): StudiedRequest {
  const { crossTrial, ports } = round.runner;
  const { timers } = crossTrial;
  const own = traces.map((trace) => (timers ? omitTimerWork(trace, timers.trace) : trace));
  return studyRequest(order.at(-1)!, own, tracesOf(round, [])[0], ports.run.scenario);
}

/** The two requests. `second` has the steps that it was seen to take before the work of `first`, and after it. */
interface StudiedPair {
  first: StudiedRequest;
  second: StudiedRequest;
  /** The steps of `first` that may be background work. */
  work: WireStep[];
}

/**
 * Adds the early runs of a pair whose usual serial run the round already has. Returns the tests in which the second request comes during
 * the work of the first, or undefined if their results could not be checked.
 */
export function* addEarlyRuns(round: Round, order: readonly OperationStep[]): TrialTask<PlannedTest[] | undefined> {
  const first = studyLastRequest(round, order.slice(0, 1));
  const second = studyLastRequest(round, order);
  const atOnce = order[1].follows ? [{ name: 'at once', plans: [{ requests: [...order] }] }] : [];
  if (!hasWorkOnSameData(first.steps, second.allSteps)) return atOnce;
  const work = listWorkSteps(first.steps, (member) => first.groupOf(member) !== undefined);
  const pair = { first, second: { ...second, steps: second.allSteps }, work };

  const start = yield* findStartOfWork(round, pair);
  if (start !== undefined) yield* addEarlyRun(round, pair, start);
  // If the hold has stopped the second request through a lock, it cannot precede the work in a trial either. On a shared connection it
  // only queues behind the held statement, and may then win, which no serial run would show.
  else if (listStepsOnSameData(work, listOwnSteps(pair)).some((step) => blocksSecond(pair, step))) return undefined;

  const steps = work.slice(start === undefined ? 0 : work.indexOf(start.step));
  const conflicts = listConflictingSteps(steps, pair.second.steps);
  for (const { step, isNewJob } of listLaterStages(steps, listConflictingSteps(steps, listOwnSteps(pair)))) {
    const stage = { step, hold: planWorkHold(round, pair, step), mustGiveUp: !isNewJob };
    if (yield* tryOvertaking(round, pair, stage)) yield* addEarlyRun(round, pair, stage);
  }
  const held = conflicts.length > 0 ? conflicts : listStepsOnSameData(steps, pair.second.steps);
  const { ports, state } = round.runner;
  const withinLimit = limitSteps(held, ports.run.scenario, (text) => state.omissions.add(text));
  if (withinLimit.length === 0) return atOnce;
  const holds = withinLimit.map((step) => ({
    name: `${step.operation} held at ${formatStepLabel(step.label, step.ordinal)}`,
    plans: [{ requests: [...order], workHold: planWorkHold(round, pair, step) }],
  }));
  // If only a quick request can get ahead of the work, no hold shows what the job does after it has lost its claim.
  const ids = order.map((request) => ({ id: round.runner.crossTrial.idOf(request) }));
  const needsQuickRequest = start?.hold === undefined && round.serial.listIgnoredClaims(ids).length > 0;
  return needsQuickRequest ? [...atOnce, ...holds] : holds;
}

/**
 * Returns the ways to send the second request of a pair during the work of the first: a hold before each lasting write of that work, and
 * undefined for sending it right after the first reply. The latter lets the two overlap, so it serves only where a hold cannot.
 */
export function listWorkHolds(round: Round, order: readonly OperationStep[]): (WorkHold | undefined)[] {
  const first = studyLastRequest(round, order.slice(0, 1));
  const work = listWorkSteps(first.steps, (member) => first.groupOf(member) !== undefined);
  const pair = { first, second: studyLastRequest(round, order), work };
  const writes = work.filter(({ effect, accesses }) => effect === 'lasting' && accesses.length > 0);
  const needsNoHold = writes.length === 0 || writes.some((step) => blocksSecond(pair, step));
  return [...writes.map((step) => planWorkHold(round, pair, step)), ...(needsNoHold ? [undefined] : [])];
}

/** Only such a pair gets early runs. */
export function areDifferentUpdates({ runner }: Round, requests: readonly OperationStep[]): boolean {
  const operations = new Set(requests.map(({ operation }) => operation));
  return (
    operations.size === 2 && [...operations].every((name) => isUpdateIn(runner.ports.run.header.spec, { do: name }))
  );
}

/** Returns whether the round has an early run of one of these requests. */
export function hasEarlyRun({ earlyRequests }: Round, requests: readonly OperationStep[]): boolean {
  return earlyRequests.some(({ overtakes }) => requests.includes(overtakes!.request));
}

/**
 * Returns how the second request of an order gets ahead of the first one's work, and its own steps then, if it succeeds only in that way.
 * The round must have the early runs of the order.
 */
export function studyEarlyOnlyRequest(round: Round, [first, second]: readonly OperationStep[]) {
  const listOutcomes = (last: SerialRequest) =>
    findSerialRuns(round, [first, last]).map(({ requests }) => isAcknowledged(requests[1]));
  const early = round.earlyRequests.find(
    (one) => one.overtakes!.request === second && listOutcomes(one).includes(true),
  );
  if (early === undefined || listOutcomes(second).includes(true)) return undefined;
  const { hold, usualSteps } = early.overtakes!;
  const studied = studyLastRequest(round, [first, early]);
  // The work of the first request goes on after the reply to the second.
  const isOwn = (step: WireStep) => !step.outlastsReply || !usualSteps.some(({ label }) => label === step.label);
  return { hold, studied, ownSteps: studied.steps.filter(isOwn) };
}

const listAwaitedSteps = ({ second }: StudiedPair) => second.steps.filter(({ outlastsReply }) => !outlastsReply);

/**
 * Returns the steps of the second request that decide where the work begins: those before its reply, if they use any data of the work.
 * What follows the reply may be only a worker's upkeep of its queue.
 */
function listOwnSteps(pair: StudiedPair): readonly WireStep[] {
  const awaited = listAwaitedSteps(pair);
  return listStepsOnSameData(pair.work, awaited).length > 0 ? awaited : pair.second.steps;
}

/** Returns whether holding this step would also keep the second request from replying. */
function blocksSecond(pair: StudiedPair, step: WireStep): boolean {
  return sharesConnection(step, { ...pair.second, steps: listAwaitedSteps(pair) });
}

type Place = Omit<Overtaking, 'request' | 'usualSteps'>;

/** Returns how the second request can end before the work has used its data, if it can. Adds to `pair.second` what it does then. */
function* findStartOfWork(round: Round, pair: StudiedPair): TrialTask<Place | undefined> {
  const longHold = Math.round(LONG_HOLD * round.runner.ports.run.scenario.limits.timeout);
  const tried = new Set<WireStep>();
  // If a step before the reply is one that the client waits for after all, the work begins with a later one.
  const candidates = [pair.work, pair.work.filter(({ outlastsReply }) => outlastsReply)];
  for (const steps of candidates) {
    const findFirst = () => listStepsOnSameData(steps, listOwnSteps(pair))[0];
    for (let step = findFirst(); step && addIfAbsent(tried, step); step = findFirst()) {
      const hold = planWorkHold(round, pair, step);
      const holds = blocksSecond(pair, step) ? [] : [hold, { ...hold, limit: longHold }];
      // Without a hold, the request must be quicker than the work.
      const isSlowWork = step.afterReplyMs > 2 * pair.second.latencyMs + round.runner.pace.scheduling / 1e6;
      for (const one of [...holds, ...(isSlowWork ? [undefined] : [])]) {
        if (!(yield* tryOvertaking(round, pair, { step, hold: one }))) continue;
        // A request that now succeeds may use further data, which the work reaches at an earlier step.
        if (findFirst() === step) return { step, hold: one && planWorkHold(round, pair, step) };
        break;
      }
    }
  }
  return undefined;
}

/** Returns whether the second request has ended in time, and if so adds its steps to `pair.second`. */
function* tryOvertaking(round: Round, pair: StudiedPair, place: Place): TrialTask<boolean> {
  const order = toEarlyOrder(pair, place);
  const run = yield* attemptEarlyRun(round.runner, order[0], order[1]);
  if (run === undefined) return false;
  const { steps: seen, latencyMs, groupOf } = studyLastRequest(round, order, [run.trace]);
  // The workers go on talking to their queue meanwhile. That is no step of the request, unless it is known to call them.
  const listGroups = (all: readonly WireStep[]) => all.flatMap(({ exchange }) => groupOf(exchange.from) ?? []);
  const called = listGroups(listAwaitedSteps(pair));
  const workers = listGroups(pair.work).filter((group) => !called.includes(group));
  const steps = seen.filter((step) => !listGroups([step]).some((group) => workers.includes(group)));
  const { second } = pair;
  pair.second = { ...second, steps: [...steps, ...second.steps], latencyMs: Math.max(latencyMs, second.latencyMs) };
  return true;
}

function* addEarlyRun(round: Round, pair: StudiedPair, place: Place): TrialTask {
  const order = toEarlyOrder(pair, place);
  round.earlyRequests.push(order[1]);
  // The request may write data that no other run has, so it takes two runs to learn which of those values vary.
  for (const count of [1, 2]) yield* ensureSerialRun(round, order, count);
}

function toEarlyOrder({ first, second: { request } }: StudiedPair, place: Place): SerialRequest[] {
  const mustGiveUp = place.mustGiveUp || !request.follows;
  // In the middle of a job, any further write to the step's data may rely on an earlier read.
  const overtakes = { ...place, mustGiveUp, isWithinJob: place.mustGiveUp, usualSteps: first.steps, request };
  return [first.request, { ...request, overtakes }];
}

/** Plans to stop the work at a step for as long as the second request needs. */
function planWorkHold({ runner: { pace } }: Round, { first, second, work }: StudiedPair, step: WireStep): WorkHold {
  const [{ limitMs }] = planHolds(first, second, pace, 2 * second.latencyMs + pace.backgroundHold / 1e6, [step]);
  const kindOf = ({ from, to, label }: TrafficExchange) => [first.groupOf(from), first.groupOf(to), label].join();
  const workKinds = new Set(work.map(({ exchange }) => kindOf(exchange)));
  for (const { exchange } of second.steps) workKinds.delete(kindOf(exchange));
  // The members that serve clients may send the same kinds of statement for a request that has not been seen to succeed.
  const isOfWorker = ({ from }: TrafficExchange) => first.groupOf(from) !== undefined;
  return {
    // The second request is not sent before the first has its reply.
    limit: Math.round(1e6 * (limitMs + Math.max(0, -step.afterReplyMs))),
    matches: createStepMatcher(step, false, first),
    isOtherJob: (exchange) => isOfWorker(exchange) && workKinds.has(kindOf(exchange)),
  };
}
