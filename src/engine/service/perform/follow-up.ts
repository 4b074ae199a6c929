import {
  findAnomaly,
  isFailingAnomaly,
  listAllowedOrders,
  listDifferingTables,
} from '../../../../checkers/compare/compare-trial.js';
import { isAcknowledged } from '../../../../checkers/compare/serial-runs.js';
import type { TrialEvent, TrialRequest } from '../../../history/trials.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { TrialPlan } from '../plan/plan-tests.js';
import { LONG_WAIT } from '../waits.js';
import type { SeriesLog, SeriesOptions } from './series-log.js';
import type { TrialTask } from './task.js';
import type { PerformedTrial, TrialRunner } from './trial-runner.js';

/**
 * What follows a trial. One that differs is watched for all of the patience, and its serial runs are repeated with a long wait, so
 * that neither impatience nor chance accuses the service. After a fault, the service must also work again.
 */

/** By how many ns a race with a hold may outlast a serial run. */
const RACE_LEAD = 3e9;
/** A background poll can make a fault miss its step, so a trial is retried. */
export const TRIAL_ATTEMPTS = 3;

const hasFailed = ({ outcome }: TrialRequest) => outcome === 'error' || outcome === 'timeout';

export function createFollowUp(runner: TrialRunner, log: SeriesLog, options: SeriesOptions, isStrict?: boolean) {
  const { watch, patience } = options.pace;
  const isFailing = (looks: TrialEvent[]) => isFailingAnomaly(findAnomaly(looks, log.serial()), isStrict);

  function* investigate(trial: PerformedTrial, looks: TrialEvent[], plan: TrialPlan): TrialTask {
    const steps = plan.requests;
    const [{ test }] = looks;
    const afterFault = plan.isInBackground || plan.isLeased ? watch.background : watch.foreground;
    const longWait = Math.max(options.pace.wait, Math.min(afterFault, LONG_WAIT));
    const limit = steps.length > 1 ? longWait : afterFault;
    let [waited, changedAfter] = [0, 0];
    while (waited < limit && isFailing(looks)) {
      const wait = Math.min(Math.max(1e9, waited), limit - waited);
      waited += wait;
      looks.push(yield* log.look({ ...trial, problem: yield* runner.settle(wait) }, 'late', test));
      if (log.haveOtherStates(looks.at(-1)!, looks.at(-2)!)) changedAfter = waited;
    }
    if (isFailing(looks) && steps.length === 1 && !isAcknowledged(trial.requests[0])) {
      yield* runner.send(steps[0]);
      yield* runner.settle();
      looks.push(yield* log.look(trial, 'resent', test));
    }
    const differsElsewhere = () =>
      listDifferingTables(looks, log.serial()).some((table) => !log.serial().usedTables.has(table));
    if (plan.fault?.kind === 'crash' && isFailing(looks) && differsElsewhere())
      yield* log.look(yield* runner.runRestart(), 'restarted');
    if (isFailing(looks) && !options.restarts) yield* warmUp(steps);
    // A job can be cancelled only until a worker takes it, and a poll may come between any two requests.
    const areDistinct = new Set(steps.map(({ operation }) => operation)).size > 1;
    for (let attempt = 0; attempt < TRIAL_ATTEMPTS && areDistinct; attempt++)
      for (const order of [steps, steps.toReversed()])
        if (findAnomaly(looks, log.serial()) === 'both-succeeded')
          yield* log.look(yield* runner.runBackToBack(order), 'back-to-back');
    // A restart may do at once what a timer does late. A race has no such lead, and waiting would age the tokens of `given`.
    const leastWait = steps.length > 1 ? options.wait + RACE_LEAD : longWait;
    for (const order of listAllowedOrders(trial.requests)) {
      const own = order.map((request) => steps[trial.requests.indexOf(request)]);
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
      if (waited >= patience) return request;
      const wait = Math.max(1e9, waited);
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
