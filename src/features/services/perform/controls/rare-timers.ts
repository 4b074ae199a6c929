import type { TrialEvent } from '../../../../history/trial-events.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import { listNetPaths, subtractStates } from '../../compare/state/states.js';
import { listTrialRequests, trialsOf } from '../../definition/trials.js';
import { limitTimerWatch } from '../../waits.js';
import type { TrialTask } from '../trial/task.js';
import { addNoise, findSerialRuns, keyOfSerialRun, type Order, type Round, tracesOf } from './round.js';
import { performSample, takeSample } from './samples.js';

/**
 * Finds the work of a timer that idle members do not show. A job may count the recent visitors every five minutes, or run only once, soon
 * after the start. It then changes `daily_visits` during one serial run or trial by chance, and never while the members are watched.
 *
 * Two things show that such a change needs no race and no fault: one serial run has it, or it follows a request within minutes. The first
 * serial run of a request is no evidence, because a member may remember a write.
 *
 * Late work of a request looks the same, if it has only once been quick enough. But it also comes in a run that waits for long,
 * which a rare timer mostly does not.
 */

/** A timer may fire during one long run too. */
const PATIENT_RUNS = 2;

const listSettledRuns = (round: Round, order: Order) =>
  findSerialRuns(round, order).filter(({ stage }) => stage === 'settled');

/** Records the data in which equal runs of this order differ because of such a timer. */
export function* findRareTimers(round: Round, order: Order): TrialTask {
  const { serial } = round;
  const runs = listSettledRuns(round, order);
  if (serial.unsteady === undefined || runs.length < 3) return;
  const [first, ...later] = runs.map((run) => listNetPaths(serial.rowsOf(run)));
  const isRare = (path: string) =>
    order.length === 0 || (!first.includes(path) && later.filter((paths) => paths.includes(path)).length === 1);
  yield* markTimerWork(round, order, serial.unsteady.paths, isRare);
}

/** Records the data that such a timer has changed during a trial of these requests. */
export function findRareTimersInTrial(round: Round, requests: Order, observations: readonly TrialEvent[]): TrialTask {
  const changed = observations.flatMap((one) => listNetPaths(round.serial.rowsOf(one)));
  return markTimerWork(round, requests, [...new Set(changed)], () => false);
}

/** `isRare` accepts the paths that a serial run has already shown to change by chance. */
function* markTimerWork(
  round: Round,
  order: Order,
  paths: readonly string[],
  isRare: (path: string) => boolean,
): TrialTask {
  const { serial, runner } = round;
  if (round.usesFreshMembers || runner.pace.isDryRun) return;
  // The late work of any earlier run may have been done during this one.
  const singles = listTrialRequests(trialsOf(runner.ports.run.scenario)).map((request) => [request]);
  const byKey = new Map([order, ...singles].map((one) => [keyOfSerialRun(round, one), one]));
  const orders = [...byKey.values()].filter((one) => findSerialRuns(round, one).length > 0);
  const isUsual = (path: string) =>
    serial.isAlwaysChanged(path) ||
    orders.some((one) => listSettledRuns(round, one).every((run) => listNetPaths(serial.rowsOf(run)).includes(path)));
  const unusual = paths.filter((path) => !isUsual(path));
  const derived = unusual.every(isRare) ? [] : yield* listDerivedPaths(round, order);
  let suspects = unusual.filter((path) => isRare(path) || derived.includes(path));
  for (let count = 0; count < PATIENT_RUNS && suspects.length > 0; count++) {
    const changed: string[] = [];
    for (const one of orders) changed.push(...listNetPaths((yield* takeSample(round, one, runner.pace.long)).rows));
    addNoise(round, { timed: suspects.filter((path) => !changed.includes(path)) });
    suspects = suspects.filter((path) => changed.includes(path));
  }
}

/**
 * Returns what timers add to the stores in the minutes after each of these requests, which only simulated time can afford to watch. That counts only
 * if the request's own data stays as it was, and so can still be compared. A relay that empties an outbox is part of the request's work.
 */
function* listDerivedPaths(round: Round, requests: Order): TrialTask<string[]> {
  const { serial, runner } = round;
  const { derivedPaths } = runner.crossTrial;
  if (runner.pace.isRealTime) return [];
  for (const request of requests) {
    const [usual] = listSettledRuns(round, [request]);
    if (usual === undefined || !serial.hasEffect(usual) || derivedPaths.has(request.operation)) continue;
    const { run } = yield* performSample(round, [request], limitTimerWatch(tracesOf(round, [])[0]));
    // A token may have expired during the watch of the previous request.
    if (!run.requests.every(isAcknowledged)) continue;
    const later = subtractStates(serial.stateOf(run), serial.stateOf(usual));
    const isIntact = later.every(({ sign, table }) => sign > 0 || !serial.isAlwaysChanged(table));
    derivedPaths.set(
      request.operation,
      isIntact ? listNetPaths(later.filter(({ source }) => source.kind !== 'call')) : [],
    );
  }
  return requests.flatMap(({ operation }) => derivedPaths.get(operation) ?? []);
}
