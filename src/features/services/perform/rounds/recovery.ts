import { hasConflictStatus } from '../../../../history/conflict-statuses.js';
import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { faultModelOf } from '../../../../scenario/conditions.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { TIME_MASK } from '../../compare/noise/hide-words.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import type { Cell } from '../../compare/state/rows.js';
import { listChangedCells } from '../../compare/state/states.js';
import { parseStoredTime } from '../../model/stored-time.js';
import { markRefusalsInBody } from '../controls/hidden-refusals.js';
import { findSerialRuns, type Round, readTrialState } from '../controls/round.js';
import { addSerialRun } from '../controls/round-serial-runs.js';
import { performSample } from '../controls/samples.js';
import { runPlan } from '../trial/planned-trials.js';
import { runRestart, runSerially, sendUntilServed } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { isRacePlan, type TrialPlan } from '../trial/trial-plans.js';
import type { PerformedTrial } from '../trial/trial-runner.js';

/** A service must work again after a fault, and the next trial must not meet what that fault has left in a member's memory. */

/** How often something that depends on timing is tried. For example, a background poll can make a fault miss its step. */
export const TRIAL_ATTEMPTS = 3;

const hasFailed = ({ outcome }: TrialRequest) => outcome === 'error' || outcome === 'timeout';

/**
 * Repeats the request of a trial with a fault until it works again. The first attempts may use a dead connection or a cold cache, so
 * none of them is compared. Returns the last request if the service still fails after `limits.patience`, and otherwise undefined.
 */
export function* awaitRecovery(round: Round, plan: TrialPlan): TrialTask<TrialRequest | undefined> {
  if (isRacePlan(plan)) return undefined;
  // An update with an early fault does not work alone, so the request before it stands in.
  const requests = plan.requests.slice(0, 1);
  const { runner } = round;
  let waited = 0;
  for (let attempt = 1; ; attempt++) {
    // A reset to fresh members would hide the damage, so in that mode the request is repeated without one.
    const run = round.usesFreshMembers ? undefined : yield* runSerially(runner, requests);
    const request = run?.requests[0] ?? (yield* sendUntilServed(runner, requests[0]));
    const mayBeDamaged = run !== undefined && plan.fault?.kind !== 'crash';
    if (mayBeDamaged && isAcknowledged(request)) yield* restartIfDamaged(round, run, requests[0]);
    if (isAcknowledged(request)) return undefined;
    if (attempt < TRIAL_ATTEMPTS) continue;
    // A refusal may only mean that a session was lost, so it counts as recovered. Only errors and timeouts do not.
    if (!hasFailed(request)) return undefined;
    if (waited >= runner.pace.patience) return request;
    const wait = Math.max(runner.pace.firstRecheck, waited);
    waited += wait;
    yield* runner.settle(wait);
  }
}

/**
 * A race or a fault may leave a lock in a member's memory, so that every later request is refused. Fresh members would hide that, and
 * it may be the very reason why they are needed. So the trial's first request is sent to its members again. Returns it if it is still
 * blocked after `limits.patience`, and `regular` if runs without the race or the fault block it too, as when sold out.
 */
export function* findLastingBlock(round: Round, plan: TrialPlan): TrialTask<TrialRequest | 'regular' | undefined> {
  const { runner } = round;
  const { context } = runner.ports;
  const [first] = plan.requests;
  // A crash may rightly lose a session, and with it the right to send the request.
  const hasCrash = plan.fault?.kind === 'crash' || plan.crashesSender;
  const isConflict = (request: TrialRequest) => hasFailed(request) || hasConflictStatus(Object(request.reply));
  function* findBlocked(): TrialTask<TrialRequest | undefined> {
    const [request] = markRefusalsInBody(round, [yield* sendUntilServed(runner, first)]);
    return (hasCrash ? isConflict(request) : !isAcknowledged(request)) ? request : undefined;
  }

  if (!round.usesFreshMembers || (yield* findBlocked()) === undefined) return undefined;
  // This covers a trial whose requests were each sent again.
  const control = yield* runSerially(runner, [...plan.requests, ...plan.requests, first, first]);
  if (!markRefusalsInBody(round, control.requests).every(isAcknowledged)) return 'regular';
  // That run has replaced the members.
  const start = context.now();
  yield* runPlan(runner, plan);
  const trialDuration = context.now() - start;
  for (let attempt = 1, waited = 0; ; attempt++) {
    const request = yield* findBlocked();
    if (request === undefined) return undefined;
    if (attempt < TRIAL_ATTEMPTS) continue;
    if (waited >= runner.pace.patience) {
      if (isConflict(request)) return request;
      // A token or a cart from `given` may have expired during the trial.
      yield* runSerially(runner, [first]);
      yield* runner.settle(trialDuration);
      return (yield* findBlocked()) === undefined ? request : 'regular';
    }
    const wait = Math.max(runner.pace.firstRecheck, waited);
    waited += wait;
    yield* runner.settle(wait);
  }
}

/**
 * Faults may damage a member that still answers, as when each of them leaks a slot of its task scheduler. The round would end at its next
 * serial run, and each trial would get fresh members. So a member whose requests keep leaving another state is restarted. In real time,
 * a busy machine would look the same.
 */
function* restartIfDamaged(round: Round, run: PerformedTrial, request: OperationStep): TrialTask {
  const { runner, serial } = round;
  const { scenario, notify } = runner.ports.run;
  if (runner.pace.isRealTime || !faultModelOf(scenario).crashes) return;
  // A time of last use may be renewed only once a minute, which the first serial runs have not shown.
  const isTime = ({ value }: Cell) => parseStoredTime(value) !== undefined || `${value}`.startsWith(TIME_MASK);
  const isUsual = (one: TrialEvent) =>
    findSerialRuns(round, [request]).some((usual) => listChangedCells(serial.differenceOf(one, usual)).every(isTime));
  // The first request may have met a dead connection in its background work, or a rare timer.
  if (isUsual(yield* readTrialState(round, run, 'settled'))) return;
  const { run: repeated } = yield* performSample(round, [request]);
  if (isUsual(repeated)) return;
  runner.state.omissions.add(`whether ${request.operation} recovers from its faults without a restart`);
  // A member that saves nothing any more, as when its pool has kept an open transaction, must not pass because of a restart.
  if (!serial.hasEffect(repeated)) return;
  notify(`Note: ${request.at} starts again, because ${request.operation} has left other data since a fault.`);
  yield* runRestart(runner, request.at);
  // If the restart has not helped, a recorded run either explains the difference or ends the round.
  if (!isUsual((yield* performSample(round, [request])).run)) yield* addSerialRun(round, [request]);
}

/**
 * Returns whether `awaitRecovery` can be used for this request. With fresh members, it repeats the request without a reset. That
 * proves nothing if a repetition fails even without a fault, so the request is sent twice here to find out.
 */
export function* canTestRecovery(round: Round, request: OperationStep): TrialTask<boolean> {
  if (!round.usesFreshMembers) return true;
  const { requests } = yield* runSerially(round.runner, [request, request]);
  return !requests.some(hasFailed);
}
