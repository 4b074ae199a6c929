import type { TrialEvent } from '../../../../history/trial-events.js';
import { findFinalObservation, isAfterResend, listNearestRuns } from '../compare-trial.js';
import { isResidueInTable } from '../judgments/residue.js';
import type { SerialRuns } from '../serial-runs.js';
import type { ChangedRow } from '../state/rows.js';
import { listChangedPaths, type NetState } from '../state/states.js';

/**
 * Chooses what the report of a failing trial suggests for `compare.ignore` and `compare.repeatable`. No verdict depends on it.
 *
 * For example, if a crash during `book` leaves only an extra row in `audit_log`, the report suggests ignoring that table. If the
 * crash makes the service call a mail stub twice, the report suggests declaring that route repeatable.
 *
 * `observations` are the readings of one trial's state. The last may be `resent`: it was made after the request was sent again, to
 * see whether a retry completes the work.
 *
 * `listNearestRuns` returns the serial runs with which the trial may be compared, each with the `rows` that differ, the fewest first.
 * If `book` timed out, these are a run of `book` and a run without requests, because the request may or may not have taken effect.
 */

/** How logs, statistics and the records of job queues tend to be named. This only selects a hint. */
const BOOKKEEPING_NAME =
  /(?<![a-z])(?:logs?|audits?|history|activity|analytics|metrics?|snapshots?|stats|attempts?\w*|retr(?:y|ies)|tries|errors?|rate|throttle|seen|locks?|leases?|bull|celery|sidekiq|unacked|rq|arq)(?![a-z])/i;

/**
 * Returns the rows by which a trial differs from a serial run, if they all look like bookkeeping. A waiver for business data would
 * hide the very bug that was found. So would a waiver for a key such as `lock:order:7` that keeps a retry from doing its work.
 */
export function findIgnorableRows(observations: readonly TrialEvent[], serial: SerialRuns): ChangedRow[] {
  const trial = findFinalObservation(observations);
  const resent = observations.find(isAfterResend);
  const isRetryBlocked = resent !== undefined && !hasDoneAllWork(resent, serial);
  // If the retry could not do the work, the request has not simply been undone. So the serial runs that omit it do not count.
  const nearest = listNearestRuns(observations, serial).filter(
    ({ run }) => !isRetryBlocked || run.requests.length === trial.requests.length,
  );
  return nearest.find(({ rows }) => looksLikeBookkeeping(rows, serial.stateOf(trial)))?.rows ?? [];
}

/** Returns whether the state after the retry equals that of a serial run with all requests, apart from apparent bookkeeping. */
function hasDoneAllWork(resent: TrialEvent, serial: SerialRuns): boolean {
  const completeRuns = serial.find(resent.requests);
  return completeRuns.some((run) => looksLikeBookkeeping(serial.differenceOf(resent, run), serial.stateOf(resent)));
}

/** Each table must have a typical name, or differ only by residue, which is a timestamp or a counter of a failed attempt. */
function looksLikeBookkeeping(difference: readonly ChangedRow[], written: NetState): boolean {
  const tables = [...Map.groupBy(difference, ({ table }) => table).values()];
  const hasTypicalName = (rows: ChangedRow[]) =>
    listChangedPaths(rows).every(({ path }) => BOOKKEEPING_NAME.test(path));
  return tables.every((rows) => isResidueInTable(rows, written) || hasTypicalName(rows));
}

/**
 * Returns the routes of stubs that a trial has called more often than the serial run of its request has. A call is represented as a row
 * of a table that is named after its route, so a positive `growth` is the number of surplus calls.
 */
export function listRepeatedCalls(observations: readonly TrialEvent[], serial: SerialRuns): string[] {
  const [completeRun] = serial.find(observations[0].requests);
  const changes = listChangedPaths(serial.differenceOf(observations.at(-1)!, completeRun));
  return changes.filter(({ growth, row }) => row.source.kind === 'call' && growth > 0).map(({ path }) => path);
}
