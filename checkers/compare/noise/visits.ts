import { parseStoredTime } from '../../../src/history/store-changes.js';
import type { TrialEvent } from '../../../src/history/trials.js';
import { groupByKey } from '../../../src/support/collections.js';
import { type Cell, type ChangedRow, omitPaths, pathOfCell } from '../state/rows.js';
import { listRowsOfState, toNetState } from '../state/states.js';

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

/** Returns the tables and columns in which a serial run of one update has recorded a visit, unless that was all of its work. */
export function listVisitPaths(run: TrialEvent, changes: readonly ChangedRow[]): string[] {
  const rows = listRowsOfState(toNetState(changes));
  // A time in the future, such as `paid_until`, is data.
  const isPastTime = ({ value }: Cell) => Number(parseStoredTime(value)) <= (run.clock?.[1] ?? Infinity) + ROUNDING_MS;
  const isWhereOrWhen = (cell: Cell) => isAddress(cell) || isPastTime(cell) || cell.value === '';
  const isVisit = (row: ChangedRow) =>
    row.cells.some(isAddress) &&
    row.cells.every((cell) => isWhereOrWhen(cell) || run.givenColumns?.includes(pathOfCell(row, cell)));

  const paths = [...groupByKey(rows, ({ table }) => table)].flatMap(([table, own]) => {
    if (own.every(isVisit)) return table;
    // The visit may be a few columns of an existing row, such as the user's.
    const old = own.filter(({ sign }) => sign < 0);
    return own.flatMap((row) => {
      if (row.sign < 0 || !row.cells.some(isAddress)) return [];
      const changed = old.map((other) => listOtherCells(row, other)).find((cells) => cells.every(isWhereOrWhen));
      return changed?.map((cell) => pathOfCell(row, cell)) ?? [];
    });
  });
  return toNetState(omitPaths(rows, (path) => paths.includes(path))).size > 0 ? paths : [];
}

function listOtherCells(row: ChangedRow, other: ChangedRow): Cell[] {
  return row.cells.filter(
    ({ column, value }) => !other.cells.some((one) => one.column === column && one.value === value),
  );
}
