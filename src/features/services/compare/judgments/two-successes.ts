import type { TrialEvent, TrialRequest } from '../../../../history/trial-events.js';
import { sum } from '../../../../support/numbers.js';
import { toReplyRow } from '../noise/replies.js';
import { ID_MASK, VALUE_MASK } from '../noise/variation.js';
import type { SerialRuns } from '../serial-runs.js';
import { type Cell, type CellValue, isKeyCell, KEY_COLUMN, pathOfCell } from '../state/rows.js';
import { listChangedCells, listRowsOfState } from '../state/states.js';

/**
 * Both requests of a race have succeeded, although each serial run with the same state refuses one of them. Returns
 * whether that is a bug. It is harmless if two clients cancel one booking and both get a confirmation. It is a bug if
 * two clients book one seat and both get a confirmation. The state cannot show the difference, so any of these signs
 * counts as a bug:
 *
 * - The requests differ, as when Ann and Bob each book seat 1 in their own name.
 * - Each got an ID of its own, such as a ticket code.
 * - A request changes a number, such as a balance. Both clients were then paid, but the balance shows only one payment.
 * - A request stores a value that has one owner, such as the holder of a seat.
 * - A reply has data, such as a prize. A serial run gives that to only one client.
 *
 * If every refusal is "not found", as after a deletion, different requests and owned values do not count. Of a reply, only data from the
 * deleted row then counts, as when two clients take one job from a queue.
 *
 * `refusals` are the refused requests of those serial runs. Equal requests have the same `id`. A generated value is one that differs
 * between equal runs, and is recognized by its mask. In a run's state, a row has the sign 1 if it was added, and -1 if it was removed.
 */
export function isSecondSuccessHarmful(
  [a, b]: readonly TrialRequest[],
  refusals: readonly TrialRequest[],
  serial: SerialRuns,
): boolean {
  // "Not found" means that the other request has deleted the row, or has yet to create it. Any other refusal means that it has taken
  // something.
  const isTaken = refusals.some(({ outcome }) => outcome !== 'not-found');
  if (isTaken && (a.id !== b.id || [a, b].some((one) => listReplyData(one, serial).length > 0))) return true;
  if (!isTaken && a.id === b.id && [a, b].every((one) => returnsDeletedData(one, serial))) return true;
  const first = listIdsInReply(a, serial).join();
  const second = listIdsInReply(b, serial).join();
  if (first !== '' && second !== '' && first !== second) return true;
  const runsAlone = [a, b].flatMap((one) => serial.find([one]));
  return runsAlone.some((run) => changesNumber(run, serial) || (isTaken && storesOwnedValue(run, serial)));
}

const isGenerated = (value: CellValue) => [ID_MASK, VALUE_MASK].some((mask) => String(value).includes(mask));

/** Returns the real values of the IDs in a reply. Other masked values, such as durations, give a client nothing. */
function listIdsInReply(request: TrialRequest, serial: SerialRuns): unknown[] {
  const masked = listRowsOfState(serial.replies.stateOf(request)).flatMap(({ cells }) => cells);
  const generated = masked.filter(({ value }) => String(value).includes(ID_MASK));
  const { cells } = toReplyRow(request);
  return cells.flatMap(({ column, value }) => (generated.some((one) => one.column === column) ? value : []));
}

/** Returns the compared fields of a reply, apart from its status and its headers. */
function listReplyData(request: TrialRequest, serial: SerialRuns): Cell[] {
  const cells = listRowsOfState(serial.replies.stateOf(request)).flatMap((row) => row.cells);
  return cells.filter(({ column }) => column !== 'status' && !column.startsWith('headers.'));
}

/** The key of the row does not count, because the client has usually named it. Nor does a flag, which is easily equal by chance. */
function returnsDeletedData(request: TrialRequest, serial: SerialRuns): boolean {
  const returned = toReplyRow(request).cells.flatMap(({ column, value }) => (column === 'status' ? [] : `${value}`));
  return serial.find([request]).some((run) => {
    const tables = [...Map.groupBy(serial.rowsOf(run), ({ table }) => table).values()];
    const shrunk = tables.filter((rows) => sum(rows.map(({ sign }) => sign)) < 0);
    return shrunk.some((rows) =>
      listChangedCells(rows).some(
        (cell) =>
          cell.count < 0 &&
          typeof cell.value !== 'boolean' &&
          !isKeyCell(rows[0], cell) &&
          returned.includes(`${cell.value}`),
      ),
    );
  });
}

/** Returns the changes of each table in which a run has replaced rows, and has neither added nor removed any. */
function listUpdatedTables(run: TrialEvent, serial: SerialRuns) {
  const tables = Map.groupBy(listRowsOfState(serial.stateOf(run)), ({ table }) => table);
  return [...tables.values()].filter((rows) => sum(rows.map(({ sign }) => sign)) === 0);
}

/** Returns whether a run sets a number in an existing row, or changes only the number in a text such as `5 points`. */
function changesNumber(run: TrialEvent, serial: SerialRuns): boolean {
  // The shape of `5 points` in the column `note` is `note # points`. An old value has a negative `count`, and a new one a positive one.
  const shapeOf = ({ column, value }: Cell) => `${column} ${String(value).replace(/-?\d[\d.,']*/g, '#')}`;
  return listUpdatedTables(run, serial).some((rows) => {
    const cells = listChangedCells(rows);
    const oldShapes = new Set(cells.filter(({ count }) => count < 0).map(shapeOf));
    const isNumber = (cell: Cell) => shapeOf(cell) === `${cell.column} #`;
    const keepsTextAroundNumber = (cell: Cell) => shapeOf(cell).includes('#') && oldShapes.has(shapeOf(cell));
    return cells.some((cell) => isNumber(cell) || (cell.count > 0 && keepsTextAroundNumber(cell)));
  });
}

/**
 * Returns whether a run stores a generated value, or one from `given` such as the user's name. All clients share the
 * login of `given`, so both requests write the same name. Two real users would have overwritten each other's name.
 * `given` are the requests that set up the scenario, and `run.givenColumns` are the columns in which the run stored a value of theirs.
 */
function storesOwnedValue(run: TrialEvent, serial: SerialRuns): boolean {
  // If a row is added only once, as by an upsert, the second request has overwritten nothing, so only updated rows count. But setting
  // a key of a store such as Redis overwrites it, so new keys count too.
  const keys = listRowsOfState(serial.stateOf(run)).filter(({ source }) => source.kind === 'key');
  const tables = [...Map.groupBy(keys, ({ table }) => table).values(), ...listUpdatedTables(run, serial)];
  return tables.some((rows) => {
    const written = listChangedCells(rows).filter(({ count, column }) => count > 0 && column !== KEY_COLUMN);
    return written.some((cell) => isGenerated(cell.value) || run.givenColumns?.includes(pathOfCell(rows[0], cell)));
  });
}
