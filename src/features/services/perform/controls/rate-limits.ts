import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { isRaceTrial } from '../../model/trials.js';
import { runBackToBack } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { markRefusalsInBody } from './hidden-refusals.js';
import { findSerialRuns, hasTimeout, type Round, UnsteadyError } from './round.js';

/**
 * Distinguishes a conflict from a rate limit. A correct service may refuse one of two concurrent requests, as an optimistic lock does.
 * But a rate limit in a member's memory refuses it because of earlier trials, which a restore does not undo. Suppose that a member admits
 * three requests a second. Each race may then lose a request, and pass without having happened.
 *
 * So the pair is sent several more times, each request as soon as the other has its reply. That is as fast as the races, but has no
 * conflict. A pause before the last run lets a short limit expire. If the outcomes of these equal runs differ, the member may
 * remember, and the round ends.
 */

const REPETITIONS = 5;

/**
 * Returns whether a race has refused a request that succeeds alone. The same refusal in the serial run of the pair proves nothing,
 * because the limit may have hit that run too.
 */
export function mayBeRateLimited(round: Round, trial: TrialEvent): boolean {
  if (round.usesFreshMembers || !isRaceTrial(trial)) return false;
  // Some limiters, such as that of nginx, refuse with 503.
  const isRefused = ({ outcome, reply }: TrialRequest) => outcome === 'refused' || Object(reply).status === 503;
  const succeedsAlone = (request: TrialRequest) =>
    round.serial.find([request]).some((run) => isAcknowledged(run.requests[0]));
  return trial.requests.filter(isRefused).some(succeedsAlone);
}

/** Throws UnsteadyError if the outcomes of the pair depend on the requests of earlier runs. */
export function* ruleOutRateLimit(round: Round, pair: readonly OperationStep[]): TrialTask {
  const { runner } = round;
  const { context } = runner.ports;
  const start = context.now();
  // The first request must end as it does alone. The second may meet the first one's background work, so it only has to be consistent.
  const expected = [...findSerialRuns(round, pair.slice(0, 1))[0].requests];
  for (let count = 1; count <= REPETITIONS; count++) {
    if (count === REPETITIONS) yield* runner.settle(context.now() - start);
    const run = yield* runBackToBack(runner, pair);
    if (hasTimeout(run)) continue;
    for (const [i, sent] of markRefusalsInBody(round, run.requests).entries()) {
      expected[i] ??= sent;
      if (isAcknowledged(sent) !== isAcknowledged(expected[i]))
        throw new UnsteadyError({ paths: [], requests: [expected[i], sent] });
    }
  }
}
