import type { TrialEvent } from '../../../../history/trial-events.js';
import { parseStoredTime } from '../../model/stored-time.js';
import { type Cell, type ChangedRow, omitPaths, pathOfCell } from '../state/rows.js';
import { listNetPaths, listRowsOfState, toNetState } from '../state/states.js';

/**
 * A visit is a record of who has called, from where and when, such as `{user: 'ann', ip: '127.0.0.1', last_seen: 1704067205}`. A service
 * writes it for any request, and often late, so a crash may lose it and a failed request may leave it. A read would show that it is
 * bookkeeping, but a system file need not have one. So it is recognized by its form: it has the address of our own client, and otherwise
 * only times, empty texts, and values from the setup requests (`given`). A session is no visit, because it has a new token.
 */

/** Clients use the loopback interface, or the private network of a run. */
const CLIENT_ADDRESS = /^(?:::1|(?:::ffff:)?(?:127\.0\.0\.1|10\.77\.\d+\.\d+))(?:\/\d+)?$/;

const ROUNDING_MS = 1000;

const isAddress = ({ value }: Cell) => CLIENT_ADDRESS.test(String(value));

/**
 * Returns the tables and columns in which these serial runs of single updates record visits. Some update must record one beside other
 * work, and none may store anything else in that column, or in a table of visits.
 */
export function listVisitPaths(
  runs: readonly TrialEvent[],
  rowsOf: (run: TrialEvent) => readonly ChangedRow[],
): string[] {
  const studied = runs.map((run) => {
    const rows = listRowsOfState(toNetState(rowsOf(run)));
    const visits = findVisits(run, rows);
    return { visits, work: listNetPaths(omitPaths(rows, (path) => visits.includes(path))) };
  });
  const data = studied.flatMap(({ work }) => work);
  const visits = studied.flatMap((one) => (one.work.length > 0 ? one.visits : []));
  return [...new Set(visits)].filter((path) => !data.some((other) => other === path || other.startsWith(`${path}.`)));
}

function findVisits(run: TrialEvent, rows: readonly ChangedRow[]): string[] {
  // A time in the future, such as `paid_until`, is data.
  const isPastTime = ({ value }: Cell) => Number(parseStoredTime(value)) <= (run.clock?.[1] ?? Infinity) + ROUNDING_MS;
  const isWhereOrWhen = (cell: Cell) => isAddress(cell) || isPastTime(cell) || cell.value === '';
  const isVisit = (row: ChangedRow) =>
    row.cells.some(isAddress) &&
    row.cells.every((cell) => isWhereOrWhen(cell) || run.givenColumns?.includes(pathOfCell(row, cell)));

  return [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, own]) => {
    if (own.every(isVisit)) return table;
    // The visit may be a few columns of an existing row, such as the user's.
    const old = own.filter(({ sign }) => sign < 0);
    return own.flatMap((row) => {
      if (row.sign < 0 || !row.cells.some(isAddress)) return [];
      const before = old.find((other) => listOtherCells(row, other).every(isWhereOrWhen));
      if (before === undefined) return [];
      const changed = listOtherCells(row, before);
      // Without a new address, a visit only renews a time. One that was empty, such as `shipped_at`, is data.
      const isRenewed = ({ column }: Cell) => before.cells.some((cell) => cell.column === column);
      return changed.some(isAddress) || changed.every(isRenewed) ? changed.map((cell) => pathOfCell(row, cell)) : [];
    });
  });
}

function listOtherCells(row: ChangedRow, other: ChangedRow): Cell[] {
  return row.cells.filter(
    ({ column, value }) => !other.cells.some((one) => one.column === column && one.value === value),
  );
}
