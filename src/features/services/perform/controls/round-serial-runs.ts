import type { TrialRequest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { mayDifferInDuration } from '../../compare/noise/durations.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { trialsOf } from '../../definition/trials.js';
import { limitTimerWatch } from '../../waits.js';
import type { RecordedSerialRun } from '../trial/cross-trial-state.js';
import { runSerially, runSlowed } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { checkMovedCounters } from './moved-counters.js';
import { findRareTimers } from './rare-timers.js';
import {
  addReference,
  findSerialRuns,
  hasTimeout,
  haveDifferentStates,
  keyOfSerialRun,
  type Order,
  observeTrial,
  type Round,
  retryAfterTimeout,
  tracesOf,
  UnsteadyError,
} from './round.js';
import { controlVariation, listUnexplainedColumns } from './variation-controls.js';

/**
 * Adds serial runs to a round, and makes sure that they repeat. An order is the list of requests of a serial run, and the empty order
 * is the idle run. Two runs of one order must leave the same state, apart from masked values, or else no trial can be compared with them.
 *
 * Suppose that two runs of `book` store different numbers. Further runs then look for a harmless cause: slowed runs show a duration,
 * a long idle run shows the work of a timer, and variation-controls.ts shows a random value or a counter. If none explains it, the round ends with
 * UnsteadyError. The checker's analysis, `round.serial`, is renewed after each run, and its `unsteady` holds any unexplained difference,
 * as the differing `rows` of the stores and their `paths`, such as `bookings.price`.
 *
 * Every run is recorded in the round, which renews that analysis. The first runs of each order are also kept with the saved state
 * (`crossTrial.saved`), and a later scenario that starts from the same state reuses them.
 */

/** Adds one run of the order, unless the round already has `count` of them. An idle run that changes nothing is never repeated. */
export function* ensureSerialRun(round: Round, order: Order, count: number): TrialTask {
  const isQuietIdle = order.length === 0 && findSerialRuns(round, [])[0]?.changes.length === 0;
  if (tracesOf(round, order).length < count && !isQuietIdle)
    yield* addSerialRun(round, order, undefined, reuseOrPerform);
}

/** Gives each order two runs. The orders take turns, so that what one leaves in a member's memory shows in the second run of another. */
export function* ensureTwoSerialRuns(round: Round, orders: readonly Order[]): TrialTask {
  for (const count of [1, 2]) for (const order of orders) yield* ensureSerialRun(round, order, count);
}

/**
 * Adds a run of the order, and reads its state again `furtherWait` ns after it has settled, to catch late work such as the expiry of
 * a booking. The wait is skipped if an earlier run of the order has been watched as long.
 */
export function* addPatientSerialRun(round: Round, order: Order, furtherWait: number): TrialTask {
  const key = keyOfSerialRun(round, order);
  const wasWatched = (round.watchedFor.get(key) ?? 0) >= furtherWait;
  if (!wasWatched) round.watchedFor.set(key, furtherWait);
  const hasChangedLate = yield* addSerialRun(round, order, wasWatched ? undefined : furtherWait);
  if (!hasChangedLate) return;
  // A second run shows which values of the late change vary, and an idle run shows whether it happens without any request.
  yield* addSerialRun(round, order, furtherWait);
  yield* addSerialRun(round, [], furtherWait);
}

/**
 * Adds a run of the order. With `furtherWait`, its state is read again that many ns later, and the result says whether it had changed
 * by then. `obtainRun` performs the run, or reuses one of an earlier scenario. Throws UnsteadyError if equal runs differ without a cause.
 */
export function* addSerialRun(
  round: Round,
  order: Order,
  furtherWait?: number,
  obtainRun = performSerialRun,
): TrialTask<boolean> {
  const { observation: settled, trace } = yield* obtainRun(round, order);
  if (order.length === 1) requireSameSuccess(round, settled.requests[0]);
  const runCount = tracesOf(round, order).push(trace);
  let late = settled;
  if (furtherWait !== undefined) {
    yield* round.runner.settle(furtherWait);
    late = yield* observeTrial(round, settled, 'late');
  }
  // Each of the following runs updates `round.serial` and may explain the difference, so `unsteady` is tested again after each.
  // The first is a third run of the order, because two cannot show whether a value repeats.
  const needsThirdRun = runCount === 2 && (round.serial.unsteady || listUnexplainedColumns(round, order).length > 0);
  if (needsThirdRun) yield* addSerialRun(round, order, undefined, obtainRun);
  if (mayDifferInDuration(round.serial.unsteady?.rows ?? []))
    for (const request of order) yield* addSlowedRuns(round, request);
  if (round.serial.unsteady) yield* watchTimers(round, round.serial.unsteady.paths);
  yield* findRareTimers(round, order);
  yield* controlVariation(round, order);
  if (round.serial.unsteady) throw new UnsteadyError(round.serial.unsteady);
  return haveDifferentStates(round, settled, late);
}

/**
 * Throws UnsteadyError if a request that has succeeded alone fails in a later round on the same members. If its token has expired, or
 * a member's rate limit refuses all further requests, the serial runs agree, but the trials would test nothing.
 */
function requireSameSuccess({ runner: { succeeded }, number, usesFreshMembers }: Round, request: TrialRequest): void {
  const earlier = succeeded.get(request.id);
  if (isAcknowledged(request)) succeeded.set(request.id, request);
  else if (earlier && number > 1 && !usesFreshMembers)
    throw new UnsteadyError({ paths: [], requests: [earlier, request] });
}

/** Performs a serial run, and records its observation. */
function* performSerialRun(round: Round, order: Order): TrialTask<RecordedSerialRun> {
  const attempt = () => runSerially(round.runner, order, idleTimeOf(round));
  const { trace, ...trial } = yield* retryAfterTimeout(round, attempt);
  const observation = yield* observeTrial(round, trial, 'settled');
  return { observation, trace, range: [trial.since, round.lastEvent + 1] };
}

/** Takes the order's next run from an earlier scenario with the same starting state, or else performs it and keeps it for later ones. */
function* reuseOrPerform(round: Round, order: Order): TrialTask<RecordedSerialRun> {
  const { runner } = round;
  const index = tracesOf(round, order).length;
  let serialRun: RecordedSerialRun | undefined = listReusableRuns(round, order)[index];
  if (serialRun !== undefined) addReference(round, serialRun.observation);
  else {
    serialRun = yield* performSerialRun(round, order);
    // Saving the stores raises their ID counters to eight digits, which some services cannot handle. The first run of each order
    // checks whether that has made a request fail.
    if (index === 0) yield* checkMovedCounters(runner, order, { ...serialRun.observation, trace: serialRun.trace });
  }
  // The state may have been saved only by this run, so the list must be looked up again.
  const reusable = listReusableRuns(round, order);
  if (reusable.length === index && !hasTimeout(serialRun.observation)) reusable.push(serialRun);
  runner.crossTrial.usedSerialRuns.push(serialRun);
  return serialRun;
}

/**
 * Returns the runs of this order that scenarios share, as a list to which the caller may append. Only a first round that restores the
 * stores shares its runs. Any other gets an empty list that is not kept. Idle runs are shared only if they are about equally long.
 */
function listReusableRuns(round: Round, order: Order): RecordedSerialRun[] {
  const { crossTrial, pace } = round.runner;
  if (round.number !== 1 || round.usesFreshMembers || crossTrial.saved === undefined) return [];
  const key = order.length > 0 ? keyOfSerialRun(round, order) : `idle for ${Math.ceil(idleTimeOf(round) / pace.idle)}`;
  return crossTrial.saved.serialRuns.getOrInsertComputed(key, () => []);
}

/** Returns for how many ns the usual idle run lasts. */
function idleTimeOf({ runner, wait }: Round): number {
  return Math.max(runner.pace.idle, 2 * wait);
}

/** Runs a request with short delays, with long ones and with none, once in a round. That shows which stored numbers are durations. */
export function* addSlowedRuns(round: Round, request: OperationStep): TrialTask {
  const { runner } = round;
  // A request that follows or overtakes another never runs alone.
  if (tracesOf(round, [request]).length === 0) return;
  const [{ exchanges, start }] = tracesOf(round, [request]);
  const exchangeCount = exchanges.filter((exchange) => exchange.start >= start).length;
  if (exchangeCount === 0) return;
  if (!addIfAbsent(round.slowedRequests, runner.crossTrial.idOf(request))) return;
  // Each share is a fraction of the longest delay that the client's timeout allows.
  for (const share of [0.4, 1]) {
    const trial = yield* runSlowed(runner, request, exchangeCount, share);
    yield* observeTrial(round, trial, 'slowed');
  }
  yield* performSerialRun(round, [request]);
}

/**
 * Adds a long idle run, to see whether a timer changes the tables or columns in `paths`. Suppose that a cleanup writes to `job_runs` once
 * a minute. The usual idle run is too short to see it, and it fires during one serial run when the members are 70 s old. A timer that has
 * fired has a period of at most that age, so the members are watched for twice as long, 140 s, which leaves a margin. `job_runs` changes
 * in that run too. Recording it makes the checker leave the table out, and `crossTrial.timers` keeps the result for later scenarios.
 *
 * A caller that suspects a timer because of the traffic passes no `paths`.
 * There is no watch with fresh members or in a dry run. A run that confirms a finding, whose scenario names that finding's test in `first`,
 * watches only if its serial runs differ.
 */
export function* watchTimers(round: Round, paths?: readonly string[]): TrialTask {
  const { runner } = round;
  const { crossTrial } = runner;
  const { scenario, host } = runner.ports.run;
  const isNeeded = trialsOf(scenario)!.first === undefined || round.serial.unsteady !== undefined;
  const canWatch = !round.usesFreshMembers && !runner.pace.isDryRun && isNeeded;
  // Data that a request changes in every run is compared, whatever a timer does to it.
  const areChangedByRequests = paths?.every(round.serial.isAlwaysChanged);
  if (!canWatch || areChangedByRequests) return;
  const age = host.now();
  const longestWatch = limitTimerWatch(tracesOf(round, [])[0]);
  // `longestWatch` varies a little with each idle run. Without the margin, that could cause one watch after another.
  const hasWatchedEnough = (crossTrial.timers?.span ?? 0) >= Math.min(age, 0.9 * longestWatch);
  if (hasWatchedEnough) return;
  const span = Math.min(2 * age, longestWatch);
  // The late work of a request must end first, or it would be mistaken for that of a timer.
  yield* runner.settle(runner.pace.slowWait);
  const { trace, ...trial } = yield* runSerially(runner, [], span);
  const { changes } = yield* observeTrial(round, trial, 'idle');
  crossTrial.timers = { span, trace, changes };
}
