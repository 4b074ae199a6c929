import { isAcknowledged } from '../../compare/serial-runs.js';
import { sendDuringWork } from '../trial/planned-trials.js';
import type { TrialTask } from '../trial/task.js';
import type { WorkHold } from '../trial/trial-plans.js';
import { listWorkHolds } from './early-runs.js';
import { findSerialRuns, type Order, observeTrial, type Round } from './round.js';
import { addSerialRun, addSlowedRuns } from './round-serial-runs.js';

/**
 * The control runs for a race whose state is right, but whose replies no serial run has. Each may give such replies without a race:
 *
 * - A repetition shows a generated value, a random choice, or the time of day.
 * - A request during the other's background work sees an unfinished state, such as an order that is still pending.
 * - A slowed run shows a duration.
 */

/** With both orders, a fair choice between two values stays hidden once in 256 times. */
const REPETITIONS = 4;

/** Returns whether the second request of a serial run gets another reply than alone. Only a second run shows which part of it is generated. */
export function hasNewReply(round: Round, order: Order): boolean {
  const [[run], [alone]] = [order, order.slice(1)].map((requests) => findSerialRuns(round, requests));
  const second = run.requests[1];
  return isAcknowledged(second) && !round.serial.replies.areEqual(second, run, alone.requests[0], alone);
}

/** Returns the controls in the order in which they are tried. The caller stops when one has explained the replies. */
export function listReplyControls(round: Round, pair: Order): (() => TrialTask<unknown>)[] {
  const orders = [pair, pair.toReversed()].filter(([first]) => !first.follows);
  const repetitions = orders.map((order) => () => addSerialRun(round, order));
  return [
    ...orders.flatMap((order) => listWorkHolds(round, order).map((hold) => () => runDuringWork(round, order, hold))),
    ...repetitions,
    ...pair.map((request) => () => addSlowedRuns(round, request)),
    ...Array.from({ length: REPETITIONS - 1 }, () => repetitions).flat(),
  ];
}

function* runDuringWork(round: Round, [first, second]: Order, hold: WorkHold | undefined): TrialTask {
  const trial = yield* round.runner.begin();
  const { requests } = yield* sendDuringWork(round.runner, first, second, hold);
  yield* round.runner.settle();
  yield* observeTrial(round, { ...trial, requests }, 'during-work');
}
