import type { TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import { sum } from '../../../support/numbers.js';
import { isResidue } from './judgments/residue.js';
import { LINK_TABLE } from './noise/id-links.js';
import { isAcknowledged, type SerialRuns } from './serial-runs.js';
import { type Cell, type ChangedRow, KEY_COLUMN } from './state/rows.js';
import { listChangedCells, listChangedPaths, listRowsOfState } from './state/states.js';

/**
 * Serial runs are the specification of the trials, so a bug that they show themselves would excuse the same bug in a race. One kind needs
 * no specification: a request that fails, and yet changes the state. The change of a run's last request is its difference from the run
 * without that request.
 *
 * - After a server error, only residue may remain, as after a fault.
 * - A refusal may be recorded, as in a table of declined payments. But it must not make the very change that a success makes. A
 *   success that had nothing to do may be recorded in the same way, so one that changes only some of another's tables does not count.
 */

export interface FailedRequest {
  run: TrialEvent;
  /** The last request of the run. */
  request: TrialRequest;
  /** The tables and columns that it has changed. */
  paths: string[];
  isHarmful: boolean;
}

/** Returns the refusals and server errors of serial runs that have changed the state. */
export function listFailedRequests(events: Iterable<TrialEvent>, serial: SerialRuns): FailedRequest[] {
  const runs = [...events].filter(({ test, stage }) => test === undefined && stage === 'settled');
  /** Returns undefined if the run without the last request is missing. */
  function readChange(run: TrialEvent): ChangedRow[] | undefined {
    if (run.requests.length === 1) return listRowsOfState(serial.stateOf(run));
    const changes = serial.find(run.requests.slice(0, -1)).map((before) => serial.differenceOf(run, before));
    return changes.sort((a, b) => a.length - b.length)[0];
  }
  // The background work of a run's first request may be unfinished if the second one follows or overtakes it.
  const inTurn = runs.filter(
    ({ requests }) => requests.length > 0 && !requests.some((one) => one.follows || one.overtakes),
  );
  const changes = inTurn.map((run) => ({
    run,
    request: run.requests.at(-1)!,
    rows: (readChange(run) ?? []).filter(({ table }) => !table.startsWith(LINK_TABLE)),
  }));
  return changes.flatMap(({ run, request, rows }) => {
    if (isAcknowledged(request) || request.outcome === 'timeout' || rows.length === 0) return [];
    // An operation that never succeeds leaves the run undecided, with advice on its set-up.
    const successes = changes.filter(
      (one) => one.request.operation === request.operation && isAcknowledged(one.request),
    );
    const tables = successes.map((one) => new Set(one.rows.map(({ table }) => table)));
    const isPartial = (own: Set<string>) => tables.some((other) => other.size > own.size && own.isSubsetOf(other));
    const complete = successes.filter((_, i) => !isPartial(tables[i]));
    const isHarmful =
      !isResidue(rows, serial.stateOf(run)) &&
      complete.some((one) => request.outcome === 'error' || summarizeChange(one.rows) === summarizeChange(rows));
    return { run, request, paths: listChangedPaths(rows).map(({ path }) => path), isHarmful };
  });
}

/** Returns a text that does not depend on the earlier state. A balance that goes from 45 to 40 gives the same as one from 50 to 45. */
function summarizeChange(rows: readonly ChangedRow[]): string {
  // The first write to a key also creates it.
  const isValue = ({ column }: Cell) => column !== KEY_COLUMN && column !== 'expires';
  const parts = [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, own]) =>
    Array.from(
      Map.groupBy(listChangedCells(own).filter(isValue), ({ column }) => column),
      ([column, cells]) => {
        const difference = sum(cells.map(({ count, value }) => count * Number(value)));
        const written = cells.flatMap(({ count, value }) => (count > 0 ? `${value}` : []));
        return JSON.stringify([table, column, Number.isNaN(difference) ? written.sort() : difference]);
      },
    ),
  );
  return parts.sort().join();
}
