import { maskQuotedData, nameStoredField } from '../../src/history/output-masking.js';
import { clipWireText } from '../../src/history/traffic/masking.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import type { StateDifference } from '../core/violation-details.js';
import { type Cell, type CellValue, type ChangedRow, KEY_COLUMN, pathOfCell } from './rows.js';

/** How many more of each row there are than before the trial, by the row's text. An update that masks hide cancels out. */
export type NetState = ReadonlyMap<string, { row: ChangedRow; count: number }>;

export function toNetState(
  rows: readonly ChangedRow[],
  mask: (path: string, value: CellValue) => CellValue = (_path, value) => value,
): NetState {
  const state = new Map<string, { row: ChangedRow; count: number }>();
  for (const row of rows) {
    const cells = row.cells.map((cell) => ({ ...cell, value: mask(pathOfCell(row, cell), cell.value) }));
    const text = JSON.stringify([row.table, cells.map(textOfCell).sort()]);
    getOrCreate(state, text, () => ({ row: { ...row, cells }, count: 0 })).count += row.sign;
  }
  for (const [text, entry] of state)
    if (entry.count === 0) state.delete(text);
    else if (entry.row.source.kind === 'stream') entry.count = Math.sign(entry.count);
  return state;
}

function textOfCell({ column, position, value }: Cell): string {
  return JSON.stringify([column, position, value]);
}

/** Returns the rows that only the first state has with the sign 1, and those that only the second has with -1. */
export function subtractStates(state: NetState, other: NetState = new Map()): ChangedRow[] {
  return [...new Map([...other, ...state])].flatMap(([text, { row }]) => {
    const count = (state.get(text)?.count ?? 0) - (other.get(text)?.count ?? 0);
    return Array.from({ length: Math.abs(count) }, () => ({ ...row, sign: Math.sign(count) }));
  });
}

/** Returns the cells whose values the rows of one table do not both remove and add. `count` is negative for a removed one. */
export function listChangedCells(rows: readonly ChangedRow[]): (Cell & { count: number })[] {
  const single = rows.flatMap((row) => row.cells.map((cell) => ({ ...row, cells: [cell] })));
  return [...toNetState(single).values()].map(({ row, count }) => ({ ...row.cells[0], count }));
}

/** Names a table if its number of rows has changed, and otherwise its columns that have. */
export function listChangedPaths(rows: readonly ChangedRow[]): { path: string; growth: number; row: ChangedRow }[] {
  return [...groupByKey(rows, ({ table }) => table)].flatMap(([table, own]) => {
    const row = own[0];
    const growth = sum(own.map(({ sign }) => sign));
    const columns = growth === 0 ? listChangedCells(own).map((cell) => pathOfCell(row, cell)) : [];
    return (columns.length > 0 ? [...new Set(columns)] : [table]).map((path) => ({ path, growth, row }));
  });
}

/** Pairing rows takes quadratic time, and a report shows only a few. */
const MAX_PAIRED_ROWS = 100;
const MAX_SHOWN_CELLS = 4;
const MAX_VALUE_LENGTH = 40;

/** Describes the result of `subtractStates`. Two versions of one row give the cells that differ. Secrets are masked. */
export function describeStateDifferences(rows: readonly ChangedRow[]): StateDifference[] {
  const all = [...groupByKey(rows, ({ table }) => table)].flatMap(([table, own]): StateDifference[] => {
    const [extra, missing] = [1, -1].map((sign) => own.filter((row) => row.sign === sign).slice(0, MAX_PAIRED_ROWS));
    const ofExtra = extra.flatMap((row): StateDifference[] => {
      const [other] = missing
        .filter((one) => formatKey(one) === formatKey(row))
        .sort((a, b) => listChangedCells([row, a]).length - listChangedCells([row, b]).length);
      if (other === undefined) return [{ table, observed: formatRow(row) }];
      missing.splice(missing.indexOf(other), 1);
      return [...new Set(listChangedCells([row, other]).map(({ column }) => column))].map((column) => {
        const [observed, expected] = [row, other].map((one) => formatColumn(one, column));
        return { table, column, row: formatKey(row), observed, expected };
      });
    });
    return [...ofExtra, ...missing.map((row) => ({ table, expected: formatRow(row) }))];
  });
  const byTable = groupByKey(
    all.toSorted((a, b) => rankDifference(a) - rankDifference(b)),
    ({ table }) => table,
  );
  // The tables take turns, so that the first few differences show them all.
  return [...byTable.values()]
    .flatMap((own) => own.map((difference, turn) => ({ difference, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ difference }) => difference);
}

/** A plain value in a row that existed before says the most, and a masked one the least. */
function rankDifference({ column, row, observed, expected }: StateDifference): number {
  return column === undefined ? 1 : /<\w+>/.test(`${row} ${observed} ${expected}`) ? 2 : 0;
}

function formatKey(row: ChangedRow): string {
  const { kind, primaryKey = [] } = row.source;
  return formatColumns(row, kind === 'key' ? [KEY_COLUMN, ...primaryKey] : primaryKey);
}

/** Masked values say the least about a row, so they come last. */
function formatRow(row: ChangedRow): string {
  const isMasked = ({ value }: Cell) => Number(/^<\w+>$/.test(String(value)));
  const columns = [...new Set(row.cells.toSorted((a, b) => isMasked(a) - isMasked(b)).map(({ column }) => column))];
  return formatColumns(row, columns.slice(0, MAX_SHOWN_CELLS)) + (columns.length > MAX_SHOWN_CELLS ? ', …' : '');
}

function formatColumns(row: ChangedRow, columns: readonly string[]): string {
  return columns.map((column) => `${column === KEY_COLUMN ? '' : `${column} `}${formatColumn(row, column)}`).join(', ');
}

function formatColumn({ table, cells }: ChangedRow, column: string): string {
  const values = cells.flatMap((cell) => (cell.column === column ? cell.value : []));
  const shown = maskQuotedData(values, nameStoredField(table, column, KEY_COLUMN));
  return values.length === 0 ? 'null' : clipWireText(shown.join(', '), MAX_VALUE_LENGTH) || '""';
}
