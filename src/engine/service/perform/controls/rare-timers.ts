import type { ChangedRow } from '../../../../../checkers/compare/state/rows.js';
import { listChangedPaths, listRowsOfState, toNetState } from '../../../../../checkers/compare/state/states.js';
import { listTrialRequests } from '../../../scenario/scenario.js';
import type { TrialTask } from '../trial/task.js';
import { addNoise, findSerialRuns, keyOfSerialRun, type Order, type Round } from './round.js';
import { performSample } from './samples.js';

/**
 * Finds the work of a timer that idle members do not show. A job may count the recent visitors every five minutes, or run only once, soon
 * after the start. It then changes `daily_visits` during one serial run by chance, and never while the members are watched.
 *
 * Late work of a request looks the same, if it has only once been quick enough. But it also comes in a run that waits for long,
 * which a rare timer mostly does not. What only the first run writes is left to other controls, because a member may remember that write.
 */

/** A timer may fire during one long run too. */
const PATIENT_RUNS = 2;

const listPaths = (rows: readonly ChangedRow[]) =>
  listChangedPaths(listRowsOfState(toNetState(rows))).map(({ path }) => path);

/** Records the data in which equal runs of this order differ because of such a timer. */
export function* findRareTimers(round: Round, order: Order): TrialTask {
  const { serial, runner } = round;
  const runs = findSerialRuns(round, order).filter(({ stage }) => stage === 'settled');
  if (serial.unsteady === undefined || round.usesFreshMembers || runner.pace.isDryRun || runs.length < 3) return;
  const [first, ...later] = runs.map((run) => listPaths(serial.rowsOf(run)));
  const isRare = (path: string) => !first.includes(path) && later.filter((paths) => paths.includes(path)).length === 1;
  let suspects = serial.unsteady.paths.filter((path) => isRare(path) && !serial.isAlwaysChanged(path));
  // The late work of any earlier run may have been done during this one.
  const singles = listTrialRequests(runner.ports.run.scenario.trials).map((request) => [request]);
  const byKey = new Map([order, ...singles].map((one) => [keyOfSerialRun(round, one), one]));
  const orders = [...byKey.values()].filter((one) => findSerialRuns(round, one).length > 0);
  for (let count = 0; count < PATIENT_RUNS && suspects.length > 0; count++) {
    const changed: string[] = [];
    for (const one of orders)
      changed.push(...listPaths((yield* performSample(round, one, runner.pace.long)).sample.rows));
    addNoise(round, { timed: suspects.filter((path) => !changed.includes(path)) });
    suspects = suspects.filter((path) => changed.includes(path));
  }
}
