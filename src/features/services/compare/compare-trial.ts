import { isRejectionStatus } from '../../../history/conflict-statuses.js';
import type { TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import { isRaceTrial, listTestedRequests } from '../model/trials.js';
import { classifyServerError, findReplyAnomaly, type MatchedRun } from './compare-replies.js';
import { isExpiringKey, isResidue } from './judgments/residue.js';
import { LINK_TABLE } from './noise/id-links.js';
import type { LeftJobs } from './queues/queue-data.js';
import { isAcknowledged, type SerialRuns } from './serial-runs.js';
import type { ChangedRow } from './state/rows.js';
import { keyOfOrder } from './state/run-index.js';
import { listChangedCells, listChangedPaths, listRowsOfState, toNetState } from './state/states.js';

/**
 * Compares one trial with the serial runs. A trial is either a race of two requests, or one request that meets a fault. Its state
 * must equal that of a serial run that has every acknowledged request. A request that was not acknowledged may or may not have
 * taken effect, so the serial run may have it or lack it.
 *
 * For example, two withdrawals of 10 race on a balance of 100. If both are acknowledged, the balance must be 80. If one of them
 * times out, it may be 80 or 90.
 *
 * If the state of a race is allowed, its replies are compared next (compare-replies.ts). If a state is not allowed, the trial fails, unless a retry
 * completes the request or the difference is only residue: a timestamp or a counter that a failed attempt leaves (residue.ts).
 *
 * A trial has several observations if its state was read more than once: when the service had settled, after a long wait (the
 * stage `late`), and after the request was sent again (the stage `resent`).
 *
 * An order is a list of requests, such as `[book, cancel]`, `[cancel]` or `[]`, and `serial.find(order)` returns its serial runs.
 * A state is the net change to the stores. A difference of two states is a list of rows, with the sign 1 for those that only the
 * trial has, and -1 for those that only the serial run has.
 *
 * The entry point is `findAnomaly`. The engine calls it after each trial, and adds observations or serial runs while the trial fails.
 * The checker later calls it on the recorded events. For a trial that fails, `listNearestRuns` shows what differs, and `findHeldJob`
 * says whether a queue may still change the state.
 */

/** The level of each anomaly. One that `fails` fails the check, and a `note` does not. */
export const ANOMALIES = {
  'no-serial-order': 'fails',
  'not-atomic': 'fails',
  'both-succeeded': 'fails',
  'error-under-conflict': 'fails',
  /** The state is allowed, but no serial run with that state gives the same replies. */
  replies: 'fails',
  /** Both requests have succeeded where a serial run refuses one, and neither client has gained by that. */
  'second-success': 'note',
  'refused-under-conflict': 'note',
  /** A fault or a timeout has left the request half done, and sending it again has completed it. */
  'needs-retry': 'note',
  /** A failed attempt has left residue. In this public name and the next, "trace" means residue. */
  'attempt-trace': 'note',
  /** A request has succeeded although it could not add to a key that expires. */
  'lost-trace': 'note',
} as const;

export type Anomaly = keyof typeof ANOMALIES;

export function isFailingAnomaly(anomaly: Anomaly | undefined): boolean {
  return anomaly !== undefined && ANOMALIES[anomaly] === 'fails';
}

/** Returns the orders of a trial's one or two requests that omit no acknowledged request. A request that `follows` is never the first. */
export function listAllowedOrders(requests: readonly TrialRequest[]): TrialRequest[][] {
  const [a, b] = requests;
  const orders = b === undefined ? [[a], []] : [[a, b], [b, a], [a], [b], []];
  const isComplete = (order: TrialRequest[]) => requests.filter(isAcknowledged).every((one) => order.includes(one));
  return orders.filter((order) => isComplete(order) && !order[0]?.follows);
}

function listCompleteOrders(requests: readonly TrialRequest[]): TrialRequest[][] {
  return listAllowedOrders(requests).filter(({ length }) => length === requests.length);
}

/**
 * Returns whether a request of this trial may stay half done until it is sent again. That is so after a fault, unless the
 * reply says that the request was rejected, because no client repeats such a request. A hold that outlasts its
 * client is like a fault, if the server abandons the request when the connection closes. The trial then has all work of the other request,
 * and only a part of what the abandoned one does alone.
 */
export function mayNeedRetry(trial: TrialEvent, serial: SerialRuns): boolean {
  if (!isRaceTrial(trial)) return !trial.requests.some(isFinalRefusal);
  const abandoned = trial.requests.find(({ outcome }) => outcome === 'timeout');
  const other = trial.requests.find(isAcknowledged);
  const [whole] = abandoned ? serial.find([abandoned]).map(serial.stateOf) : [];
  if (whole === undefined || other === undefined) return false;
  const usual = listChanges(listRowsOfState(whole));
  return serial.find([other]).some((run) => {
    const done = listChanges(serial.differenceOf(trial, run));
    if (done.rows.length < usual.rows.length && done.rows.every((row) => usual.rows.includes(row))) return true;
    // Whole rows differ if both requests change one of them. A cell that both change alike shows no missing work, but may be a lost update.
    const present = [...done.cells, ...listChanges(listRowsOfState(serial.stateOf(run))).cells];
    return (
      done.cells.every((cell) => usual.cells.includes(cell)) && usual.cells.some((cell) => !present.includes(cell))
    );
  });
}

function isFinalRefusal({ outcome, reply, isRejected }: TrialRequest): boolean {
  return isRejected ?? ((outcome === 'refused' || outcome === 'not-found') && isRejectionStatus(Object(reply).status));
}

/** Returns a text for each net change of a row, and for each of a cell. */
function listChanges(changed: readonly ChangedRow[]): { rows: string[]; cells: string[] } {
  const real = changed.filter(({ table }) => !table.startsWith(LINK_TABLE));
  return {
    rows: Array.from(toNetState(real), ([text, { count }]) => `${count} ${text}`),
    cells: [...Map.groupBy(real, ({ table }) => table)].flatMap(([table, own]) =>
      listChangedCells(own).map(({ column, value, count }) => JSON.stringify([table, column, value, count])),
    ),
  };
}

/**
 * Returns the serial runs of an order, including the early ones. An update with an early fault is refused in the usual run. The replies
 * after a fault are not compared, so that run must not excuse an update that was acknowledged.
 */
function findRunsOf(trial: TrialEvent, serial: SerialRuns, order: readonly TrialRequest[]): TrialEvent[] {
  const mustSucceed = trial.test?.isEarlyFault && trial.requests.every(isAcknowledged);
  return serial.findWithEarly(order).filter(({ requests }) => !mustSucceed || requests.every(isAcknowledged));
}

/** Returns the serial runs that have the same state as a trial. */
function findMatches(trial: TrialEvent, serial: SerialRuns, orders = listAllowedOrders(trial.requests)): MatchedRun[] {
  const hasSameState = (run: TrialEvent) => serial.differenceOf(trial, run).length === 0;
  return orders.flatMap((order) =>
    findRunsOf(trial, serial, order).flatMap((run) => (hasSameState(run) ? { order, run } : [])),
  );
}

/** Returns the routes of the compensations, such as refunds, without which the trial would match no serial run. */
export function listNeededCompensations(observations: readonly TrialEvent[], serial: SerialRuns): string[] {
  const routesByMatch = observations.flatMap((trial) =>
    findMatches(trial, serial).map(({ run }) => serial.listCompensatingRoutes(trial, run)),
  );
  return routesByMatch.some(({ length }) => length === 0) ? [] : routesByMatch.flat();
}

/** Returns what is wrong with the trial that has these observations, if anything is. */
export function findAnomaly(observations: readonly TrialEvent[], serial: SerialRuns): Anomaly | undefined {
  // Early observations count too, because masks that were learned later may show that their state was allowed all along.
  // That does not hold for one with an unfinished job, which may have repeated its work since.
  const final = findFinalObservation(observations);
  const counts = (one: TrialEvent) =>
    one === final || (!isAfterResend(one) && listUnfinishedJobs(one, serial).length === 0);
  const matches = observations.filter(counts).flatMap((one) => findMatches(one, serial));
  if (matches.length === 0) return classifyWrongState(observations, serial);
  return isRaceTrial(observations[0]) ? findReplyAnomaly(observations[0], matches, serial) : undefined;
}

/**
 * Names the anomaly of a trial whose state equals that of no allowed serial run. Three excuses are tried in turn: a retry has completed
 * the request, the trial only lacks residue, or it only has extra residue. Without an excuse, the anomaly is one that always fails.
 *
 * Suppose that `ship` counts the call in a rate limiter, sets `seen_at` and then inserts a parcel, and that the engine sends it again if it has failed:
 * - A crash leaves a parcel without its label, and the second `ship` adds the label: `needs-retry`.
 * - The count is lost, and the service carries on and succeeds: `lost-trace`.
 * - A crash leaves only `seen_at`, and the second `ship` inserts the parcel: `attempt-trace`.
 * - A crash leaves only `seen_at`, and the second `ship` therefore does nothing: `not-atomic`.
 */
function classifyWrongState(observations: readonly TrialEvent[], serial: SerialRuns): Anomaly {
  const { requests } = observations[0];
  const isRace = isRaceTrial(observations[0]);
  const resent = observations.find(isAfterResend);
  const isCompleted = resent !== undefined && findMatches(resent, serial, listCompleteOrders(requests)).length > 0;
  if (isCompleted && mayNeedRetry(findFinalObservation(observations), serial)) return 'needs-retry';
  if (findMissingResidue(findFinalObservation(observations), serial)) return 'lost-trace';
  if (!leavesHarmlessResidue(observations, serial)) return isRace ? 'no-serial-order' : 'not-atomic';
  const hasServerError = requests.some(({ outcome }) => outcome === 'error');
  return (isRace && hasServerError && classifyServerError(observations[0])) || 'attempt-trace';
}

export function isAfterResend({ stage }: TrialEvent): boolean {
  return stage === 'resent';
}

/** Returns the last observation of a trial before any request was sent again. */
export function findFinalObservation(observations: readonly TrialEvent[]): TrialEvent {
  return observations.findLast((one) => !isAfterResend(one))!;
}

/**
 * Returns the rows by which a trial differs from a serial run of one of these orders, if they are all residue. `isResidue` also gets
 * the trial's own state, because an extra row is residue only if the trial has written it, and not if it has failed to delete it.
 */
export function findResidue(
  trial: TrialEvent,
  serial: SerialRuns,
  orders = listAllowedOrders(trial.requests),
): ChangedRow[] | undefined {
  if (!isResidueTolerated(trial, serial)) return undefined;
  const differences = orders
    .flatMap((order) => findRunsOf(trial, serial, order))
    .map((run) => serial.differenceOf(trial, run));
  return differences.find((rows) => isResidue(rows, serial.stateOf(trial)));
}

/**
 * Returns the rows that an acknowledged request lacks after a fault has lost one of its statements, if they are all residue in keys
 * that expire. A service may ignore the failure of such a write, as a rate limiter does that fails open. A time in a lasting row, such as
 * `shipped_at`, must not be lost. `losesAwaitedStep` means that the request was waiting for the lost statement, and so saw it fail.
 */
export function findMissingResidue(trial: TrialEvent, serial: SerialRuns): ChangedRow[] | undefined {
  if (!trial.losesAwaitedStep || !trial.requests.every(isAcknowledged)) return undefined;
  if (!isResidueTolerated(trial, serial)) return undefined;
  for (const run of findRunsOf(trial, serial, trial.requests)) {
    // `isResidue` looks at added rows, so the difference is reversed to ask what the serial run has written in addition.
    const missing = serial.differenceOf(trial, run).map((row) => ({ ...row, sign: -row.sign }));
    if (missing.every(isExpiringKey) && isResidue(missing, serial.stateOf(run))) return missing;
  }
  return undefined;
}

/** `strict: true` tolerates no residue. And if a request writes nothing but what looks like residue, that is its real work. */
function isResidueTolerated({ requests }: TrialEvent, serial: SerialRuns): boolean {
  const statesAlone = requests.flatMap((request) => serial.find([request])).map(serial.stateOf);
  const isRealWork = statesAlone.some((state) => state.size > 0 && isResidue(listRowsOfState(state), state));
  return serial.settings.strict !== true && !isRealWork;
}

/**
 * Returns whether a trial differs only by residue that does not keep a retry from doing all of the work. A guard key or a
 * `shipped_at` looks like residue, but makes the service skip the retry.
 */
function leavesHarmlessResidue(observations: readonly TrialEvent[], serial: SerialRuns): boolean {
  const final = findFinalObservation(observations);
  const { requests } = final;
  if (findResidue(final, serial) === undefined) return false;
  // A request that succeeded despite a fault was retried by the service itself. The work is then done, and the residue is harmless.
  if (!isRaceTrial(final) && listTestedRequests(final).every(isAcknowledged)) return true;
  // In a race with two successes, no attempt has failed, so nothing excuses the difference.
  if (requests.every(isAcknowledged)) return false;
  // Otherwise the engine has sent the failed request again. After that, the state must be that of a serial run with all requests, apart from
  // the residue of the failed attempt.
  const resent = observations.find(isAfterResend);
  return resent !== undefined && findResidue(resent, serial, listCompleteOrders(requests)) !== undefined;
}

/** A serial run, and the rows by which a trial differs from it. */
interface RunDifference {
  run: TrialEvent;
  rows: ChangedRow[];
}

/** Returns for each allowed order, and for each kind of early run, the serial run that differs least from the trial. The nearest of them comes first. */
export function listNearestRuns(observations: readonly TrialEvent[], serial: SerialRuns): RunDifference[] {
  const trial = findFinalObservation(observations);
  const bySize = (a: RunDifference, b: RunDifference) => a.rows.length - b.rows.length;
  const allowed = listAllowedOrders(trial.requests).flatMap((order) => findRunsOf(trial, serial, order));
  const nearest = [...Map.groupBy(allowed, ({ requests }) => keyOfOrder(requests)).values()].flatMap((runs) => {
    const differences = runs.map((run) => ({ run, rows: serial.differenceOf(trial, run) }));
    return differences.sort(bySize).slice(0, 1);
  });
  return nearest.sort(bySize);
}

/** Returns the tables in which a trial differs from the nearest serial run. */
export function listDifferingTables(observations: readonly TrialEvent[], serial: SerialRuns): string[] {
  return [...new Set(listNearestRuns(observations, serial)[0]?.rows.map(({ table }) => table))];
}

/** Like `listDifferingTables`, but names the columns of a table that has the right number of rows. */
export function listDifferingPaths(observations: readonly TrialEvent[], serial: SerialRuns): string[] {
  return listChangedPaths(listNearestRuns(observations, serial)[0]?.rows ?? []).map(({ path }) => path);
}

/** Returns the jobs that an observation has left over and that may still run, so that its state is not final. */
export function listUnfinishedJobs(trial: TrialEvent, serial: SerialRuns): LeftJobs[] {
  return serial.queues.listLeftJobs(trial).filter(({ state }) => state !== 'dead');
}

/**
 * Returns a job that its queue has held back until the end of a trial's watch, and will deliver later. A job that only waits for a worker
 * has had its time. A periodic job may be under way at any moment, so the last two observations must both have one.
 */
export function findHeldJob(observations: readonly TrialEvent[], serial: SerialRuns): LeftJobs | undefined {
  const lastTwo = observations.filter((one) => !isAfterResend(one)).slice(-2);
  const held = lastTwo.map((one) => listUnfinishedJobs(one, serial).find(({ state }) => state !== 'waiting'));
  return held.includes(undefined) ? undefined : held.at(-1);
}
