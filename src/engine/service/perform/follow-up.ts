import {
  findAnomaly,
  findAttemptTraces,
  isFailingAnomaly,
  listAllowedOrders,
  listDifferingPaths,
  listDifferingTables,
  listNearestRuns,
} from '../../../../checkers/compare/compare-trial.js';
import { mayDifferInDuration } from '../../../../checkers/compare/durations.js';
import { isAcknowledged } from '../../../../checkers/compare/serial-runs.js';
import type { CompareSettings, TrialEvent, TrialRequest } from '../../../history/trials.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { SeriesLog, SeriesOptions } from './series-log.js';
import type { TrialTask } from './task.js';
import type { TrialPlan } from './trial-plans.js';
import type { PerformedTrial, TrialRunner } from './trial-runner.js';

/**
 * What follows a trial. One that differs is watched for all of the patience, and its serial runs are repeated with a long wait, so
 * that neither impatience nor chance accuses the service. After a fault, the service must also work again.
 */

/** A background poll can make a fault miss its step, so a trial is retried. */
export const TRIAL_ATTEMPTS = 3;

/** A trial that differs from the serial runs. Durations are in ns. */
interface Inquiry {
  trial: PerformedTrial;
  looks: TrialEvent[];
  plan: TrialPlan;
  /** How long the state is watched after a fault, and after a race or a serial run. */
  afterFault: number;
  longWait: number;
  /** When the state last changed while it was watched. */
  changedAfter: number;
}

const hasFailed = ({ outcome }: TrialRequest) => outcome === 'error' || outcome === 'timeout';

export function createFollowUp(
  runner: TrialRunner,
  log: SeriesLog,
  options: SeriesOptions,
  strict: CompareSettings['strict'],
) {
  const { pace } = options;
  const isFailing = (looks: TrialEvent[]) => isFailingAnomaly(findAnomaly(looks, log.serial()), strict);

  /** Each step may clear the trial, and then the others are skipped. */
  function* investigate(trial: PerformedTrial, looks: TrialEvent[], plan: TrialPlan): TrialTask {
    const afterFault = plan.isInBackground || plan.isLeased ? pace.watch.background : pace.watch.foreground;
    const longWait = Math.max(pace.wait, Math.min(afterFault, pace.long));
    const inquiry = { trial, looks, plan, afterFault, longWait, changedAfter: 0 };
    for (const step of [
      watchState,
      sendAgain,
      restartAlone,
      watchTimers,
      warmUpAgain,
      slowDown,
      sendBackToBack,
      watchSerialRuns,
    ])
      if (isFailing(looks)) yield* step(inquiry);
  }

  /** The service may repair the state later. */
  function* watchState(inquiry: Inquiry): TrialTask {
    const { trial, looks, plan } = inquiry;
    const limit = plan.requests.length > 1 ? inquiry.longWait : inquiry.afterFault;
    for (let waited = 0; waited < limit && isFailing(looks); ) {
      const wait = Math.min(Math.max(pace.firstRecheck, waited), limit - waited);
      waited += wait;
      looks.push(yield* log.look({ ...trial, problem: yield* runner.settle(wait) }, 'late', looks[0].test));
      if (log.haveOtherStates(looks.at(-1)!, looks.at(-2)!)) inquiry.changedAfter = waited;
    }
  }

  /** A client that got no acknowledgement may complete its request by sending it again. */
  function* sendAgain({ trial, looks, plan }: Inquiry): TrialTask {
    const last = looks.at(-1)!;
    const open = plan.requests.filter((_, i) => !isAcknowledged(last.requests[i]));
    if (open.length === 0 || (plan.requests.length > 1 && findAttemptTraces(last, log.serial()) === undefined)) return;
    for (const step of open) {
      yield* runner.send(step);
      yield* runner.settle();
    }
    looks.push(yield* log.look(trial, 'resent', looks[0].test));
  }

  /** Every start of a member may write something, such as its registration. */
  function* restartAlone({ looks, plan }: Inquiry): TrialTask {
    const isUnused = (table: string) => !log.serial().usedTables.has(table);
    const hasCrash = plan.fault?.kind === 'crash' || plan.crashesSender;
    if (hasCrash && listDifferingTables(looks, log.serial()).some(isUnused))
      yield* log.look(yield* runner.runRestart(), 'restarted');
  }

  /** A slow timer may have fired during the trial, or during a serial run. */
  function watchTimers({ looks }: Inquiry): TrialTask {
    return log.watchTimers(listDifferingPaths(looks, log.serial()));
  }

  /** The serial runs that follow must not meet a connection that the fault has broken. */
  function* warmUpAgain({ plan }: Inquiry): TrialTask {
    if (!options.restarts) yield* warmUp(plan.requests);
  }

  /** A hold or a fault makes a request take longer, and the service may have stored that time. */
  function* slowDown({ looks, plan }: Inquiry): TrialTask {
    if (listNearestRuns(looks, log.serial()).some(({ rows }) => mayDifferInDuration(rows)))
      for (const step of plan.requests) yield* log.runSlowed(step);
  }

  /** A job can be cancelled only until a worker takes it, and a poll may come between any two requests. */
  function* sendBackToBack({ looks, plan: { requests } }: Inquiry): TrialTask {
    const areDistinct = new Set(requests.map(({ operation }) => operation)).size > 1;
    for (let attempt = 0; attempt < TRIAL_ATTEMPTS && areDistinct; attempt++)
      for (const order of [requests, requests.toReversed()])
        if (findAnomaly(looks, log.serial()) === 'both-succeeded')
          yield* log.look(yield* runner.runBackToBack(order), 'back-to-back');
  }

  /** A restart may do at once what a timer does late. A race has no such lead, and waiting would age the tokens of `given`. */
  function* watchSerialRuns({ looks, plan: { requests }, longWait, changedAfter }: Inquiry): TrialTask {
    const leastWait = requests.length > 1 || options.isWatchedElsewhere ? options.wait + pace.raceLead : longWait;
    const sent = looks[0].requests;
    for (const order of listAllowedOrders(sent)) {
      const own = order.map((request) => requests[sent.indexOf(request)]);
      if (isFailing(looks)) yield* log.runPatiently(own, Math.max(leastWait, changedAfter));
    }
  }

  /**
   * The first request after a fault may meet a dead connection or a cold cache, so nothing is learned from it. Returns the last
   * request if the service still fails when the patience is over. A refusal may only mean that a session was lost.
   */
  function* warmUp(steps: readonly OperationStep[]): TrialTask<TrialRequest | undefined> {
    if (steps.length > 1) return undefined;
    for (let [attempt, waited] = [1, 0]; ; attempt++) {
      // Fresh members would hide the damage, so then the request is repeated without a reset.
      const request = options.restarts ? yield* runner.send(steps[0]) : (yield* runner.runSerially(steps)).requests[0];
      if (isAcknowledged(request)) return undefined;
      if (attempt < TRIAL_ATTEMPTS) continue;
      if (!hasFailed(request)) return undefined;
      if (waited >= pace.patience) return request;
      const wait = Math.max(pace.firstRecheck, waited);
      waited += wait;
      yield* runner.settle(wait);
    }
  }

  /** Without a reset, the request proves nothing if its repetition fails anyway. */
  function* canWarmUp(step: OperationStep): TrialTask<boolean> {
    return !options.restarts || !(yield* runner.runSerially([step, step])).requests.some(hasFailed);
  }

  return { isFailing, investigate, warmUp, canWarmUp };
}
