import { sum } from '../../../../support/numbers.js';
import { type Cell, type CellValue, type ChangedRow, pathOfCell } from './rows.js';

/**
 * A state is the net change that a trial or a serial run has made to the stores. It maps the text of each masked row to
 * the number of such rows that were added, which is negative if they were removed. A withdrawal gives `{id: 1, balance:
 * 100}` the count -1, and `{id: 1, balance: 90}` the count 1. An update that changes only masked values cancels out.
 *
 * This file builds such states, subtracts one from another, and names the cells and the paths (tables or columns) that differ.
 * The `sign` of a row is 1 if it was added, and -1 if it was removed.
 */
export type NetState = ReadonlyMap<string, { row: ChangedRow; count: number }>;

/** Masks each row, and adds up the signs of the rows that are then equal. By default, nothing is masked. */
export function toNetState(
  rows: readonly ChangedRow[],
  mask: (path: string, value: CellValue) => CellValue = (_path, value) => value,
): NetState {
  const state = new Map<string, { row: ChangedRow; count: number }>();
  for (const row of rows) {
    const cells = row.cells.map((cell) => ({ ...cell, value: mask(pathOfCell(row, cell), cell.value) }));
    const text = JSON.stringify([row.table, cells.map(textOfCell).sort()]);
    state.getOrInsertComputed(text, () => ({ row: { ...row, cells }, count: 0 })).count += row.sign;
  }
  for (const [text, entry] of state)
    if (entry.count === 0) state.delete(text);
    // A stream may have a message twice, and its consumers must cope with that. So equal messages count once.
    else if (entry.row.source.kind === 'stream') entry.count = Math.sign(entry.count);
  return state;
}

function textOfCell({ column, position, value }: Cell): string {
  return JSON.stringify([column, position, value]);
}

/** Returns the rows that the first state has more of with the sign 1, and those that it has fewer of with -1. */
export function subtractStates(state: NetState, other: NetState): ChangedRow[] {
  return [...new Map([...other, ...state])].flatMap(([text, { row }]) => {
    const count = (state.get(text)?.count ?? 0) - (other.get(text)?.count ?? 0);
    return Array.from({ length: Math.abs(count) }, () => ({ ...row, sign: Math.sign(count) }));
  });
}

/** Returns the tables and columns that these rows change, apart from the rows that were removed and added again unchanged. */
export function listNetPaths(rows: readonly ChangedRow[]): string[] {
  return listChangedPaths(listRowsOfState(toNetState(rows))).map(({ path }) => path);
}

/** Returns the surplus rows of a `difference` that `state` has more than once, as after a check that two requests have both passed. */
export function listDuplicatedRows(state: NetState, difference: readonly ChangedRow[]): ChangedRow[] {
  return [...toNetState(difference)].flatMap(([text, { row, count }]) =>
    count > 0 && (state.get(text)?.count ?? 0) > 1 ? row : [],
  );
}

/** Returns the added rows of a state with the sign 1, and the removed ones with -1. */
export function listRowsOfState(state: NetState): ChangedRow[] {
  return subtractStates(state, new Map());
}

/**
 * Returns the cells of one table that have changed on balance. For the withdrawal above, these are the balance 100 with the `count`
 * -1, and the balance 90 with the `count` 1. The `id` cancels out.
 */
export function listChangedCells(rows: readonly ChangedRow[]): (Cell & { count: number })[] {
  const single = rows.flatMap((row) => row.cells.map((cell) => ({ ...row, cells: [cell] })));
  return [...toNetState(single).values()].map(({ row, count }) => ({ ...row.cells[0], count }));
}

/**
 * Returns the path of each table whose number of rows has changed, and otherwise the paths of its changed columns.
 * `growth` is the number of rows that the table has gained, and `row` is one of its rows.
 */
export function listChangedPaths(rows: readonly ChangedRow[]): { path: string; growth: number; row: ChangedRow }[] {
  return [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, tableRows]) => {
    const row = tableRows[0];
    const growth = sum(tableRows.map(({ sign }) => sign));
    const columns = growth === 0 ? listChangedCells(tableRows).map((cell) => pathOfCell(row, cell)) : [];
    return (columns.length > 0 ? [...new Set(columns)] : [table]).map((path) => ({ path, growth, row }));
  });
}
