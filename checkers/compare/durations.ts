import type { TrialEvent } from '../../src/history/trials.js';
import { getOrCreate } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import { type ChangedRow, pathOfCell } from './rows.js';

/**
 * A service may store how long its work took. Such a small number looks like any other, and equal runs often agree on it by chance.
 * But it grows if the network is slowed down, grows further with a longer delay, and then falls back. No balance does that, and no
 * counter in memory.
 */

/** `slowed` are the two runs of one request with a short and a long delay, and `usual` its serial runs. Returns the columns. */
export function findDurations(
  slowed: readonly TrialEvent[],
  usual: readonly TrialEvent[],
  rowsOf: (run: TrialEvent) => readonly ChangedRow[],
): string[] {
  if (slowed.length < 2 || !usual.some(({ number }) => number > slowed[1].number)) return [];
  const [slow, slower, ...others] = [...slowed.slice(0, 2), ...usual].map((run) => groupNumbers(rowsOf(run)));
  const exceeds = (a: readonly number[] = [], b: readonly number[] = []) => a.length === b.length && sum(a) > sum(b);
  return [...slow].flatMap(([path, values]) =>
    exceeds(slower.get(path), values) && others.every((columns) => exceeds(values, columns.get(path))) ? path : [],
  );
}

export function maskDurations(rows: ChangedRow[], durations: ReadonlySet<string>): ChangedRow[] {
  if (durations.size === 0) return rows;
  return rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => (durations.has(pathOfCell(row, cell)) ? { ...cell, value: '<duration>' } : cell)),
  }));
}

/** Times and generated IDs are larger, and grow anyway. */
const SMALL_NUMBER = /^\d{1,7}(?:\.\d+)?$/;

function groupNumbers(rows: readonly ChangedRow[]): Map<string, number[]> {
  const columns = new Map<string, number[]>();
  for (const row of rows.filter(({ sign }) => sign > 0))
    for (const cell of row.cells)
      if (SMALL_NUMBER.test(`${cell.value}`))
        getOrCreate(columns, pathOfCell(row, cell), () => []).push(Number(cell.value));
  return columns;
}

/** Returns whether two states may differ in a duration: they have a column with another number, and as many rows in its table. */
export function mayDifferInDuration(difference: readonly ChangedRow[]): boolean {
  const [extra, missing] = [1, -1].map((sign) =>
    groupNumbers(difference.flatMap((row) => (row.sign === sign ? { ...row, sign: 1 } : []))),
  );
  const textOf = (values: readonly number[] = []) => values.toSorted().join();
  return [...extra].some(
    ([path, values]) => values.length === missing.get(path)?.length && textOf(values) !== textOf(missing.get(path)),
  );
}
