import type { StateDifference } from '../../../../../checkers/base/violation-details.js';
import { maskQuotedData, nameStoredField } from '../../../../history/output-masking.js';
import { clipWireText } from '../../../../history/secret-fields.js';
import type { TrialEvent } from '../../../../history/trial-events.js';
import { listWrongCompensations } from '../judgments/compensations.js';
import type { SerialRuns } from '../serial-runs.js';
import { type Cell, type ChangedRow, KEY_COLUMN, listColumnValues } from '../state/rows.js';
import { listChangedCells } from '../state/states.js';

/**
 * Prepares the rows in which a trial differs from a serial run for a report. An extra row and a missing row with the same key are
 * two versions of one row, and are described by the cells that differ, as in "accounts.balance (id 1) is 90 instead of 80".
 *
 * In a `StateDifference`, `observed` is what the trial has, `expected` is what the serial run has, and `row` is the key. A difference
 * without a `column` is a whole row that only one side has. A value such as `<id>` is a mask.
 */

/** Further rows of a table are not described. Pairing takes quadratic time, and a report shows only a few. */
const MAX_PAIRED_ROWS = 100;
const MAX_SHOWN_CELLS = 4;
const MAX_VALUE_LENGTH = 40;

/** Describes `rows`, in which `trial` differs from `run`. If a surplus call was undone with a wrong amount, that amount takes its place. */
export function describeRunDifferences(
  trial: TrialEvent,
  run: TrialEvent,
  rows: readonly ChangedRow[],
  serial: SerialRuns,
): StateDifference[] {
  const unexpected = serial.listUnexpectedRoutes(trial);
  const surplus = rows.filter(({ source, sign }) => source.kind === 'call' && sign > 0);
  const blamed = [...Map.groupBy(surplus, ({ table }) => table)].flatMap(([route, calls]) =>
    listWrongCompensations(trial, run, route, (name) => unexpected.includes(name))
      .slice(0, calls.length)
      .map((match, i) => ({ ...match, row: calls[i] })),
  );
  return [
    ...blamed.map(({ later, row, wrongAmount: { sent, expected } }) => ({
      table: later.table,
      column: sent.column,
      observed: formatColumn({ ...later, cells: [sent] }, sent.column),
      expected: formatColumn({ ...later, cells: [expected] }, sent.column),
      undoes: row.table,
    })),
    ...describeStateDifferences(rows.filter((row) => !blamed.some((one) => one.row === row))),
  ];
}

/**
 * Returns the differences in the order in which a report should show them, with secrets hidden. `rows` have the sign 1 if only the
 * trial has them, and -1 if only the serial run has.
 */
function describeStateDifferences(rows: readonly ChangedRow[]): StateDifference[] {
  const all = [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, tableRows]) =>
    describeTable(table, tableRows),
  );
  const byTable = Map.groupBy(
    all.toSorted((a, b) => rankDifference(a) - rankDifference(b)),
    ({ table }) => table,
  );
  // The tables take turns, so that the first few differences show them all.
  return [...byTable.values()]
    .flatMap((tableRows) => tableRows.map((difference, turn) => ({ difference, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ difference }) => difference);
}

function describeTable(table: string, rows: readonly ChangedRow[]): StateDifference[] {
  const extra = rows.filter(({ sign }) => sign === 1).slice(0, MAX_PAIRED_ROWS);
  const missing = rows.filter(({ sign }) => sign === -1).slice(0, MAX_PAIRED_ROWS);
  const differences: StateDifference[] = [];
  for (const row of extra) {
    const counterpart = findCounterpart(row, missing);
    if (counterpart === undefined) {
      differences.push({ table, observed: formatRow(row) });
      continue;
    }
    missing.splice(missing.indexOf(counterpart), 1);
    for (const column of new Set(listChangedCells([row, counterpart]).map((cell) => cell.column))) {
      const observed = formatColumn(row, column);
      const expected = formatColumn(counterpart, column);
      differences.push({ table, column, row: formatKey(row), observed, expected });
    }
  }
  return [...differences, ...missing.map((row) => ({ table, expected: formatRow(row) }))];
}

/** Returns the most similar of the missing rows that have the same key. Several do if the key is masked, or if the table has none. */
function findCounterpart(row: ChangedRow, missing: readonly ChangedRow[]): ChangedRow | undefined {
  const distanceTo = (other: ChangedRow) => listChangedCells([row, other]).length;
  const withSameKey = missing.filter((other) => formatKey(other) === formatKey(row));
  return withSameKey.sort((a, b) => distanceTo(a) - distanceTo(b))[0];
}

/** The most informative come first: a plain value in a row that existed before, then a whole row, then a masked value. */
function rankDifference({ column, row, observed, expected }: StateDifference): number {
  if (column === undefined) return 1;
  return /<\w+>/.test(`${row} ${observed} ${expected}`) ? 2 : 0;
}

/** Returns the primary key, such as `id 1`. In a key-value store, it begins with the key's name, which is in `KEY_COLUMN`. */
function formatKey(row: ChangedRow): string {
  const { kind, primaryKey = [] } = row.source;
  return formatColumns(row, kind === 'key' ? [KEY_COLUMN, ...primaryKey] : primaryKey);
}

/** Masked values are the least informative, so they come last. */
function formatRow(row: ChangedRow): string {
  const isMasked = ({ value }: Cell) => Number(/^<\w+>$/.test(String(value)));
  const columns = [...new Set(row.cells.toSorted((a, b) => isMasked(a) - isMasked(b)).map(({ column }) => column))];
  return formatColumns(row, columns.slice(0, MAX_SHOWN_CELLS)) + (columns.length > MAX_SHOWN_CELLS ? ', …' : '');
}

function formatColumns(row: ChangedRow, columns: readonly string[]): string {
  return columns.map((column) => `${column === KEY_COLUMN ? '' : `${column} `}${formatColumn(row, column)}`).join(', ');
}

function formatColumn({ table, cells }: ChangedRow, column: string): string {
  const values = listColumnValues(cells, column);
  const shown = maskQuotedData(values, nameStoredField(table, column, KEY_COLUMN));
  return values.length === 0 ? 'null' : clipWireText(shown.join(', '), MAX_VALUE_LENGTH) || '""';
}
